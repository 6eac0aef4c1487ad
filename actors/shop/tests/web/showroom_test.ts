import assert from "node:assert/strict";
import { test } from "node:test";
import { api, eventually, startShop, type RunningNode } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";

type Page<Item> = { items: Item[] };
type Entry = { sku: string; initialStock: number; details?: { pictures?: string[]; translations?: unknown[] } };
type Article = { sku: string; pictures: { width: number; height: number; text: string }[] };

const nothing = "added nothing: all has been there\n";
const node = await startShop("dev", { BV_PAYMENTS_APPROVE_PERCENT: "90" });
const merchant = <Answer = Record<string, unknown>>(method: string, path: string, body?: unknown) => api<Answer>(node, "mia", method, path, body);
const entries = async () => (await merchant<Page<{ entry: Entry }>>("GET", "/api/catalog/entries?limit=500")).items.map((one) => one.entry);

/** What the manual's examples rest on. */
const basics = (all: Entry[]) => all.map((entry) => ({ ...entry, details: undefined }));

test("it adds to the sample products, and an order of them costs what it did", async () => {
  const before = await eventually("the samples are listed", async () => {
    const all = await entries();
    return all.length === 42 && all.every((one) => one.initialStock > 0 || one.sku === "RUG-1") && all;
  });
  assert.equal(await stock(node, "--no-pictures", "--orders", "4"), "added products: 64, terms: 1, coupons: 1, flash sales: 1, orders: 4\n");
  const after = await eventually("all is listed", async () => {
    const all = await entries();
    return all.filter((one) => one.details?.translations).length === 64 && all;
  });
  assert.deepEqual(basics(after.filter((one: Entry) => before.some((old: Entry) => old.sku === one.sku))), basics(before));

  await api(node, "ada", "POST", "/api/cart/items", { sku: "MUG-1", quantity: 2 });
  await api(node, "ada", "POST", "/api/orders", { orderId: "no-address" });
  const order = await eventually("the order is there", () => merchant("GET", "/api/orders/no-address").catch(() => false));
  assert.deepEqual(order.total, { minor: 2500, currency: "USD" });
});

test("its orders are in several states", async () => {
  const states = async (filter: string) => (await merchant<Page<{ customer: string; status: string }>>("GET", `/api/orders?${filter}`)).items
    .filter((one) => one.customer.startsWith("customer-") && one.status !== "cancelled").map((one) => `${one.customer} ${one.status}`).sort().join();
  await eventually("they are listed", async () => (await states("")) === "customer-1 paid,customer-2 shipped,customer-3 delivered,customer-4 delivered");
  await eventually("a return is asked for", async () => (await states("returnsOpen=true")) === "customer-4 delivered");
});

test("one support case waits in the queue, about an order", async () => {
  assert.equal(await stock(node, "--no-pictures", "--support"), "added support cases: 1\n");
  await eventually("it is queued", async () => (await merchant<Page<{ orderId: string }>>("GET", "/api/bv/support/cases")).items[0]?.orderId === "showroom-1");
  assert.equal(await stock(node, "--no-pictures", "--support"), nothing);
});

test("pictures and shipping come later, to each article a square one with its text", async () => {
  assert.equal(await stock(node, "--shipping"), "added pictures: 51, products: 64, terms: 1\n");
  await eventually("all articles have one", async () => {
    const { items } = await merchant<Page<Article>>("GET", "/api/catalog/search?limit=100");
    return items.filter(({ pictures: [first] }) => first?.text && first.width === first.height).length === 46;
  });
});

test("the same again undoes nothing that the merchant has changed", async () => {
  const { terms } = await merchant<{ terms: object }>("GET", "/api/shops/main");
  await merchant("PUT", "/api/shops/main", { ...terms, shipping: [] });
  await merchant("PATCH", "/api/catalog/products/product-mug-1", { details: { pictures: [], translations: [] } });
  for (const path of ["catalog/products/product-tee-red-s", "catalog/pictures/mug-2", "promotions/WELCOME", "sales/flash-1"]) await merchant("DELETE", `/api/${path}`);
  assert.equal(await stock(node, "--shipping", "--orders", "4"), nothing);
});

/** The first sale, over by the time this returns. */
async function saleThatHasRunOut(shop: RunningNode, as: string): Promise<void> {
  const price = { minor: 4800, currency: "USD" };
  await api(shop, as, "POST", "/api/actors/product/product-can-2/create", { sku: "CAN-2", name: "Can", category: "garden", price, initialStock: 100 });
  const plan = () => ({ sku: "CAN-2", price: { ...price, minor: 100 }, until: new Date(Date.now() + 500).toISOString() });
  await eventually("it is planned in time", () => api(shop, as, "PUT", "/api/sales/flash-1", plan()).catch(() => false));
  const { plan: { until } } = await api<{ plan: { until: string } }>(shop, as, "GET", "/api/sales/flash-1");
  await eventually("it is over", () => Date.now() > Date.parse(until));
}

test("with a key of staff it waits for the rate limit, and begins a sale anew", async () => {
  const guarded = await startShop("jwt", { BV_RATES_COMMANDS_PER_PRINCIPAL: "64" });
  await saleThatHasRunOut(guarded, `Bearer ${(await guarded.bvMeanwhile("access", "key", "sam", "--role", "staff")).stdout.trim()}`);
  assert.equal(await stock(guarded, "--no-pictures"), "added products: 64, terms: 1, coupons: 1, flash sales: 1\n");
  await assert.rejects(stock(guarded, "--orders", "1"), { code: 2, stderr: /only auth mode dev/ });
});
