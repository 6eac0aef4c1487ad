import type { JSX, RefObject } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { recordExposure } from "../../../../shared/web/experiments";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { reader } from "../asking";
import { productAddress } from "../catalogue/articles";
import { Picture, Price } from "../catalogue/parts";
import { language } from "../words/language";
import "./recommended.css";

const shownMax = 4, skusMax = 40;

/** True once the element has been within the margin of the screen. */
function useReached(element: RefObject<HTMLElement>, rootMargin: string): boolean {
  const [reached, setReached] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => entries.some((entry) => entry.isIntersecting) && setReached(true), { rootMargin });
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, [element, rootMargin]);
  return reached;
}

function Suggestions({ skus, seen }: { skus: string[]; seen: boolean }): JSX.Element | null {
  const query = { sku: skus.slice(0, skusMax), limit: shownMax, language: language.value };
  const { value } = useAnswer((signal) => reader().query("GetBvRecommendations", query, { signal }), [query], true);
  const experiment = value?.experiment, items = value?.items.filter(({ article }) => !skus.includes(article.sku)) ?? [];
  // An empty list is an exposure too, because it may be empty in only one variant.
  useEffect(() => void (seen && recordExposure(experiment)), [seen, experiment]);
  if (items.length === 0) return null;

  const allPopular = items.every(({ reason }) => reason === "popular");
  const title = allPopular ? t("Popular products") : skus.length > 0 ? t("Often bought together") : t("For you");
  return (
    <section class="stack recommended" aria-label={title}>
      <h2>{title}</h2>
      <ul class="plain">
        {items.map(({ article, reason }) => (
          <li key={article.sku}>
            <Link href={productAddress(article.sku)}>
              <Picture of={article} sizes="(min-width: 40rem) 22vw, 42vw" />
              <span>{article.name}</span>
              <Price {...article} />
              {!allPopular && reason !== "together" && <span class="badge flag">{reason === "again" ? t("Buy again") : t("Popular")}</span>}
            </Link>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Products that are bought with these, or without any, products for the shopper. It asks when the reader scrolls near. */
export function Recommended({ skus }: { skus: string[] }): JSX.Element {
  const place = useRef<HTMLDivElement>(null), near = useReached(place, "400px"), seen = useReached(place, "0px");
  return <div ref={place}>{near && <Suggestions skus={skus} seen={seen} />}</div>;
}
