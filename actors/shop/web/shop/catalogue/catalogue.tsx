import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { Link, useLocation, useSearch } from "wouter-preact";
import { Icon, lens } from "../../../../../protocols/web/design/icon";
import { Heading } from "../../../../../protocols/web/design/page";
import { Empty, Refusal } from "../../../../../protocols/web/design/states";
import type { Browse } from "../../../../../protocols/web/shared/client";
import { count } from "../../../../../protocols/web/shared/format";
import { t } from "../../../../../protocols/web/shared/words";
import { Headline } from "../headline";
import { sliders } from "../icons";
import { ForYou } from "../recommendations/for_you";
import { Spotlight } from "../sale/spotlight";
import { term } from "../words/language";
import { productAddress } from "./articles";
import { Categories, Filters } from "./filters";
import { Picture, Price } from "./parts";
import { type List, noteScroll, useList } from "./use_list";
import { listAddress, wishesNow } from "./wishes";
import "./catalogue.css";

/** So many are on the first screen of a phone. */
const urgentTiles = 2;

const Tile = ({ article, urgent }: { article: Browse.Article; urgent: boolean }): JSX.Element => (
  <li>
    <Link class="tile" href={productAddress(article.availableSku ?? article.sku)} onClick={noteScroll}>
      <Picture of={article} sizes="(min-width: 60rem) 16rem, (min-width: 40rem) 30vw, 42vw" urgent={urgent} />
      <span class="name">{article.name}</span>
      <Price {...article} />
      {!article.inStock && !article.availableSku ? <span class="badge flag">{t("Sold out")}</span> : article.regularPrice && <span class="badge flag bad">{t("Sale")}</span>}
    </Link>
  </li>
);

function Tiles({ list, page, wishes }: { list: List; page: Browse.SearchPage; wishes: URLSearchParams }): JSX.Element {
  const tiles = useRef<HTMLUListElement>(null);
  async function showMore(event: Event): Promise<void> {
    event.preventDefault();
    if (list.current && (await list.more())) setTimeout(() => tiles.current?.children[page.items.length]?.querySelector("a")?.focus({ preventScroll: true }));
  }
  if (page.items.length === 0)
    return <Empty icon={lens}>{String(wishes) ? <>{t("No products match.")}<Link class="button" href="/shop">{t("Show all products")}</Link></> : t("There are no products yet.")}</Empty>;
  return (
    <>
      <ul ref={tiles} class="tiles plain" aria-label={t("Products")} aria-busy={!list.current}>
        {page.items.map((one, place) => <Tile key={one.sku} article={one} urgent={place < urgentTiles} />)}
      </ul>
      {page.nextCursor && <a class="button more" href={listAddress({ cursor: page.nextCursor }, wishes)} onClick={(event) => void showMore(event)}>{t("Show more products")}</a>}
    </>
  );
}

function Sorting({ wishes }: { wishes: URLSearchParams }): JSX.Element {
  const [, navigate] = useLocation();
  return (
    <select aria-label={t("Sort by")} value={wishes.get("sort") ?? ""} onChange={(event) => navigate(listAddress({ sort: event.currentTarget.value }, wishes), { replace: true })}>
      <option value="">{t("Name, A to Z")}</option>
      <option value="cheap">{t("Lowest price")}</option>
      <option value="dear">{t("Highest price")}</option>
      <option value="new">{t("Newest")}</option>
    </select>
  );
}

function titleOf(wishes: URLSearchParams): string | undefined {
  const text = wishes.get("text"), category = wishes.get("category");
  return text ? t("Results for “{text}”", { text }) : category ? term(category.split(">").at(-1)!.trim()) : undefined;
}

export function Catalogue(): JSX.Element {
  useSearch();
  const wishes = wishesNow(), list = useList(wishes), { page } = list, title = titleOf(wishes), [filtering, setFiltering] = useState(false);
  return (
    <div class="catalogue">
      {title ? <Heading title={title} class="list-title" /> : (
        <div class="hero">
          <div class="stack tight"><Headline /></div>
          <Spotlight otherwise={page?.items} />
        </div>
      )}
      {page && (
        <>
          <Categories all={page.categories} wishes={wishes} />
          <div class="toolbar">
            <p role="status">{page.total === 1 ? t("1 product") : t("{count} products", { count: count(page.total) })}</p>
            <button type="button" aria-expanded={filtering} aria-controls="filters" onClick={() => setFiltering(!filtering)}><Icon of={sliders} /><span>{t("Filter")}</span></button>
            <Sorting wishes={wishes} />
          </div>
          <Filters page={page} wishes={wishes} open={filtering} />
        </>
      )}
      <div key={Boolean(page)} class="results stack loose">
        {page ? <Tiles list={list} page={page} wishes={wishes} /> : !list.problem && <p class="loading" role="status">{t("Loading…")}</p>}
        <Refusal why={list.problem} onAgain={list.again} />
        {page && !String(wishes) && <ForYou />}
      </div>
    </div>
  );
}
