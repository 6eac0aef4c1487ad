// How an order and its returns stand, in the same words for the customer and for staff.
import type { Tone } from "../../../../protocols/web/design/states";
import type { Order } from "../../../../protocols/web/shared/client";
import { t } from "../../../../protocols/web/shared/words";

export interface Standing {
  words: string;
  tone: Tone;
}

const ofOrders = (): Record<Order.State["status"], Standing> => ({
  unplaced: { words: t("Placed"), tone: "neutral" },
  pending: { words: t("Placed"), tone: "neutral" },
  confirmed: { words: t("Confirmed"), tone: "neutral" },
  paid: { words: t("Paid"), tone: "info" },
  shipped: { words: t("Shipped"), tone: "info" },
  delivered: { words: t("Delivered"), tone: "good" },
  cancelled: { words: t("Cancelled"), tone: "bad" },
  refunded: { words: t("Refunded"), tone: "neutral" },
});

const ofReturns = (): Record<Order.Comeback["status"], Standing> => ({
  asked: { words: t("Announced"), tone: "warn" },
  declined: { words: t("Declined"), tone: "bad" },
  received: { words: t("Received"), tone: "good" },
  exchanging: { words: t("Being exchanged"), tone: "info" },
  unavailable: { words: t("Exchange not in stock"), tone: "warn" },
  toSend: { words: t("Exchange to be sent"), tone: "info" },
  exchanged: { words: t("Exchanged"), tone: "good" },
});

/** Of an order or its row in a list. What its customer has asked for shows until it is done. */
export function orderStanding({ status, request }: Pick<Order.State, "status" | "request">): Standing {
  if (request === "cancellation") return { words: t("Being cancelled"), tone: "warn" };
  if (request === "refund") return { words: t("Refund requested"), tone: "warn" };
  return ofOrders()[status];
}

export const returnStanding = ({ status }: Pick<Order.Comeback, "status">): Standing => ofReturns()[status];

/** Orders of earlier releases have only their id. */
export const orderNumber = ({ id, number }: Pick<Order.State, "id" | "number">): string => number || id;
