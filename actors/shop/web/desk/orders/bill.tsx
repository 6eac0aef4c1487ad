import type { JSX } from "preact";
import type { Order } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import { inTheHouse, quantityOf } from "../../shared/order_units";

export function Bill({ order }: { order: Order.State }): JSX.Element {
  const bill = order.particulars?.bill, amount = (minor: number): string => money({ minor, currency: order.total.currency });
  const sum = (name: string, minor: number, names?: string): JSX.Element => <div class={names}><dt>{name}</dt><dd class="number">{amount(minor)}</dd></div>;
  const taxes = bill?.taxes.map((one) => sum(`${bill.taxIncluded ? "Includes " : ""}${one.name} ${one.percent}%`, one.taxMinor, bill.taxIncluded ? "muted" : undefined));
  return (
    <Card title="Items">
      <ul class="plain ruled">
        {order.lines.map(({ sku, name, quantity, unitPrice }) => {
          const waiting = quantityOf(inTheHouse(order), sku), back = quantityOf(order.returned, sku);
          const notes = [sku, `${quantity} × ${money(unitPrice)}`, waiting > 0 && `${waiting} to send`, back > 0 && `${back} cancelled or returned`];
          return (
            <li key={sku} class="item">
              <div><strong>{name}</strong><p class="small muted">{notes.filter(Boolean).join(" · ")}</p></div>
              <span class="number">{amount(quantity * unitPrice.minor)}</span>
            </li>
          );
        })}
      </ul>
      <hr />
      <dl class="sums">
        {bill?.shipping && sum(`Shipping: ${bill.shipping.name}`, bill.shipping.priceMinor)}
        {bill?.discounts.map((one) => sum(one.promotion ? `${one.name} (${one.promotion})` : one.name, -one.minor))}
        {!bill?.taxIncluded && taxes}
        {sum("Total", order.total.minor, "total")}
        {bill?.taxIncluded && taxes}
        {order.refunds.map((one) => sum(`${one.amount.minor < 0 ? "Dispute won" : "Refunded"} ${moment(one.at!)}`, -one.amount.minor))}
        {order.withheldMinor > 0 && order.status !== "refunded" && sum("Deducted for lost discounts", order.withheldMinor, "muted")}
        {order.shortfallMinor > 0 && order.status !== "refunded" && sum("Shortfall: lost discounts that no refund covered", order.shortfallMinor)}
        {order.refunded && sum("Kept", order.total.minor - order.refunded.minor, "total")}
      </dl>
    </Card>
  );
}
