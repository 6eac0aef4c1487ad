import type { JSX } from "preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Empty, Loaded } from "../../../../../protocols/web/design/states";
import type { AskOptions, Order } from "../../../../../protocols/web/shared/client";
import { moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { returnStanding } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { me } from "../../../../../protocols/web/shared/who";
import { back } from "../../../../../protocols/web/design/admin/icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Check } from "../../../../../protocols/web/design/admin/fields";
import { Pager } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { type About, entityOf, noUnits, Reason, refundRule, ShippingRefund, TrackingFields, typedTracking } from "./acts";
import { OrderLink, StandingBadge } from "./labels";
import { areLastUnits, inWords, typedUnits, UnitFields } from "./units";

/** Each is a read of its own. */
const pageSize = 8;

function Decisions({ order, onDone, comeback }: About & { comeback: Order.Comeback }): JSX.Element | null {
  const entity = entityOf(order), { id: returnId, status } = comeback, common = { of: inWords(order, comeback.lines), onDone };
  if (status === "toSend")
    return (
      <CommandButton {...common} label="Send exchange" class="small primary" title="Send the exchange" verb="Confirm shipment" says="The shipment is recorded."
        send={(typed, how) => node.ask(entity, "sendParcel", { returnId, ...typedTracking(typed) }, how)}>
        <p>{inWords(order, comeback.exchangeFor)}</p><TrackingFields />
      </CommandButton>
    );
  if ((status !== "asked" && status !== "unavailable") || order.customer === me) return null;
  const arrives = status === "asked";
  const receive = (typed: Typed, how: AskOptions, lines = arrives ? typedUnits(typed, order) : comeback.lines) =>
    lines.length ? node.ask(entity, "receiveReturn", { returnId, lines, restock: typed.checked("restock"), shipping: typed.checked("shipping") }, how) : noUnits();
  return (
    <div class="row">
      <CommandButton {...common} label="Decline" class="small" title="Decline the return" danger says="The return is declined."
        send={(typed, how) => node.ask(entity, "declineReturn", { returnId, reason: typed.text("reason") }, how)}><Reason required /></CommandButton>
      <CommandButton {...common} label={arrives ? "Receive" : "Refund instead"} class="small primary" title={arrives ? "Receive the return" : "Refund the return"}
        says={arrives ? "The return is received." : "The refund is in progress."} send={receive}>
        <p class="muted">{arrives && comeback.exchangeFor.length ? "A complete return is exchanged; a partial return is refunded." : refundRule}</p>
        {arrives && <><UnitFields legend="Items received" order={order} of={comeback.lines} all /><Check label="It can be sold again" name="restock" checked /></>}
        {!(arrives && comeback.exchangeFor.length) && <ShippingRefund order={order} checked={areLastUnits(order, comeback.lines)} />}
      </CommandButton>
    </div>
  );
}

export const Comebacks = ({ order, onDone }: About): JSX.Element => (
  <ul class="plain ruled">
    {order.returns.map((one) => (
      <li key={one.id} class="row apart">
        <div class="stack tight">
          <div class="row"><strong>{inWords(order, one.lines)}</strong><StandingBadge {...returnStanding(one)} /></div>
          {one.exchangeFor.length > 0 && <p>In exchange for {inWords(order, one.exchangeFor)}</p>}
          <p class="small muted">{[moment(one.askedAt!), one.reason && `“${one.reason}”`, one.answer && `Declined: ${one.answer}`].filter(Boolean).join(" · ")}</p>
        </div>
        <Decisions order={order} comeback={one} onDone={onDone} />
      </li>
    ))}
  </ul>
);

async function askOpen(cursor: string | undefined, signal: AbortSignal) {
  const page = await node.query("ListOrders", { returnsOpen: true, limit: pageSize, cursor }, { signal });
  if (!page.ok) return page;
  const orders: Order.State[] = [];
  for (const one of await Promise.all(page.value.items.map((row) => node.state(`order/${row.id}`, { signal })))) {
    if (!one.ok) return one;
    orders.push(one.value);
  }
  return { ok: true as const, value: { orders, next: page.value.nextCursor } };
}

export function Returns(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined, open = useAnswer((signal) => askOpen(cursor, signal), [cursor]);
  const types = ["return_asked", "return_changed", "exchange_begun", "parcel_sent"].map((name) => `ecommerce.order.${name}.v1`);
  useLive({ types }, 1 + (open.value?.orders.length ?? 0), open.again);
  return (
    <Page title="Returns" about="Returns from customers, and exchanges waiting to be shipped.">
      <Loaded from={open}>
        {({ orders, next }) => (
          <div class="stack">
            {!orders.length && <div class="card"><Empty icon={back}><p>No return is waiting.</p></Empty></div>}
            {orders.map((order) => (
              <section key={order.id} class="card stack">
                <div class="row"><h2><OrderLink of={order} /></h2><span class="muted">{order.particulars?.parties.shipTo?.name || order.particulars?.parties.email || order.customer}</span></div>
                <Comebacks order={order} onDone={open.again} />
              </section>
            ))}
            <Pager next={next} />
          </div>
        )}
      </Loaded>
    </Page>
  );
}
