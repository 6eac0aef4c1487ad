import type { JSX } from "preact";
import type { Bill, Line } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { t } from "../../../../../protocols/web/shared/words";
import { sumOf } from "../cart/goods";
import { term } from "../words/language";

/** How the total comes about. Without a bill it is the sum of the lines. */
export function Sums({ lines, bill }: { lines: readonly Line.Line[]; bill: Bill.Bill | undefined }): JSX.Element {
  const goods = sumOf(lines), amount = (minor: number) => money({ minor, currency: goods.currency });
  const taxes = bill?.taxes.filter((one) => one.taxMinor).map(({ name, percent, taxMinor }) => {
    const tax = `${term(name)} ${count(Number(percent))} %`;
    return <div key={tax} class={bill.taxIncluded ? "small muted" : undefined}><dt>{bill.taxIncluded ? t("Includes {tax}", { tax }) : tax}</dt><dd>{amount(taxMinor)}</dd></div>;
  });
  return (
    <dl class="sums">
      <div><dt>{t("Subtotal")}</dt><dd>{money(goods)}</dd></div>
      {bill?.shipping && <div><dt>{t("Shipping")}</dt><dd>{bill.shipping.priceMinor ? amount(bill.shipping.priceMinor) : t("Free")}</dd></div>}
      {bill?.discounts.map((one) => <div key={one.promotion}><dt>{one.promotion ? one.name : t("Rounding")}</dt><dd>−{amount(one.minor)}</dd></div>)}
      {!bill?.taxIncluded && taxes}
      <div class="total"><dt>{t("Total")}</dt><dd aria-live="polite">{money(bill?.total ?? goods)}</dd></div>
      {bill?.taxIncluded && taxes}
    </dl>
  );
}
