// The storefront where names are believed: finding, buying, and what comes after.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test, type TestContext } from "node:test";
import type { BrowserContextOptions, Page } from "playwright-core";
import { api, eventually, judge, startShop, visit } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";
import { addToCart, button, buyByKeyboard, cartOf, fillAddress, heading, holds, link, named, type Order, ordersOf, paidOrder, status } from "./shop_steps";

const node = await startShop("dev");
await stock(node, "--shipping");

async function open(t: TestContext, name: string, path: string, how: BrowserContextOptions = {}): Promise<Page> {
  const page = await visit(node, path, { ...named(node, name), serviceWorkers: "block", ...how });
  t.after(() => page.context().close());
  return page;
}

const usd = (minor: number) => ({ minor, currency: "USD" });
const shown = (page: Page): Promise<string[]> => page.locator(".tile .name").allTextContents();
const lists = (page: Page, names: string[]) => eventually(`the list is ${names}`, async () => String(await shown(page)) === String(names));

test("a first-time visitor buys with the keyboard alone", async (t) => {
  await buyByKeyboard(await open(t, "first", "/shop"));
  assert.deepEqual((await ordersOf(node, "first")).map((one) => [one.status, one.total.minor]), [["paid", 3900]]);
});

test("the first list comes inside the page, and nothing moves while the rest arrives", async (t) => {
  const page = await open(t, "ida", "/shop", { viewport: { width: 390, height: 800 } });
  for (const width of [390, 1440]) {
    await page.setViewportSize({ width, height: 800 });
    await page.reload();
    await page.getByRole("timer").waitFor();
    await link(page, "Example Goods").waitFor();
    const { moved, asked } = await page.evaluate(async () => {
      await new Promise((painted) => requestAnimationFrame(() => requestAnimationFrame(painted)));
      const shifts = new PerformanceObserver(() => {});
      shifts.observe({ type: "layout-shift", buffered: true });
      return { moved: shifts.takeRecords().map((one) => (one.toJSON() as { value: number }).value), asked: performance.getEntriesByType("resource").map((one) => one.name) };
    });
    assert.deepEqual(moved, []);
    assert.deepEqual(asked.filter((one) => one.includes("/catalog/search")), []);
    assert.equal((await shown(page)).length, 24);
  }
  await judge(page, "shop-home");
});

test("categories, facets, prices and order narrow the list, and stand in its address", async (t) => {
  const page = await open(t, "ida", "/shop");
  await link(page, "Show more products").click();
  await link(page, /^Wool blanket/).click();
  await heading(page, "Wool blanket");
  await page.goBack();
  await eventually("he is where he was", () => page.evaluate(() => scrollY > 2000));

  await link(page, "Kitchen").click();
  await page.getByRole("checkbox", { name: /^Steel/ }).click();
  await page.getByLabel("Sort by").selectOption("dear");
  await page.getByLabel("To", { exact: true }).fill("64.9");
  await page.keyboard.press("Enter");
  await lists(page, ["Gooseneck kettle", "Enamel mug"]);
  await page.reload();
  await lists(page, ["Gooseneck kettle", "Enamel mug"]);
  await judge(page, "shop-filtered");

  await link(page, /^Enamel mug/).click();
  await heading(page, "Enamel mug");
  await page.getByRole("searchbox").pressSequentially("note");
  await lists(page, ["Notebook A4", "Notebook A5"]);
  await page.keyboard.type("x");
  await page.getByText("No products match.").waitFor();
  await judge(page, "shop-nothing");
});

test("markup in a product's name stays text, and a product needs no picture", async (t) => {
  const name = "</script><img src=x><b>Bold</b> {count} $&";
  await api(node, "mia", "POST", "/api/catalog/products", { sku: "ODD", name, description: "<i>slanted</i>", category: "odd", price: usd(1500), initialStock: 5 });
  await eventually("it is found", async () => (await api(node, "mia", "GET", "/api/catalog/search?category=odd"))["total"] === 1);
  const page = await open(t, "ida", "/shop?category=odd");
  await lists(page, [name]);
  await page.locator(".tile").click();
  await page.getByText("<i>slanted</i>").waitFor();
  await judge(page, "shop-no-picture");
  await addToCart(page);
  await link(page, "Cart 1").click();
  await button(page, `Remove ${name}`).click();
  await page.getByText(`${name} is removed.`).waitFor();
  await page.getByText("Your cart is empty.").waitFor();
  assert.equal(await page.locator('img[src="x"], i').count(), 0);
  await judge(page, "shop-cart-empty");
});

test("the cart says what it does not take; the checkout a wrong code, a wrong address and a new price", async (t) => {
  await api(node, "bea", "POST", "/api/cart/items", { sku: "VASE-1", quantity: 5 });
  const page = await open(t, "bea", "/shop/products/TEE-BLUE-M");
  await page.getByRole("radio", { name: "L (Sold out)" }).waitFor();
  await judge(page, "shop-product");
  await button(page, "Add to cart").click();
  await page.getByText("Added to your cart.").waitFor();
  await judge(page, "shop-added");
  await link(page, "View cart").click();
  await page.getByRole("group", { name: "Quantity of Glass vase" }).getByRole("button", { name: "One more" }).click();
  await page.getByRole("alert").getByText("Glass vase: We don't have that many in stock.").waitFor();
  await holds(page, 6);
  await judge(page, "shop-cart");

  await link(page, "Check out").click();
  await page.getByLabel("Country").selectOption("JP");
  await page.getByLabel("Prefecture").waitFor();
  await fillAddress(page, "101");
  await page.getByLabel("Coupon code").fill("nothing");
  await button(page, "Apply").click();
  await page.locator(".wrong", { hasText: "We don't know this code" }).waitFor();
  await button(page, "Order and pay $209.00").click();
  await page.locator('[name="shipTo.postalCode"][aria-invalid]:focus').waitFor();
  const quoted = page.waitForResponse(async (one) => one.url().includes("/api/cart?") && (await one.text()).includes("10115"));
  await page.keyboard.press("End");
  await page.keyboard.type("15");
  await quoted;

  // A change of a line ends the quote's promise.
  await api(node, "mia", "PATCH", "/api/catalog/products/product-vase-1", { price: usd(4000) });
  await eventually("the cart has the new price", async () => {
    await api(node, "bea", "PUT", "/api/cart/items/VASE-1", { quantity: 5 });
    return (await api<Order>(node, "bea", "GET", "/api/cart")).total.minor === 22900;
  });
  await button(page, "Order and pay $209.00").click();
  await page.getByRole("alert").getByText("The total has changed.").waitFor();
  await button(page, "Order and pay $229.00").waitFor();
  assert.deepEqual(await ordersOf(node, "bea"), []);
  await judge(page, "shop-checkout");
  await button(page, "Order and pay $229.00").click();
  await heading(page, "Thank you for your order");
  await holds(page, 0);
  await judge(page, "shop-thanks");
});

test("a wallet pays; when it has been emptied meanwhile, the form stays and a card does", async (t) => {
  for (const name of ["wim", "zoe"]) await api(node, name, "POST", "/api/wallets", { currency: "USD" });
  await api(node, "wim", "POST", "/api/top-ups", { amount: usd(6000) });
  const available = async () => (await api(node, "wim", "GET", "/api/accounts/wim"))["available"];
  await eventually("it is topped up", async () => (await available()) === 6000);

  await api(node, "wim", "POST", "/api/cart/items", { sku: "MUG-1" });
  const page = await open(t, "wim", "/shop/checkout");
  await fillAddress(page);
  await page.getByRole("radio", { name: "Wallet $60.00 available" }).check();
  await button(page, "Order and pay $17.40").click();
  await heading(page, "Thank you for your order");
  assert.equal(await available(), 4260);

  await eventually("the cart is free", async () => Object.keys(await cartOf(node, "wim")).length === 0);
  await api(node, "wim", "POST", "/api/cart/items", { sku: "MUG-1" });
  await page.goto("/shop/checkout");
  await fillAddress(page);
  await page.getByRole("radio", { name: "Wallet $42.60 available" }).check();
  await api(node, "wim", "POST", "/api/transfers", { to: "zoe", amount: usd(4000) });
  await button(page, "Order and pay $17.40").click();
  await page.getByRole("alert").getByText("There is not enough in your wallet. Nothing was charged").waitFor();
  await page.getByRole("radio", { name: /^Card/ }).check();
  await button(page, "Order and pay $17.40").click();
  await heading(page, "Thank you for your order");
  assert.deepEqual((await ordersOf(node, "wim")).map((one) => one.status), ["paid", "cancelled", "paid"]);
});

test("an order's status is live; it has an invoice, and goods can be returned", async (t) => {
  const id = await paidOrder(node, "ola", { "MUG-2": 2, "NOTE-A5": 1 }), page = await open(t, "ola", "/shop/orders");
  await link(page, /^Order .* Paid/).waitFor();
  await api(node, "mia", "POST", `/api/orders/${id}/parcels`, { carrier: "Post", trackingCode: "0034 0434 1610" });
  await link(page, /^Order .* Shipped/).waitFor();
  await judge(page, "shop-orders");

  const following = page.waitForResponse((one) => one.url().includes("/events/stream") && one.url().includes(id));
  await link(page, /^Order /).click();
  await Promise.all([following, status(page, "Shipped")]);
  await api(node, "mia", "POST", `/api/orders/${id}/deliver`, {});
  await status(page, "Delivered");

  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Invoice").click()]);
  assert.match(readFileSync(await file.path(), "utf8"), /Invoice I-\d{6}/);

  await button(page, "Return items").click();
  await page.getByRole("group", { name: "Quantity of Stoneware mug" }).getByRole("button", { name: "One more" }).click();
  await page.getByLabel("Reason").fill("One has a crack");
  await judge(page, "shop-return");
  await button(page, "Request the return").click();
  await page.getByText("Announced", { exact: true }).waitFor();
  const { returns } = await api<{ returns: { id: string }[] }>(node, "ola", "GET", `/api/orders/${id}`);
  await api(node, "mia", "POST", `/api/orders/${id}/return-requests/${returns[0]!.id}/receive`, { restock: true });
  await page.getByText("$18.00 refunded").waitFor();
  await judge(page, "shop-order");
});

test("what has not left is cancelled, in part or whole", async (t) => {
  const page = await open(t, "cem", `/shop/orders/${await paidOrder(node, "cem", { "MUG-1": 3 })}`);
  await button(page, "Cancel order").click();
  await button(page, "One less").dblclick();
  await judge(page, "shop-cancel");
  await button(page, "Cancel these items").click();
  await page.getByText("$12.50 refunded").waitFor();
  await status(page, "Paid");
  await button(page, "Cancel order").click();
  await button(page, "Cancel the whole order").click();
  await status(page, "Cancelled");
  await page.getByText("$29.90 refunded").waitFor();
});

test("a flash sale counts down, shows live what is left, reads that out once a minute, and is claimed", async (t) => {
  const page = await open(t, "fay", "/shop");
  await page.clock.install();
  await page.reload();
  await link(page, /^Flash sale Watering can/).click();
  await page.getByText("40 of 40 left").waitFor();
  const readOut = page.getByRole("region", { name: "Flash sale" }).getByRole("status"), timer = page.getByRole("timer");
  await readOut.getByText("40 left").waitFor();
  const before = await timer.textContent();
  await api(node, "gus", "POST", "/api/sales/flash-1/claims", { quantity: 2 });
  await page.getByText("38 of 40 left").waitFor();
  assert.equal(await readOut.textContent(), "40 left");
  await page.clock.fastForward(60_000);
  await readOut.getByText("38 left").waitFor();
  assert.ok((await timer.textContent())! < before!);
  await judge(page, "shop-sale");

  await button(page, "Claim yours").click();
  await page.getByText("Added to your cart.").waitFor();
  await page.getByText("37 of 40 left").waitFor();
  assert.equal((await api<Order>(node, "fay", "GET", "/api/cart")).total.minor, 2900);
  await page.keyboard.press("Escape");
  await api(node, "mia", "DELETE", "/api/sales/flash-1");
  await button(page, "Add to cart").waitFor();
});

test("a German browser is spoken to in German, refusals too, and the switch is remembered", async (t) => {
  await api(node, "dirk", "POST", "/api/cart/items", { sku: "RADIO-1", quantity: 8 });
  const page = await open(t, "dirk", "/shop", { locale: "de-DE" });
  await link(page, /^Bienenwachskerze 14,00/).waitFor();
  assert.equal(await page.locator("html").getAttribute("lang"), "de");
  await judge(page, "shop-german");
  await link(page, "Warenkorb 8").click();
  await button(page, "Eins mehr").click();
  await page.getByText("So viele haben wir nicht auf Lager.").waitFor();
  await link(page, "Zur Kasse").click();
  await button(page, /^Zahlungspflichtig bestellen/).waitFor();
  await judge(page, "shop-german-checkout");
  await button(page, "EN: English").click();
  await heading(page, "Checkout");
  await page.goto("/shop/products/NONE");
  await heading(page, "There is no such product");
  await judge(page, "shop-no-product");
});

test("where the tax depends on the state, the checkout offers a list of them", async (t) => {
  const { terms } = await api<{ terms: object }>(node, "mia", "GET", "/api/shops/main");
  await api(node, "mia", "PUT", "/api/shops/main", { ...terms, taxRates: [{ country: "US", region: "California", name: "Sales tax", percent: "7.25" }] });
  await api(node, "cal", "POST", "/api/cart/items", { sku: "MUG-1", quantity: 2 });
  const page = await open(t, "cal", "/shop/checkout");
  await page.getByLabel("Country").selectOption("US");
  await page.locator('select[name="shipTo.region"]').selectOption({ label: "California" });
  await page.getByText("Includes Sales tax 7.25").waitFor();
  await judge(page, "shop-regions");
});

test("a product page keeps its variants when a request fails", async (t) => {
  const page = await open(t, "val", "/shop/products/TEE-BLUE-M");
  await page.getByRole("radio", { name: "Red", exact: true }).waitFor();
  await page.context().setOffline(true);
  for (const name of ["Red", "Blue"]) {
    const failed = page.waitForEvent("requestfailed", (request) => request.url().includes("/articles/"));
    await page.getByRole("radio", { name, exact: true }).press("Space");
    await failed;
    await page.getByRole("radio", { name, exact: true, checked: true }).waitFor();
  }
});

test("an open product page follows a shelf sensor", async (t) => {
  await api(node, "mia", "POST", "/api/catalog/products", { sku: "JAM-1", name: "Jam", category: "pantry", price: usd(1200), initialStock: 5 });
  await api(node, "mia", "PUT", "/api/bv/devices/scale", {});
  await api(node, "mia", "PUT", "/api/bv/shelves/jam", { device: "scale", series: "jars", sku: "JAM-1", settleSeconds: 1 });
  const page = await open(t, "jo", "/shop/products/JAM-1"), now = Math.floor(Date.now() / 1000);
  await page.getByText("In stock", { exact: true }).waitFor();
  await api(node, "mia", "POST", "/api/bv/telemetry/devices/scale", [{ time: now - 5, jars: 0 }, { time: now, jars: 0 }]);
  await page.getByText("Sold out", { exact: true }).waitFor();
});
