// Which units of an order are where, to propose them in forms. The node decides (commerce/rules/order_refunds.cpp).
import type { Order } from "../../../../protocols/web/shared/client";

export type Units = readonly Order.Units[];

export const quantityOf = (units: Units, sku: string): number => units.reduce((sum, item) => sum + (item.sku === sku ? item.quantity : 0), 0);

/** The result names each SKU once. */
export const less = (these: Units, without: Units): Order.Units[] =>
  [...new Set(these.map((item) => item.sku))].map((sku) => ({ sku, quantity: quantityOf(these, sku) - quantityOf(without, sku) })).filter((item) => item.quantity > 0);

const times = (units: Units, count: number): Units => units.map(({ sku, quantity }) => ({ sku, quantity: quantity * count }));
const exchangesIn = (order: Order.State, ...statuses: Order.Comeback["status"][]) => order.returns.filter((request) => statuses.includes(request.status));
const returnedSets = (order: Order.State, side: "ordered" | "replacements"): Units => order.returnedReplacements.flatMap(({ sets }) => times(sets[side], sets.count));

/** The ordered units that the customer has not given up, and the shipped replacements that they still have. */
export const keptUnits = (order: Order.State): Units => less(
  [...less(order.lines, order.returned), ...exchangesIn(order, "exchanged").flatMap((request) => request.exchangeFor)], returnedSets(order, "replacements"));

export const inTheHouse = (order: Order.State): Units => (order.status === "paid" && !order.parcels.length ? less(order.lines, order.returned) : order.toSend);
export const refundable = (order: Order.State): Units => less(keptUnits(order), order.toSend);

/** What has shipped, and is neither given up nor on its way back. */
export const returnable = (order: Order.State): Units =>
  less(keptUnits(order), [...inTheHouse(order), ...exchangesIn(order, "asked", "exchanging", "unavailable").flatMap((request) => request.lines)]);

/** What earlier refunds have paid on a line, or on the shipping if `sku` is empty. */
export const refundedOn = (order: Order.State, sku: string): number =>
  order.refunds.flatMap((refund) => refund.parts).reduce((sum, part) => sum + (part.sku === sku && !part.reclaimed ? part.minor : 0), 0);

/** An exchange from before feature level 7 has no swaps, and is one set. */
const swapsOf = (request: Order.Comeback): readonly Order.Swap[] =>
  request.swaps.length > 0 ? request.swaps : [{ ordered: request.lines, replacements: request.exchangeFor, count: 1 }];

function orderedUnitPrice(order: Order.State, sku: string): number {
  const line = order.lines.find((item) => item.sku === sku);
  if (!line) return 0;
  const total = order.particulars?.bill.lines.find((item) => item.sku === sku)?.totalMinor ?? line.quantity * line.unitPrice.minor;
  const replaced = less(exchangesIn(order, "toSend", "exchanged").flatMap(swapsOf).flatMap((swap) => times(swap.ordered, swap.count)), returnedSets(order, "ordered"));
  const paidUnits = line.quantity - quantityOf(order.returned, sku) + quantityOf(replaced, sku);
  return paidUnits > 0 ? Math.min(total / line.quantity, Math.max(total - refundedOn(order, sku), 0) / paidUnits) : 0;
}

/** A replacement has the price of the ordered units that it stands for. If it came from several exchanges, the lowest. */
function replacementUnitPrice(order: Order.State, sku: string): number {
  const prices = exchangesIn(order, "exchanged").flatMap(swapsOf).filter((swap) => quantityOf(swap.replacements, sku) > 0).map(({ ordered, replacements }) =>
    ordered.reduce((sum, item) => sum + item.quantity * orderedUnitPrice(order, item.sku), 0) / replacements.reduce((sum, item) => sum + item.quantity, 0));
  return prices.length > 0 ? Math.min(...prices) : 0;
}

const floatTolerance = 1e-6;

/** What these units still cost after earlier refunds, in minor units and rounded down. */
export function priceLeft(order: Order.State, units: Units): number {
  const own = less(order.lines, order.returned);
  return units.reduce((sum, { sku, quantity }) => {
    const ordered = Math.min(quantity, quantityOf(own, sku));
    return sum + Math.floor(ordered * orderedUnitPrice(order, sku) + (quantity - ordered) * replacementUnitPrice(order, sku) + floatTolerance);
  }, 0);
}
