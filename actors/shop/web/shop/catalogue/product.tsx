import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Link, useLocation, useSearch } from "wouter-preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Heading, Page } from "../../../../../protocols/web/design/page";
import { Badge, Refusal } from "../../../../../protocols/web/design/states";
import type { Browse, Offers } from "../../../../../protocols/web/shared/client";
import { count } from "../../../../../protocols/web/shared/format";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { Added } from "../cart/added";
import { add, lines, setQuantity } from "../cart/cart";
import { Stepper } from "../cart/stepper";
import { bag } from "../icons";
import { Recommended } from "../recommendations/recommended";
import { Claim, SaleBanner, useStanding } from "../sale/flash_sale";
import { askSales, timeOf } from "../sale/sales";
import { language, term } from "../words/language";
import { askArticle, productAddress } from "./articles";
import { Gallery } from "./gallery";
import { Price } from "./parts";
import { Promises } from "./promises";
import { Variants } from "./variants";
import { listAddress } from "./wishes";
import "../cart/cart.css";
import "./product.css";

function Trail({ category }: { category: string }): JSX.Element {
  const names = category.split(">").map((one) => one.trim()).filter(Boolean);
  return (
    <nav class="trail" aria-label={t("Categories")}>
      <Link href="/shop">{t("All products")}</Link>
      {names.map((name, depth) => <Link key={depth} href={listAddress({ category: names.slice(0, depth + 1).join(" > ") })}>{term(name)}</Link>)}
    </nav>
  );
}

function Buying({ article, sale, onPhase }: { article: Browse.Article; sale: Offers.SaleRow | undefined; onPhase: () => void }): JSX.Element {
  const [quantity, choose] = useState(1), [change, setChange] = useState<string>(), standing = useStanding(sale, onPhase);
  const running = standing ? standing.phase === "running" : timeOf(sale?.plan.from) <= Date.now();
  const toClaim = sale && running && sale.sold < sale.plan.quota;

  /** A claim names how many he is to have in all. */
  function held(claimed: number): void {
    const line = lines.value.find((one) => one.sku === article.sku);
    setChange(line ? setQuantity(line, claimed) : add(article, claimed));
  }
  return (
    <>
      {sale && standing?.phase !== "over" && <SaleBanner sale={sale} standing={standing} />}
      {toClaim ? <Claim sale={sale} onHeld={held} /> : article.inStock && (
        <div class="buy">
          <Stepper name={t("Quantity")} value={quantity} onChange={choose} />
          <button type="button" class="primary large" onClick={() => setChange(add(article, quantity))}><Icon of={bag} />{t("Add to cart")}</button>
        </div>
      )}
      {change && <Added change={change} article={article} onClose={() => setChange(undefined)} />}
    </>
  );
}

const Details = ({ article }: { article: Browse.Article }): JSX.Element => (
  <section class="stack tight">
    <h2>{t("Details")}</h2>
    <dl class="details">
      {article.attributes.map(({ name, type, value }) => <div key={name}><dt>{term(name)}</dt><dd>{type === "number" ? count(Number(value)) : term(value)}</dd></div>)}
      <div><dt>{t("Article number")}</dt><dd>{article.sku}</dd></div>
    </dl>
  </section>
);

/** For search engines, while the product is shown. */
function useDescription(text: string | undefined): void {
  useEffect(() => {
    const description = document.querySelector<HTMLMetaElement>('meta[name="description"]')!, before = description.content;
    description.content = text || before;
    return () => void (description.content = before);
  }, [text]);
}

const stockPollMs = 3000;

/** Reads the article again while the page is visible. It polls because a visitor may not subscribe to inventory events. */
function useLiveStock(again: () => void): void {
  useEffect(() => {
    const timer = setInterval(() => document.visibilityState === "visible" && navigator.onLine && again(), stockPollMs);
    return () => clearInterval(timer);
  }, [again]);
}

/** Until its own page has come, a variant is shown with the texts of the one before. */
function variantOf({ article, variants }: Browse.ArticlePage, sku: string): Browse.Article {
  const other = article.sku !== sku && variants.find((one) => one.sku === sku);
  return other ? { ...other, description: article.description, attributes: article.attributes } : article;
}

/** Another variant changes the query only: the page, and the focus in it, stay where they are. */
export function Product({ sku }: { sku: string }): JSX.Element {
  const [, navigate] = useLocation(), chosen = new URLSearchParams(useSearch()).get("variant") || sku;
  const page = useAnswer((signal) => askArticle(chosen, signal), [chosen, language.value], true), sales = useAnswer(askSales, []);
  useDescription(page.value?.article.description);
  useLiveStock(page.again);

  if (page.problem && !page.value)
    return (
      <Page title={page.problem.status === 404 ? t("There is no such product") : t("Product")}>
        <Refusal why={page.problem} onAgain={page.again} />
        <p><Link class="button" href="/shop">{t("Show all products")}</Link></p>
      </Page>
    );
  if (!page.value || !sales.value) return <p class="loading" role="status">{t("Loading…")}</p>;

  const { variants } = page.value, article = variantOf(page.value, chosen);
  return (
    <div class="stack">
      <Trail category={article.category} />
      <div class="product">
        <Gallery key={article.sku} article={article} />
        <div class="offer">
          <div class="stack tight">
            <Heading title={article.name} />
            <p class="row" aria-live="polite" aria-atomic="true"><Price {...article} />{article.inStock ? <Badge tone="good">{t("In stock")}</Badge> : <Badge>{t("Sold out")}</Badge>}</p>
          </div>
          {article.description && <p class="description">{article.description}</p>}
          <Variants chosen={article} all={variants} onChoose={(one) => navigate(`${productAddress(sku)}?variant=${one.sku}`, { replace: true })} />
          <Buying article={article} sale={sales.value.find((one) => one.plan.sku === article.sku)} onPhase={page.again} />
          <Details article={article} />
          <Promises currency={article.price.currency} />
        </div>
      </div>
      <Recommended skus={(variants.length > 0 ? variants : [article]).map((one) => one.sku)} />
    </div>
  );
}
