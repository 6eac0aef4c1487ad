// What was ordered on one day, and not cancelled. No report goes by the hour, so the orders themselves are read while they are few.
import type { OrdersByCustomer } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { beginningOf, dayOf, daysAfter, hourOf } from "./calendar";

const pageSize = 100, pagesMax = 5;
export const ordersChartedMax = pageSize * pagesMax;

interface Sum {
  currency: string;
  orders: number;
  minor: number;
}
/** Each order of the whole day; of a busier day, the sums until the moment that was asked about. */
export type Takings = { reads: number } & ({ each: (Sum & { at: number })[] } | { sums: Sum[] });

const sumsOf = (page: OrdersByCustomer.OrderPage, sign: number): Sum[] =>
  (page.totals ?? []).map(({ orders, total }) => ({ currency: total.currency, orders: sign * orders, minor: sign * total.minor }));

async function askSums(from: Date, until: Date, signal: AbortSignal): Promise<Outcome<Takings>> {
  const ask = (status?: "cancelled") => node.query("ListOrders", { from, until, status, limit: 1, withTotals: true }, { signal });
  const [all, cancelled] = await Promise.all([ask(), ask("cancelled")]);
  if (!all.ok) return all;
  return cancelled.ok ? { ok: true, value: { reads: 3, sums: [...sumsOf(all.value, 1), ...sumsOf(cancelled.value, -1)] } } : cancelled;
}

/** Of the day that `at` is in. With `whole` the sums are not cut off at that moment: the browser's clock may be behind. */
export async function askTakings(at: number, whole: boolean, zone: string, signal: AbortSignal): Promise<Outcome<Takings>> {
  const day = dayOf(at, zone), from = new Date(beginningOf(day, zone)), until = new Date(beginningOf(daysAfter(day, 1), zone));
  const rows: OrdersByCustomer.OrderRow[] = [];
  for (let pages = 0, cursor: string | undefined; pages < pagesMax; ++pages) {
    const page = await node.query("ListOrders", { from, until, cursor, limit: pageSize, withTotals: !cursor }, { signal });
    if (!page.ok) return page;
    if (sumsOf(page.value, 1).reduce((orders, one) => orders + one.orders, 0) > ordersChartedMax) break;
    rows.push(...page.value.items.filter((one) => one.status !== "cancelled"));
    cursor = page.value.nextCursor;
    if (!cursor) return { ok: true, value: { reads: pages + 1, each: rows.map((one) => ({ ...one.total, orders: 1, at: Date.parse(one.placedAt!) })) } };
  }
  return askSums(from, whole ? until : new Date(at), signal);
}

const added = (all: Sum[], currency: string): Sum =>
  all.filter((one) => one.currency === currency).reduce((sum, one) => ({ currency, orders: sum.orders + one.orders, minor: sum.minor + one.minor }), { currency, orders: 0, minor: 0 });

export const currenciesOf = (takings: Takings): string[] => ("each" in takings ? takings.each : takings.sums).map((one) => one.currency);

export const sumOf = (takings: Takings, currency: string, until = Infinity): Sum =>
  added("each" in takings ? takings.each.filter((one) => one.at < until) : takings.sums, currency);

/** What had come in at 0:00, by 1:00, and so on to 24:00. */
export function curveOf(takings: Takings, currency: string, zone: string): number[] | undefined {
  if (!("each" in takings)) return undefined;
  const hours = takings.each.map((one) => hourOf(one.at, zone));
  return Array.from({ length: 25 }, (_, hour) => added(takings.each.filter((_one, at) => hours[at]! < hour), currency).minor);
}
