import type { ComponentChildren, JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { Link, useLocation } from "wouter-preact";
import type { Browse } from "../../../../../protocols/web/shared/client";
import { count, decimalsOf } from "../../../../../protocols/web/shared/format";
import { t } from "../../../../../protocols/web/shared/words";
import { term } from "../words/language";
import { listAddress } from "./wishes";

/** So many facets are unfolded before anything is chosen. */
const unfoldedFacets = 2;

/** The top of the tree, and what is directly below the chosen one and those above it. */
export function Categories({ all, wishes }: { all: readonly Browse.CategoryCount[]; wishes: URLSearchParams }): JSX.Element {
  const chosen = (wishes.get("category") ?? "").toLowerCase();
  const offered = all.filter((one) => `${chosen} > `.startsWith(one.path.slice(0, -one.name.length).toLowerCase()));
  const to = (category: string) => listAddress({ category, filter: [] }, wishes);
  return (
    <nav class="categories" aria-label={t("Categories")}>
      <Link href={to("")} aria-current={chosen ? undefined : "true"}>{t("All")}</Link>
      {offered.map((one) => <Link key={one.path} href={to(one.path)} aria-current={one.path.toLowerCase() === chosen ? "true" : undefined}>{term(one.name)}</Link>)}
    </nav>
  );
}

function Group({ name, unfolded, children }: { name: string; unfolded: boolean; children: ComponentChildren }): JSX.Element {
  const [atFirst] = useState(unfolded);
  return <details open={atFirst}><summary>{name}</summary><div role="group" aria-label={name}>{children}</div></details>;
}

type Ends = readonly [from: string, to: string];

function Span({ chosen, widest, onChange }: { chosen: Ends; widest: Ends; onChange: (ends: Ends) => void }): JSX.Element {
  const end = (which: 0 | 1, label: string) => (
    <label>
      {label}
      <Amount value={chosen[which]} placeholder={widest[which]} onChange={(typed) => onChange(which ? [chosen[0], typed] : [typed, chosen[1]])} />
    </label>
  );
  return <div class="span">{end(0, t("From"))}{end(1, t("To"))}</div>;
}

/** What is being typed stays, also if the list changes meanwhile. */
function Amount({ value, placeholder, onChange }: { value: string; placeholder: string; onChange: (typed: string) => void }): JSX.Element {
  const [typed, setTyped] = useState<string>();
  return (
    <input type="number" min={0} step="any" inputMode="decimal" value={typed ?? value} placeholder={placeholder} onInput={(event) => setTyped(event.currentTarget.value)}
      onChange={(event) => { onChange(event.currentTarget.validity.valid ? event.currentTarget.value : ""); setTyped(undefined); }} />
  );
}

/** `chosen` and `onChange` have the values alone, without the facet's name. */
function Facet({ facet, chosen, onChange }: { facet: Browse.Facet; chosen: readonly string[]; onChange: (values: readonly string[]) => void }): JSX.Element {
  if (facet.span) {
    const { min, max } = facet.span, [from = "", to = ""] = chosen[0]?.split("..") ?? [];
    return <Span chosen={[from, to]} widest={[min, max]} onChange={([low, high]) => onChange(low || high ? [`${low || min}..${high || max}`] : [])} />;
  }
  return (
    <>
      {facet.values.map(({ value, count: products }) => (
        <label key={value} class="choice">
          <input type="checkbox" checked={chosen.includes(value)} onChange={() => onChange(chosen.includes(value) ? chosen.filter((one) => one !== value) : [...chosen, value])} />
          <span>{term(value)}</span>{" "}<span class="muted">{count(products)}</span>
        </label>
      ))}
    </>
  );
}

export function Filters({ page, wishes, open }: { page: Browse.SearchPage; wishes: URLSearchParams; open: boolean }): JSX.Element {
  const [, navigate] = useLocation(), filters = wishes.getAll("filter");
  const go = (changed: Parameters<typeof listAddress>[0]) => navigate(listAddress(changed, wishes), { replace: true });

  // A list that a price has emptied names no currency.
  const unit = useRef(100);
  if (page.items[0]) unit.current = 10 ** decimalsOf(page.items[0].price.currency);
  const major = (name: string) => (wishes.has(name) ? String(Number(wishes.get(name)) / unit.current) : "");
  const minor = (typed: string) => typed && String(Math.round(Number(typed) * unit.current));

  return (
    <section id="filters" class={open ? "filters open" : "filters"} aria-label={t("Filter")}>
      <Group name={t("Price")} unfolded>
        <Span chosen={[major("minPrice"), major("maxPrice")]} widest={[String(Math.floor(page.lowestPrice / unit.current)), String(Math.ceil(page.highestPrice / unit.current))]}
          onChange={([from, to]) => go({ minPrice: minor(from), maxPrice: minor(to) })} />
      </Group>
      {page.facets.map((facet, place) => {
        const prefix = `${facet.name}:`, chosen = filters.filter((one) => one.startsWith(prefix)).map((one) => one.slice(prefix.length));
        return (
          <Group key={facet.name} name={term(facet.name)} unfolded={place < unfoldedFacets || chosen.length > 0}>
            <Facet facet={facet} chosen={chosen} onChange={(values) => go({ filter: [...filters.filter((one) => !one.startsWith(prefix)), ...values.map((one) => prefix + one)] })} />
          </Group>
        );
      })}
      {["filter", "minPrice", "maxPrice"].some((name) => wishes.has(name)) && (
        <Link class="button small" href={listAddress({ filter: [], minPrice: "", maxPrice: "" }, wishes)}>{t("Clear filters")}</Link>
      )}
    </section>
  );
}
