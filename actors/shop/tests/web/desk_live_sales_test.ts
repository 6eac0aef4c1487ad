// The merchant watches carts turn into payments.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Order } from "../../../../protocols/web/shared/client";
import { goTo, look, row } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit } from "../../../../tests/web/harness/browser";

const node = await startShop("dev");
const page = await visit(node, "/desk");
const figure = (name: string, hasText: string) => page.locator(".figure").filter({ has: page.getByText(name, { exact: true }), hasText });
const addMug = (who: string) => api(node, who, "POST", "/api/cart/items", { sku: "MUG-1", quantity: 1 });

test("a shop without sales shows zeros", async () => {
  await goTo(page, "Live sales");
  await figure("Paid", "$0.00").waitFor();
  await figure("Conversion", "–").waitFor();
  await look(page, "live-sales-empty");
});

test("a purchase appears without a reload, in every period", async () => {
  for (const who of ["ada", "ada", "bob", "cleo", "dan"]) await eventually("a mug is added", () => addMug(who).catch(() => false));
  await api(node, "ada", "POST", "/api/orders", { orderId: "o-1" });
  const { total } = await eventually("the order is paid", () => api<Order.State>(node, "ada", "GET", "/api/orders/o-1").then((order) => order.status === "paid" && order, () => false));
  const paid = (total.minor / 100).toLocaleString("en-US", { style: "currency", currency: "USD" });
  await figure("Paid", paid).waitFor();
  await figure("Conversion", "25%").waitFor();
  const cells = (stage: string) => page.getByRole("region", { name: "Funnel" }).locator(row(page, stage)).getByRole("cell").allInnerTexts();
  assert.deepEqual([await cells("Carts"), await cells("Checkouts"), await cells("Payments")], [["4", "–"], ["1", "25%"], ["1", "100%"]]);
  await look(page, "live-sales");

  for (const [name, windows] of [["24 hours", 24], ["7 days", 7], ["30 days", 30]] as const) {
    await page.getByRole("link", { name }).click();
    await eventually(name, async () => (await page.getByRole("figure", { name: "Paid in USD" }).locator("tbody tr").count()) === windows);
    await figure("Paid", paid).waitFor();
  }
  await look(page, "live-sales-month");
});
