// @ts-check
import { JOB, dashboard, graph, rate, stat, total } from "./panels.mjs";

const EVENTS = "bv_domain_events_total";

/** @param {string} type */
const count = (type) => total(EVENTS, `${JOB}, type="${type}"`);

/** @param {string} title @param {Record<string, string>} types The event type of each legend. */
function perMinute(title, types) {
  const queries = Object.entries(types).map(([legend, type]) => [legend, `60 * ${rate(EVENTS, `${JOB}, type="${type}"`)}`]);
  return graph(`${title} per minute`, "short", Object.fromEntries(queries));
}

export default dashboard("Business", {
  "In the selected time range": [
    stat("Orders placed", "short", count("order.placed")),
    stat("Paid share of orders", "percentunit", `${count("order.paid")} / (${count("order.placed")} > 0)`),
    stat("Orders cancelled", "short", count("order.cancelled")),
    stat("Refunds", "short", count("payment.refundMade")),
  ],
  "Shop": [
    perMinute("Checkout funnel", {
      "items added": "cart.itemAdded",
      "checkouts started": "cart.checkoutStarted",
      "checkouts completed": "cart.checkoutCompleted",
      "carts expired": "cart.expired",
    }),
    perMinute("Orders", {
      "placed": "order.placed",
      "paid": "order.paid",
      "shipped": "order.shipped",
      "delivered": "order.delivered",
      "cancelled": "order.cancelled",
    }),
    perMinute("Payments", {
      "authorized": "payment.authorized",
      "captured": "payment.captured",
      "declined": "payment.declined",
      "timed out": "payment.timedOut",
      "refunded": "payment.refundMade",
    }),
    perMinute("Stock events", {
      "reserved": "inventory.reserved",
      "sold": "inventory.committed",
      "released": "inventory.released",
      "reorder needed": "inventory.reorderNeeded",
    }),
  ],
  "All domains": [
    graph("Events", "ops", { "all": rate("bv_events_total", JOB) }),
    graph("Most frequent events", "ops", { "{{type}}": `topk(10, ${rate(EVENTS, JOB, "type")} > 0)` }),
  ],
}, { from: "now-24h" });
