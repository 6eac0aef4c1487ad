// Staff see a refund that the provider could not pay, and act on it.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import type { Order, Payment } from "../../../../protocols/web/shared/client";
import { button, command, look, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit } from "../../../../tests/web/harness/browser";
import { named } from "./shop_steps";

const stripe = spawn("python3", [join(process.env["BV_ROOT"]!, "actors/shared/tests/e2e/stripe/failing_refunds.py")], { stdio: ["pipe", "pipe", "inherit"] });
const lines = createInterface({ input: stripe.stdout })[Symbol.asyncIterator]();
const nextLine = async <Value>(): Promise<Value> => JSON.parse((await lines.next()).value as string) as Value;
const { url, key, secret } = await nextLine<{ url: string; key: string; secret: string }>();
const node = await startShop("dev", {
  BV_AUTH_OPERATORS: "ops", BV_STRIPE_ENABLED: "true", BV_STRIPE_URL: url, BV_STRIPE_KEY: "env:API_KEY", API_KEY: key, BV_STRIPE_WEBHOOK_SECRET: "env:SIGNED_WITH", SIGNED_WITH: secret,
});
const page = await visit(node, "/desk");

const refundIs = (status: Payment.Refund["status"]) =>
  eventually(`the refund is ${status}`, async () => (await api<Payment.State>(node, "mia", "GET", "/api/payments/o")).refunds[0]?.status === status);

async function failRefund(): Promise<void> {
  await refundIs("paid");
  stripe.stdin.write("\n");
  const webhook = await nextLine<{ body: string; headers: Record<string, string> }>();
  assert.equal((await fetch(`${node.url}/webhooks/stripe`, { method: "POST", ...webhook })).status, 200);
  await refundIs("failed");
}

test("an open chargeback appears on Today until it is closed", async () => {
  await api(node, "bob", "POST", "/api/cart/items", { sku: "MUG-1" });
  await api(node, "bob", "POST", "/api/orders", { orderId: "disputed", payWith: { token: "pm_card_visa" } });
  await eventually("the order is paid", () => api<Order.State>(node, "mia", "GET", "/api/orders/disputed").then((order) => order.status === "paid", () => false));
  const dispute = { paymentId: "disputed", amount: (await api<Order.State>(node, "mia", "GET", "/api/orders/disputed")).total };
  await api(node, "ops", "PUT", "/api/disputes/d", dispute);
  const entry = page.getByRole("listitem").filter({ hasText: "Chargeback" });
  assert.equal(await entry.getByRole("link").getAttribute("href"), "/desk/orders/disputed");
  await look(page, "open-disputes");
  await api(node, "ops", "PUT", "/api/disputes/d/outcome", { ...dispute, outcome: "won" });
  await entry.waitFor({ state: "detached" });
});

test("a failed refund appears on Today, is retried from the list, and is marked as paid on its order", async (context) => {
  context.after(() => void stripe.stdin.end());
  await api(node, "ann", "POST", "/api/cart/items", { sku: "MUG-1", quantity: 2 });
  await api(node, "ann", "POST", "/api/orders", { orderId: "o", payWith: { token: "pm_card_visa" } });
  await eventually("the order is paid", () => api<Order.State>(node, "mia", "GET", "/api/orders/o").then((order) => order.status === "paid", () => false));
  await api(node, "mia", "POST", "/api/payments/o/refunds", {});
  await failRefund();
  const storefront = await visit(node, "/shop/orders/o", named(node, "ann"));
  await storefront.getByText("failed. We still owe you this amount.").waitFor();
  assert.equal(await storefront.getByText(/has been refunded|\d refunded/).count(), 0);

  const waiting = page.getByRole("list", { name: "Waiting refunds" });
  await waiting.getByText("Failed at the provider").waitFor();
  await button(waiting, /^Retry /).waitFor();
  await look(page, "waiting-refunds");
  await waiting.getByRole("link", { name: "Show the reason" }).click();
  await row(page, "expired or canceled card").waitFor();
  await look(page, "failed-refunds");
  await command(button(page, /^Retry /));
  await page.getByText("No refund has failed.").waitFor();

  await failRefund();
  await row(page, "expired or canceled card").getByRole("link").click();
  await page.getByText("The customer has not received this refund").waitFor();
  await look(page, "failed-refund");
  await command(button(page, /^Mark as paid /));
  await page.getByText("Paid by hand").waitFor();
});
