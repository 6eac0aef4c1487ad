import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Chart } from "../../../../../protocols/web/design/chart";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded, Refusal } from "../../../../../protocols/web/design/states";
import type { DisputeList, Movements, OrdersByCustomer } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { visible } from "../../../../../protocols/web/shared/use_events";
import { may } from "../../../../../protocols/web/shared/who";
import { locale } from "../../../../../protocols/web/shared/words";
import { TransfersToRepay } from "../orders/bank_transfer";
import { OrderLink, OrderStatus } from "../orders/labels";
import { WaitingRefunds } from "../orders/refunds";
import { Card, Figure, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { useShop } from "../parts/shop";
import { dayOf, hourOf, weekBefore } from "./calendar";
import { OpenDisputes } from "./disputes";
import { askTakings, currenciesOf, curveOf, ordersChartedMax, sumOf, type Takings } from "./takings";

const clockStepMs = 60_000, countedMax = 100, newestShown = 6, readsOfWork = 8;
const refundEvents = ["refund_made", "refund_updated", "transfer_repaid"].map((name) => `ecommerce.payment.${name}.v1`);
const hours = Array.from({ length: 25 }, (_, hour) => `${hour}:00`);

function useNow(): number {
  const [, step] = useState(0);
  useEffect(() => {
    const clock = visible.value ? setInterval(() => step(Date.now()), clockStepMs) : undefined;
    return () => clearInterval(clock);
  }, [visible.value]);
  return Date.now();
}

function Change({ now, before, shown }: { now: number; before: number; shown: string }): JSX.Element {
  const percent = before ? Math.round((100 * (now - before)) / before) : 0;
  return <>{percent !== 0 && <Badge tone={percent > 0 ? "good" : "warn"}>{percent > 0 ? "+" : "−"}{count(Math.abs(percent))}%</Badge>}{shown} a week ago</>;
}

function Comparison({ today, before, now }: { today: Takings; before: Takings; now: number }): JSX.Element {
  const shop = useShop(), sold = [...new Set([...currenciesOf(today), ...currenciesOf(before)])].sort();
  const currencies = Object.fromEntries([...(sold.includes(shop.currency) || !sold.length ? [shop.currency] : []), ...sold].map((code) => [code, code]));
  const currency = useChoice("currency", currencies), amount = (minor: number): string => money({ minor, currency });
  const sum = sumOf(today, currency), past = sumOf(before, currency, weekBefore(now, shop.zone));
  const [average = 0, pastAverage = 0] = [sum, past].map((one) => Math.round(one.minor / (one.orders || 1)));
  const curve = curveOf(today, currency, shop.zone), pastCurve = curveOf(before, currency, shop.zone);
  return (
    <div class="stack">
      {sold.length > 1 && <Tabs label="Currency" name="currency" options={currencies} />}
      <dl class="columns">
        <Figure name="Ordered" value={amount(sum.minor)}><Change now={sum.minor} before={past.minor} shown={amount(past.minor)} /></Figure>
        <Figure name="Orders" value={count(sum.orders)}><Change now={sum.orders} before={past.orders} shown={count(past.orders)} /></Figure>
        <Figure name="Average order" value={amount(average)}><Change now={average} before={pastAverage} shown={amount(pastAverage)} /></Figure>
      </dl>
      {curve && pastCurve ? (
        <Card title="Through the day">
          <Chart title="Cumulative orders by hour" across="Until" labels={hours} format={amount}
            series={[{ name: "Today", values: curve.slice(0, hourOf(now, shop.zone) + 2) }, { name: "A week ago", values: pastCurve }]} />
        </Card>
      ) : <p class="notice">Days with more than {ordersChartedMax} orders have no hourly chart. <Link href="/desk/reports">The reports</Link> show daily totals.</p>}
    </div>
  );
}

type Pile = { items: unknown[]; nextCursor?: string };
type Work = { piles: { name: string; href: string; pile: Pile }[]; newest: OrdersByCustomer.OrderRow[] };

async function askWork(signal: AbortSignal): Promise<Outcome<Work>> {
  const orders = (which: OrdersByCustomer.ListOrders) => node.query("ListOrders", { limit: countedMax, ...which }, { signal });
  const asked: [string, string, Promise<Outcome<Pile>>][] = [
    ["Orders to ship", "/desk/orders?show=paid", orders({ status: "paid" })],
    ["Returns to handle", "/desk/returns", orders({ returnsOpen: true })],
    ["Refunds requested", "/desk/orders?show=asked", orders({ request: "refund" })],
  ];
  if (may("bv_fraud:read:any")) asked.push(["Held payments", "/desk/review", node.query("ListBvFraudAssessments", { limit: countedMax }, { signal })]);
  if (may("inventory:read")) asked.push(["Products running out", "/desk/stock?show=soon", node.query("RunningOut", { limit: countedMax + 1 }, { signal })]);
  const [newest, ...told] = await Promise.all([orders({ limit: newestShown }), ...asked.map((one) => one[2])]);
  const piles: Work["piles"] = [];
  for (const [at, one] of told.entries()) {
    if (!one.ok) return one;
    piles.push({ name: asked[at]![0], href: asked[at]![1], pile: one.value });
  }
  return newest.ok ? { ok: true, value: { piles, newest: newest.value.items } } : newest;
}

const Waiting = ({ piles, newest }: Work): JSX.Element => (
  <div class="columns halves">
    <Card title="Waiting for you">
      <ul class="plain ruled">
        {piles.map(({ name, href, pile }) => (
          <li key={href} class="row apart">
            <Link href={href}>{name}</Link>
            <Badge tone={pile.items.length ? "warn" : "neutral"}>{pile.nextCursor || pile.items.length > countedMax ? `${countedMax}+` : pile.items.length}</Badge>
          </li>
        ))}
      </ul>
    </Card>
    <Card title="Newest orders">
      {!newest.length && <p class="muted">New orders appear here automatically.</p>}
      <ul class="plain ruled">
        {newest.map((one) => <li key={one.id} class="row"><OrderLink of={one} /><OrderStatus of={one} /><span class="number last">{money(one.total)}</span></li>)}
      </ul>
    </Card>
  </div>
);

export function Today(): JSX.Element {
  const { zone } = useShop(), now = useNow(), day = dayOf(now, zone);
  const today = useAnswer((signal) => askTakings(Date.now(), true, zone, signal), [day, zone]);
  const before = useAnswer((signal) => askTakings(weekBefore(Date.now(), zone), false, zone, signal), [day, zone]);
  const work = useAnswer(askWork, []);
  const disputes = useAnswer<DisputeList.DisputePage | undefined>(
    async (signal) => (may("dispute:read") ? node.query("ListDisputes", { onlyOpen: true }, { signal }) : { ok: true, value: undefined }), []);
  const refunds = useAnswer<Movements.WaitingRefundPage | undefined>(
    async (signal) => (may("payment:refund:any") ? node.query("ListWaitingRefunds", { limit: countedMax }, { signal }) : { ok: true, value: undefined }), []);
  // Sums are cut off at the time of day, and so grow old with it.
  useEffect(() => void (before.value && "sums" in before.value && before.again()), [Math.floor(now / clockStepMs)]);
  const types = ["order", ...(may("payment:read:any") ? refundEvents : []), ...(may("bv_fraud:read:any") ? ["bv_fraud_case"] : [])];
  useLive({ types }, readsOfWork + (today.value?.reads ?? 1), () => { today.again(); work.again(); disputes.again(); refunds.again(); });
  const date = new Date(now).toLocaleDateString(locale.value, { weekday: "long", day: "numeric", month: "long", timeZone: zone });
  return (
    <Page title="Today" about={`${date} (${zone}), compared with the same hours last week`}>
      <div class="stack">
        <Loaded from={today}>{(takings) => <Loaded from={before}>{(past) => <Comparison today={takings} before={past} now={now} />}</Loaded>}</Loaded>
        {disputes.value && disputes.value.items.length > 0 && <OpenDisputes disputes={disputes.value} />}
        <Loaded from={work}>{(known) => <Waiting {...known} />}</Loaded>
        <Refusal why={refunds.problem} onAgain={refunds.again} />
        {refunds.value && refunds.value.items.length > 0 && <WaitingRefunds refunds={refunds.value} onDone={refunds.again} />}
        {may("payment:refund:any") && <TransfersToRepay />}
      </div>
    </Page>
  );
}
