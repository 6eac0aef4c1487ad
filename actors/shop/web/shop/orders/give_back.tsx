// Cancelling what has not left, and returning what has.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../../../../../protocols/web/design/dialog";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Refusal } from "../../../../../protocols/web/design/states";
import { toast } from "../../../../../protocols/web/design/toasts";
import type { Order } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAct } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { inTheHouse, less, returnable, type Units } from "../../shared/order_units";
import { Stepper } from "../cart/stepper";
import { optionsOf, seen } from "../catalogue/articles";

export type Way = "cancel" | "return";

/** What the customer can give back in this way now. The node decides; this avoids requests that it would reject. */
export function unitsTo(way: Way, order: Order.State): Units {
  if (!["paid", "shipped", "delivered"].includes(order.status) || order.request !== "none" || order.granted) return [];
  return way === "return" ? returnable(order) : order.status === "paid" ? inTheHouse(order) : [];
}

/** With its options: the variants of a family may have one name. */
export const nameIn = (order: Order.State, sku: string): string =>
  [seen(sku)?.name ?? order.lines.find((one) => one.sku === sku)?.name ?? sku, optionsOf(seen(sku))].filter(Boolean).join(" · ");

export function GiveBack({ way, order, onClose }: { way: Way; order: Order.State; onClose: () => void }): JSX.Element {
  const [offered] = useState(() => unitsTo(way, order)), act = useAct();
  const [chosen, setChosen] = useState<Units>(way === "cancel" || offered.length === 1 ? offered : offered.map((one) => ({ ...one, quantity: 0 })));
  const lines = chosen.filter((one) => one.quantity > 0), whole = way === "cancel" && order.parcels.length === 0 && less(offered, lines).length === 0;
  const bill = order.particulars?.bill, conditional = !!bill?.promotionRules.length || !!bill?.shipping?.fallbackRates.length;

  function ask(reason: string | undefined): Promise<Outcome<unknown>> {
    const entity = `order/${order.id}` as const;
    if (way === "return") return node.ask(entity, "askReturn", { lines, reason });
    return whole ? node.ask(entity, "requestCancellation", { reason }) : node.ask(entity, "cancelLines", { lines, reason });
  }
  async function send(reason: string): Promise<void> {
    if (lines.length === 0 || !(await act.run(() => ask(reason || undefined)))) return;
    toast(way === "return" ? t("Your return has been requested.") : t("We are cancelling that and refunding you."));
    onClose();
  }

  return (
    <Dialog title={way === "return" ? t("Return items") : t("Cancel order")} onClose={onClose}>
      <form class="stack" onSubmit={submitted((field) => send(field("reason")))}>
        <p class="muted">{way === "return" ? t("Choose what you send back. You are refunded when it has arrived.") : t("Choose what you no longer want. We will refund it.")}</p>
        {conditional && !whole && <p class="muted">{t("If the items that you keep no longer qualify for a discount or free shipping, we deduct the difference.")}</p>}
        {offered.map(({ sku, quantity }, place) => (
          <div key={sku} class="units">
            <span>{nameIn(order, sku)}</span>
            <Stepper name={t("Quantity of {name}", { name: nameIn(order, sku) })} value={chosen[place]!.quantity} least={0} most={quantity}
              onChange={(now) => setChosen(chosen.map((one) => (one.sku === sku ? { sku, quantity: now } : one)))} />
          </div>
        ))}
        <Field label={t("Reason (optional)")}><input name="reason" maxLength={200} /></Field>
        <Refusal why={act.problem} />
        <button class="primary" aria-disabled={act.busy || lines.length === 0}>{way === "return" ? t("Request the return") : whole ? t("Cancel the whole order") : t("Cancel these items")}</button>
      </form>
    </Dialog>
  );
}
