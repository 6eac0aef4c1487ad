// Staff review held orders and label payments.
import { test } from "node:test";
import type { FraudCase, Order } from "../../../../protocols/web/shared/client";
import { button, command, goTo, look, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit } from "../../../../tests/web/harness/browser";

const node = await startShop("dev");
// Every order of more than one unit is held.
await api(node, "ops", "POST", "/api/bv/models/fraud/versions", { definition: { features: ["log_units"], intercept: 0, weights: [10], means: [0.9] } });
await api(node, "ops", "POST", "/api/bv/models/fraud/promote", { number: 1 });
await api(node, "ops", "PUT", "/api/bv/fraud/policies/checkout", { model: "fraud" });
await api(node, "ops", "GET", "/api/bv/fraud/assessments"); // waits for the read models
const page = await visit(node, "/desk");

async function placeHeldOrder(customer: string): Promise<void> {
  await api(node, customer, "POST", "/api/cart/items", { sku: "MUG-1", quantity: 2 });
  await api(node, customer, "POST", "/api/orders", { orderId: customer });
  await eventually("the review waits", () => api<FraudCase.State>(node, "mia", "GET", `/api/bv/fraud/cases/order.${customer}`).then(({ status }) => status === "waiting", () => false));
}

const orderBecomes = (id: string, status: Order.State["status"]) =>
  eventually(`the order is ${status}`, async () => (await api<Order.State>(node, "mia", "GET", `/api/orders/${id}`)).status === status);

test("a held order appears in the queue with its reasons, and is paid after its approval", async () => {
  await goTo(page, "Fraud review");
  await page.getByText("No payment is waiting for a review.").waitFor();
  await page.getByText("Checkouts are scored by version 1 of the model “fraud”.").waitFor();
  await placeHeldOrder("ann");
  await row(page, "Order by ann").getByText("2 units").waitFor();
  await look(page, "review-queue");
  await goTo(page, "Today");
  await page.getByRole("listitem").filter({ hasText: "Held payments1" }).getByRole("link").click();
  await button(page, "Reject ann").click();
  await page.getByRole("dialog").getByText("Order ann by ann").waitFor();
  await page.keyboard.press("Escape");
  await command(button(page, "Approve ann"), {}, "review-approve");
  await orderBecomes("ann", "paid");
  await page.getByText("No payment is waiting for a review.").waitFor();
});

test("an order is rejected on its page, and its label is corrected later", async () => {
  await placeHeldOrder("bob");
  await page.getByRole("link", { name: "Order by bob" }).click();
  await page.getByRole("heading", { name: "Fraud check" }).waitFor();
  await look(page, "review-order");
  await command(button(page, "Reject bob"));
  await orderBecomes("bob", "cancelled");

  await page.goto("/desk/review?list=flagged");
  await command(button(page, "Mark as legitimate bob"));
  await row(page, "Order by bob").getByText("Marked as legitimate").waitFor();
  await look(page, "review-flagged");
});

test("a customer sees that a held order waits, and cancels it", async () => {
  await placeHeldOrder("cy");
  const shop = await visit(node, "/shop/orders/cy", { storageState: { cookies: [], origins: [{ origin: node.url, localStorage: [{ name: "bv-name:shop", value: "cy" }] }] } });
  await shop.getByRole("heading", { name: "Confirming your payment" }).waitFor();
  await button(shop, "Cancel order").click();
  await orderBecomes("cy", "cancelled");
});
