// The storefront when the network or the node is away, in a shop that has nothing but the sample data.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { api, eventually, judge, startShop, visit } from "../../../../tests/web/harness/browser";
import { addToCart, button, cartOf, fillAddress, heading, holds, link, named, ordersOf, status, workerIsThere } from "./shop_steps";

// The processor takes its time, so that a checkout can be met halfway.
const node = await startShop("dev", { BV_PAYMENTS_ANSWER_AFTER_MS: "200" });
const saved = /^Saved\./;
const noneWaits = () => !Object.keys(localStorage).some((name) => name.startsWith("bv-cart-change:"));

test("without a network the shop opens with what was seen; changes outlive the page, and are sent in order", async (t) => {
  const page = await visit(node, "/shop", named(node, "ora")), browser = page.context();
  t.after(() => browser.close());
  await workerIsThere(page);
  await judge(page, "shop-bare");
  await link(page, "Office").click();
  await link(page, /^Paper tray/).click();
  await heading(page, "Paper tray");
  await eventually("it is kept", () => page.evaluate(async () => Boolean(await caches.match("/api/catalog/articles/TRAY-1?language=en", { ignoreVary: true }))));

  await node.restart("SIGTERM", async () => {
    await browser.setOffline(true);
    await page.reload();
    await addToCart(page, saved);
    await page.goto("/shop?category=office");
    await link(page, /^Fountain pen/).click();
    await addToCart(page, saved);
    await page.goto("/shop/cart");
    await button(page, "Remove Paper tray").click();
    await button(page, "One more").dblclick();
    await holds(page, 3);
    await page.getByText("Checking out needs a connection.").waitFor();
    await judge(page, "shop-offline-cart");
    await page.goto("/shop/checkout");
    await page.getByRole("alert").getByText("Checking out needs a connection.").waitFor();
  });
  await browser.setOffline(false);
  await button(page, "Order and pay $72.00").waitFor();
  assert.deepEqual(await cartOf(node, "ora"), { "PEN-1": 3 });
});

test("two tabs, one of them offline, agree afterwards, and nothing is added twice", async (t) => {
  const one = await visit(node, "/shop/products/MUG-1", { ...named(node, "tom"), serviceWorkers: "block" }), browser = one.context();
  t.after(() => browser.close());
  const other = await browser.newPage(), cable = await browser.newCDPSession(other);
  const cut = (offline: boolean) => cable.send("Network.emulateNetworkConditions", { offline, latency: 0, downloadThroughput: -1, uploadThroughput: -1 });
  await other.goto("/shop/products/MUG-2");
  await heading(other, "Stoneware mug");
  await cable.send("Network.enable");

  // The node takes each change of the first tab, whose answers are lost: both tabs then send the same ones.
  let lost = 0;
  await one.route("**/addItem", async (asked) => {
    await asked.fetch();
    ++lost;
    await asked.abort();
  });
  await cut(true);
  await other.getByText("No connection.").waitFor();
  await addToCart(other, saved);
  await addToCart(other, saved);
  await addToCart(one, /^(Adding|Saved)/);
  await eventually("an answer is lost twice", () => lost >= 2);
  assert.deepEqual(await cartOf(node, "tom"), { "MUG-2": 1 });
  await holds(one, 3);

  await cut(false);
  await eventually("the second tab has sent all", () => other.evaluate(noneWaits));
  await one.unrouteAll({ behavior: "wait" });
  await addToCart(one);
  for (const tab of [one, other]) await holds(tab, 4);
  assert.deepEqual(await cartOf(node, "tom"), { "MUG-1": 2, "MUG-2": 2 });
});

async function killDuringCheckout(t: TestContext, buyer: string, orderArrives: boolean): Promise<void> {
  await api(node, buyer, "POST", "/api/cart/items", { sku: "KETTLE-1" });
  const page = await visit(node, "/shop/checkout", { ...named(node, buyer), serviceWorkers: "block" });
  t.after(() => page.context().close());
  await fillAddress(page);
  const alerts = await page.evaluateHandle(() => {
    const seen = new Set<string | null>();
    new MutationObserver(() => document.querySelectorAll('[role="alert"]').forEach((one) => seen.add(one.textContent))).observe(document.body, { subtree: true, childList: true });
    return seen;
  });

  let downMs = 0;
  await page.route("**/api/orders", async (asked) => {
    if (orderArrives) assert.equal((await asked.fetch()).status(), 202);
    const killed = Date.now();
    await node.restart("SIGKILL", () => asked.abort());
    downMs = Date.now() - killed;
  }, { times: 1 });
  await button(page, "Order and pay $64.90").click();
  const clicked = Date.now();
  await heading(page, "Thank you for your order");
  const delayMs = Date.now() - clicked;
  await eventually("the node was away", () => downMs);
  t.diagnostic(`from the click to the thanks: ${delayMs} ms, of which the node was away for ${downMs}, and the processor takes 400`);

  await status(page, "Paid");
  assert.deepEqual(await alerts.evaluate((seen) => [...seen]), []);
  assert.deepEqual((await ordersOf(node, buyer)).map((one) => one.status), ["paid"]);
}

test("a node is killed before the order reaches it: the buyer sees a delay, and there is one order", (t) => killDuringCheckout(t, "kai", false));
test("a node is killed when it has taken the order and not yet answered: likewise", (t) => killDuringCheckout(t, "kim", true));
