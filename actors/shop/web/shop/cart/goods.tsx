import type { ComponentChildren, JSX } from "preact";
import { Link } from "wouter-preact";
import type { Browse, Line } from "../../../../../protocols/web/shared/client";
import { type Money, money } from "../../../../../protocols/web/shared/format";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { askArticle, optionsOf, productAddress, seen } from "../catalogue/articles";
import { Picture } from "../catalogue/parts";
import { language } from "../words/language";

export const sumOf = (lines: readonly Line.Line[]): Money => ({
  minor: lines.reduce((sum, line) => sum + line.quantity * line.unitPrice.minor, 0),
  currency: lines[0]!.unitPrice.currency,
});

/** A line has no picture and no options; the catalogue has them, for as long as it has the product. */
function useArticle(sku: string): Browse.Article | undefined {
  useAnswer<unknown>(async (signal) => (seen(sku) ? { ok: true, value: true } : askArticle(sku, signal)), [sku, language.value]);
  return seen(sku);
}

interface GoodsProps {
  line: Line.Line;
  /** Below its name; default: how many at what price. */
  children?: ComponentChildren;
}

/** A line of a cart or of an order, in a list of the class `goods`. */
export function Goods({ line, children }: GoodsProps): JSX.Element {
  const article = useArticle(line.sku), options = optionsOf(article);
  return (
    <li>
      <Picture of={article ?? line} sizes="7rem" />
      <div>
        <Link href={productAddress(line.sku)}>{article?.name ?? line.name}</Link>
        <span class="small muted">{options && `${options} · `}{!children && `${line.quantity} × `}{money(line.unitPrice)}</span>
      </div>
      <b class="price">{money(sumOf([line]))}</b>
      {children}
    </li>
  );
}
