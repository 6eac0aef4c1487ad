// How a product looks, wherever it is shown.
import type { JSX } from "preact";
import type { Browse, PictureView } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { sourcesOf } from "../../shared/pictures";
import { t } from "../../../../../protocols/web/shared/words";

const hueOf = (text: string): number => Array.from(text).reduce((hue, letter) => (hue * 31 + letter.charCodeAt(0)) % 360, 0);

interface PictureProps {
  of: { name: string; category?: string; pictures?: readonly PictureView.ShownPicture[] };
  sizes: string;
  /** It is on the first screen. */
  urgent?: boolean;
}

/** Beside the product's name, so without words of its own. A product without one has its initial, in its category's colour. */
export function Picture({ of, sizes, urgent }: PictureProps): JSX.Element {
  const first = of.pictures?.[0];
  if (!first) return <span class="picture none" aria-hidden="true" data-letter={/[\p{L}\d]/u.exec(of.name)?.[0].toUpperCase()} style={{ "--hue": String(hueOf(of.category ?? "")) }} />;
  return <img class="picture" alt="" loading={urgent ? "eager" : "lazy"} fetchpriority={urgent ? "high" : "auto"} sizes={sizes} {...sourcesOf(first)} />;
}

export const Price = ({ price, regularPrice }: Pick<Browse.Article, "price" | "regularPrice">): JSX.Element => (
  <span class={regularPrice ? "price lowered" : "price"}>
    <b>{money(price)}</b>
    {regularPrice && <>{" "}<span class="unseen">{t("instead of")} </span><s>{money(regularPrice)}</s></>}
  </span>
);
