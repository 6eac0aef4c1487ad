import type { JSX } from "preact";
import type { Browse } from "../../../../../protocols/web/shared/client";
import { t } from "../../../../../protocols/web/shared/words";
import { term } from "../words/language";

type Article = Browse.Article;
const sizes = ["XXS", "XS", "S", "M", "L", "XL", "XXL"];

const valueIn = (article: Article, option: string): string | undefined => article.options.find((one) => one.name === option)?.value;
const inOrder = (one: string, other: string): number => sizes.indexOf(one) - sizes.indexOf(other) || one.localeCompare(other, undefined, { numeric: true });

/** Of those with this value, the one that changes least of what he has chosen. */
function nearest(all: readonly Article[], chosen: Article, option: string, value: string): Article {
  const likeness = (one: Article) => chosen.options.filter((its) => valueIn(one, its.name) === its.value).length + (one.inStock ? 0.5 : 0);
  return all.filter((one) => valueIn(one, option) === value).reduce((best, one) => (likeness(one) > likeness(best) ? one : best));
}

export function Variants({ chosen, all, onChoose }: { chosen: Article; all: readonly Article[]; onChoose: (variant: Article) => void }): JSX.Element {
  const options = all.length > 1 ? [...new Set(all.flatMap((one) => one.options.map((its) => its.name)))] : [];
  return (
    <>
      {options.map((option) => (
        <fieldset key={option} class="variants">
          <legend>{term(option)}</legend>
          {[...new Set(all.flatMap((one) => valueIn(one, option) ?? []))].sort(inOrder).map((value) => {
            const variant = nearest(all, chosen, option, value);
            return (
              <label key={value}>
                <input type="radio" name={option} checked={valueIn(chosen, option) === value} onChange={() => onChoose(variant)} />
                {variant.inStock ? term(value) : <><s>{term(value)}</s><span class="unseen"> ({t("Sold out")})</span></>}
              </label>
            );
          })}
        </fieldset>
      ))}
    </>
  );
}
