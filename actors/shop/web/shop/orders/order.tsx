import type { ComponentChildren, JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Link, useSearch } from "wouter-preact";
import { Icon, tick } from "../../../../../protocols/web/design/icon";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Refusal } from "../../../../../protocols/web/design/states";
import { type Address, type Client, connect, type Order } from "../../../../../protocols/web/shared/client";
import { day, moment, money } from "../../../../../protocols/web/shared/format";
import { request } from "../../../../../protocols/web/shared/node";
import { orderNumber, orderStanding, returnStanding } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { t } from "../../../../../protocols/web/shared/words";
import { reader, useEntityEvents } from "../asking";
import { Goods } from "../cart/goods";
import { countryName, linesIn } from "../checkout/countries";
import { WaitingPayment } from "../checkout/waiting_payment";
import { term } from "../words/language";
import { failureOf } from "./failures";
import { GiveBack, nameIn, unitsTo, type Way } from "./give_back";
import { NoOrdersHere } from "./history";
import { Paper } from "./papers";
import { useRefundDescriptions } from "./refund_status";
import { Sums } from "./sums";

/** `link`: the read-only client of a visitor who came by the link in an e-mail. */
type Props = { order: Order.State; link?: Client | undefined };

const listed = (order: Order.State, units: readonly Order.Units[]): string => units.map((one) => `${one.quantity} × ${nameIn(order, one.sku)}`).join(", ");
const Part = ({ name, children }: { name: string; children: ComponentChildren }): JSX.Element => <section class="card stack"><h2>{name}</h2>{children}</section>;

function Progress({ order }: Props): JSX.Element {
  const { words, tone } = orderStanding(order), reached = ["confirmed", "paid", "shipped", "delivered"].indexOf(order.status === "pending" ? "confirmed" : order.status);
  return (
    <section class="card stack">
      <div class="row apart"><h2>{t("Status")}</h2><span role="status" aria-label={t("Status")}><Badge tone={tone}>{words}</Badge></span></div>
      {reached >= 0 ? (
        <ol class="progress plain">
          {[t("Placed"), t("Paid"), t("Shipped"), t("Delivered")].map((step, place) => (
            <li key={step} class={place <= reached ? "reached" : undefined} aria-current={place === reached ? "step" : undefined}><span>{place <= reached && <Icon of={tick} />}</span>{step}</li>
          ))}
        </ol>
      ) : <p class="muted">{order.refunds.length > 0 ? t("See “Returns and refunds” below.") : order.refunded ? t("Your original payment method has been refunded.") : /^[a-z]+(_[a-z]+)+$/.test(order.reason) ? failureOf(order.reason) : t("This order is cancelled.")}</p>}
      {order.parcels.length === 0 && order.trackingCode && <p>{t("Tracking code")}: <b>{order.trackingCode}</b></p>}
      {order.parcels.map((one) => (
        <div key={one.id} class="entry">
          <div><b>{[one.carrier || t("Parcel"), one.trackingCode].filter(Boolean).join(" · ")}</b><p class="small muted">{listed(order, one.lines)}</p></div>
          <span class="small muted">{one.sentAt && day(one.sentAt)}</span>
        </div>
      ))}
    </section>
  );
}

function Deduction({ refund }: { refund: Order.Refund }): JSX.Element | null {
  const minor = -refund.parts.reduce((sum, part) => sum + (part.reclaimed ? part.minor : 0), 0), amount = money({ ...refund.amount, minor });
  return minor > 0 ? <p class="small muted">{t("{amount} deducted, because the items that you keep no longer qualify for a discount or free shipping.", { amount })}</p> : null;
}

const Comebacks = ({ order, link, describe }: Props & { describe: (refund: Order.Refund) => string }): JSX.Element => (
  <Part name={t("Returns and refunds")}>
    {order.returned.length > 0 && <p class="muted">{t("Cancelled or returned")}: {listed(order, order.returned)}</p>}
    {order.returns.map((one) => (
      <div key={one.id} class="entry">
        <div><b>{listed(order, one.lines)}</b><p class="small muted">{one.answer || one.reason}</p></div>
        <Badge tone={returnStanding(one).tone}>{returnStanding(one).words}</Badge>
      </div>
    ))}
    {order.refunds.map((one) => (
      <div key={one.id} class="entry">
        <div><b>{describe(one)}</b><p class="small muted">{one.at && day(one.at)}</p><Deduction refund={one} /></div>
        {order.invoiced && <Paper order={order} link={link} refundId={one.id} />}
      </div>
    ))}
  </Part>
);

const Postal = ({ name, of }: { name: string; of: Address.Address }): JSX.Element => (
  <div>
    <dt>{name}</dt>
    <dd>{[...linesIn(of.country, Boolean(of.region)).map((line) => line.map((part) => of[part]).join(" ").trim()), countryName(of.country)].filter(Boolean).join("\n")}</dd>
  </div>
);

function Particulars({ of: { parties, bill, means } }: { of: NonNullable<Order.State["particulars"]> }): JSX.Element {
  return (
    <dl class="card columns particulars">
      {parties.shipTo && <Postal name={t("Delivery address")} of={parties.shipTo} />}
      {parties.billTo && <Postal name={t("Billing address")} of={parties.billTo} />}
      {bill.shipping && <div><dt>{t("Shipping")}</dt><dd>{term(bill.shipping.name)}</dd></div>}
      <div><dt>{t("Payment")}</dt><dd>{means?.provider === "wallet" ? t("Wallet") : means?.provider === "bankTransfer" ? t("Bank transfer") : t("Card")}</dd></div>
    </dl>
  );
}

function Whole({ order, link, trouble }: Props & { trouble: ComponentChildren }): JSX.Element {
  const [way, setWay] = useState<Way>(), returned = new URLSearchParams(useSearch()).has("thanks"), thanks = returned && order.status === "paid" && order.request === "none";
  const name = t("Order {number}", { number: orderNumber(order) }), placed = order.placedAt ? moment(order.placedAt) : "";
  const describeRefund = useRefundDescriptions(order, link);
  const acts = (
    <>
      {order.invoiced && <Paper order={order} link={link} />}
      {!link && unitsTo("return", order).length > 0 && <button type="button" onClick={() => setWay("return")}>{t("Return items")}</button>}
      {!link && unitsTo("cancel", order).length > 0 && <button type="button" onClick={() => setWay("cancel")}>{t("Cancel order")}</button>}
      <Link class="button" href={link ? "/shop/support" : `/shop/support?${new URLSearchParams({ order: order.id })}`}>{t("Get help")}</Link>
    </>
  );
  return (
    <Page title={thanks ? t("Thank you for your order") : name} about={thanks ? `${name} · ${placed}` : placed} acts={acts}>
      {trouble}
      {link && <p class="notice info no-print">{t("To cancel or return items, use the browser or the account that you ordered with, or contact us.")}</p>}
      <div class="beside order">
        <div class="stack">
          <WaitingPayment order={order} returned={returned} link={link} />
          <Progress order={order} />
          {order.returns.length + order.refunds.length + order.returned.length > 0 && <Comebacks order={order} link={link} describe={describeRefund} />}
          {order.particulars && <Particulars of={order.particulars} />}
        </div>
        <Part name={t("Your order")}>
          <ul class="goods plain">{order.lines.map((line) => <Goods key={line.sku} line={line} />)}</ul>
          <Sums lines={order.lines} bill={order.particulars?.bill} />
        </Part>
      </div>
      <p class="no-print"><Link href="/shop/orders">{t("All your orders")}</Link></p>
      {way && <GiveBack way={way} order={order} onClose={() => setWay(undefined)} />}
    </Page>
  );
}

const Pending = ({ trouble }: { trouble: ComponentChildren }): JSX.Element =>
  trouble ? <Page title={t("Your order")}>{trouble}</Page> : <p class="loading" role="status">{t("Loading…")}</p>;

function Linked({ id, token }: { id: string; token: string }): JSX.Element {
  const link = useMemo(() => connect({ fetch: request, token }), [token]);
  const order = useAnswer((signal) => link.state(`order/${id}`, { signal }), [id, token]);
  const trouble = order.problem?.status === 401 ? <p class="notice bad" role="alert">{t("This link is incomplete or has expired.")}</p> : order.problem && <Refusal why={order.problem} onAgain={order.again} />;
  return order.value ? <Whole order={order.value} link={link} trouble={trouble} /> : <Pending trouble={trouble} />;
}

/** The visitor's own session comes first, because it can also change the order. */
function Followed({ id, token }: { id: string; token: string | null }): JSX.Element {
  const order = useAnswer((signal) => reader().state(`order/${id}`, { signal }), [id]), trouble = order.problem && <Refusal why={order.problem} onAgain={order.again} />;
  useEntityEvents(order.value && `order/${id}`, order.again);
  if (order.value) return <Whole order={order.value} trouble={trouble} />;
  return token && [401, 403].includes(order.problem?.status ?? 0) ? <Linked id={id} token={token} /> : <Pending trouble={trouble} />;
}

export function OrderView({ id }: { id: string }): JSX.Element {
  const token = new URLSearchParams(location.hash.slice(1)).get("access");
  return (
    <div class="narrower">
      {may("order:read") ? <Followed id={id} token={token} /> : token ? <Linked id={id} token={token} /> : <Page title={t("Your order")}><NoOrdersHere /></Page>}
    </div>
  );
}
