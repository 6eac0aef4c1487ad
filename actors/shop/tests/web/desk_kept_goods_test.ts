// Customers pay for what they keep: price reductions, returned replacements, and products that need no shipping.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Order, Shop } from "../../../../protocols/web/shared/client";
import { button, command, fill, goTo, look, row, submit } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, judge, startShop, visit } from "../../../../tests/web/harness/browser";
import { fillAddress, heading, named, ordersOf, paidOrder } from "./shop_steps";

const usd = (minor: number) => ({ minor, currency: "USD" });
const node = await startShop("dev", { BV_SHOP_ORDER_LINES_MAX: "2", BV_SHOP_CART_LINES_MAX: "5" });
const terms = {
  seller: { name: "Lindwurm Goods", address: "Marktgasse 1", country: "DE", invoiceRetentionYears: 0 },
  taxIncluded: true,
  taxRates: [{ country: "DE", name: "VAT", percent: "19" }],
  shipping: [{ id: "parcel", name: "Parcel", rates: [{ countries: ["DE"], price: usd(4_90) }] }],
};
const setTerms = (changed: object = {}) => api(node, "mia", "POST", "/api/actors/shop/main/setUp", { ...terms, ...changed });
await setTerms();
for (const [sku, name] of [["COAT-M", "Coat M"], ["COAT-L", "Coat L"], ["COAT-S", "Coat S"]])
  await api(node, "mia", "POST", "/api/catalog/products", { sku, name, category: "Coats", price: usd(100_00), initialStock: 20 });
const page = await visit(node, "/desk"), dialog = page.getByRole("dialog");

const once = (id: string, holds: (order: Order.State) => unknown): Promise<Order.State> =>
  eventually(`${id}: ${String(holds)}`, () => api<Order.State>(node, "mia", "GET", `/api/orders/${id}`).then((order) => holds(order) && order, () => false));
const refunded = (id: string, count: number) => once(id, (order) => order.refunds.length === count && !order.granted);
const addToCart = (customer: string, sku: string) => api(node, customer, "POST", "/api/cart/items", { sku });

test("a price reduction keeps an unshipped item, and later amounts are limited to what it still costs", async () => {
  const id = await paidOrder(node, "ann", { "COAT-M": 1, "COAT-L": 1 });
  await page.goto(`/desk/orders/${id}`);
  await command(button(page, "Refund"), { "What to refund": "kept", "Coat M ": "1", "Amount (USD)": "5" }, "price-reduction");
  assert.deepEqual((await refunded(id, 1)).returned, []);

  await page.getByText("Kept", { exact: true }).waitFor();
  await button(page, "Refund").click();
  await fill(dialog, { "What to refund": "givenUp", "Coat M ": "1", "Amount (USD)": "90" });
  await dialog.getByText("Up to $95.00 for these items.").waitFor();
  await submit(dialog);
  const order = await refunded(id, 2);
  assert.deepEqual([order.returned, order.refunded?.minor], [[{ sku: "COAT-M", quantity: 1 }], 95_00]);
});

test("the replacements of an exchange are refunded by staff and returned by the customer, each once", async () => {
  const id = await paidOrder(node, "bob", { "COAT-M": 2 });
  await page.goto(`/desk/orders/${id}`);
  await command(button(page, "Ship"));
  await button(page, "Return").click();
  await button(dialog, "Add item in exchange").click();
  await fill(dialog, { "Coat M ": "2", "SKU in exchange": "COAT-L", Units: "2" });
  await submit(dialog);
  await command(button(page, "Receive 2 × Coat M"));
  await command(button(page, "Send exchange 2 × Coat M"));
  await page.getByText("Exchanged", { exact: true }).waitFor();

  await button(page, "Refund").click();
  await fill(dialog, { "What to refund": "givenUp", "COAT-L ": "1", "Amount (USD)": "100" });
  await dialog.getByText("Up to $100.00 for these items.").waitFor();
  await submit(dialog);
  await refunded(id, 1);

  const storefront = await visit(node, `/shop/orders/${id}`, named(node, "bob"));
  await button(storefront, "Return items").click();
  await button(storefront, "Request the return").click();
  await button(storefront, "Return items").waitFor({ state: "detached" });
  await command(button(page, "Receive 1 × COAT-L"));
  assert.equal((await refunded(id, 2)).refunded?.minor, 204_90);
});

test("the product report counts returned units, and the payments are a CSV file", async () => {
  await page.goto("/desk/reports?by=product");
  await row(page, "COAT-M").waitFor();
  const [sold, returned, net] = await row(page, "COAT-M").getByRole("cell").allInnerTexts();
  assert.deepEqual({ sold, returned, net }, { sold: "3", returned: "3", net: "0" });
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Payments as CSV").click()]);
  assert.match(readFileSync(await file.path(), "utf8"), /bob-0/);
  await look(page, "product-report");
});

test("a product that needs no shipping is ordered without an address", async () => {
  await page.goto("/desk/products/new");
  await fill(page, { Name: "E-book", SKU: "EBOOK", Category: "Books", Currency: "USD", "Price (USD)": "12", "Untracked: it never sells out": true, "Needs no shipping: a download": true });
  await button(page, "Create product").click();
  await eventually("the product is sold", () => addToCart("cy", "EBOOK").then(() => true, () => false));
  const storefront = await visit(node, "/shop/checkout", named(node, "cy"));
  await storefront.getByLabel("Add a billing address").waitFor();
  assert.equal(await storefront.getByLabel("Street and number").count(), 0);
  await storefront.getByLabel("E-mail").fill("cy@shop.example");
  await judge(storefront, "shop-checkout-without-shipping");
  await button(storefront, "Order and pay $12.00").click();
  await heading(storefront, "Thank you for your order");
});

test("if taxes depend on the place, its billing address decides, also where nothing is shipped to", async () => {
  await setTerms({ taxIncluded: false, taxRates: [...terms.taxRates, { country: "AT", name: "VAT", percent: "20" }] });
  await addToCart("di", "EBOOK");
  const storefront = await visit(node, "/shop/checkout", named(node, "di"));
  await storefront.getByText("Nothing in your cart needs shipping.").waitFor();
  await fillAddress(storefront, "1010");
  await storefront.getByLabel("Country").selectOption("AT");
  await button(storefront, "Order and pay $14.40").click();
  await heading(storefront, "Thank you for your order");
  const { parties } = (await once((await ordersOf(node, "di"))[0]!.id, (order) => order.particulars)).particulars!;
  assert.deepEqual([parties.shipTo, parties.billTo?.country], [undefined, "AT"]);
});

test("a cart with one shipped product needs an address, and one with too many lines says so", async () => {
  for (const sku of ["EBOOK", "COAT-M", "COAT-S"]) await addToCart("ed", sku);
  const storefront = await visit(node, "/shop/checkout", named(node, "ed"));
  await storefront.getByRole("radio", { name: /Parcel/ }).waitFor();
  await fillAddress(storefront);
  await button(storefront, /^Order and pay/).click();
  await storefront.getByRole("alert").getByText("Your cart has 3 different products, but an order can have at most 2.").waitFor();
  await judge(storefront, "shop-checkout-too-many-lines");
});

test("saving the store settings keeps the retention period of invoices, also if it is 0", async () => {
  await goTo(page, "Store settings");
  await button(page, "Save").click();
  await page.getByText("The store settings are saved.").waitFor();
  assert.equal((await api<Shop.State>(node, "mia", "GET", "/api/actors/shop/main")).terms?.seller.invoiceRetentionYears, 0);
});

test("a file sets the stock of existing products", async () => {
  const files = { "stock.csv": "sku,stock\nCOAT-S,7\n", "inventory.csv": "Handle,SKU,Location,Available\ncoat,COAT-S,Berlin,3\ncoat,COAT-S,Bonn,6\n" };
  for (const [name, available] of [["stock.csv", 7], ["inventory.csv", 9]] as const) {
    await page.goto("/desk/products/import");
    await page.getByLabel("CSV or NDJSON").setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(files[name]) });
    if (name === "stock.csv") await fill(page, { "Only set the stock of existing products": true });
    await button(page, "Check the file").click();
    await button(page, "Set the stock of 1 product").click();
    await page.getByRole("heading", { name: "Imported" }).waitFor();
    await page.getByText("Stock set1").waitFor();
    await eventually("the stock is set", async () => (await api<{ available: number }>(node, "mia", "GET", "/api/actors/inventory/COAT-S")).available === available);
  }
});

test("a translated WooCommerce export needs no mapping", async () => {
  const headings = [
    "ID,Typ,Artikelnummer,Name,Veröffentlicht,Ist hervorgehoben?,Sichtbarkeit,Kurzbeschreibung,Beschreibung,Angebot ab,Angebot bis,Steuerstatus,Steuerklasse",
    "Vorrätig?,Lager,Geringe Lagermenge,Lieferrückstände?,Einzeln verkaufen?,Gewicht (kg),Länge (cm),Breite (cm),Höhe (cm),Bewertungen?,Hinweis,Angebotspreis",
    "Regulärer Preis,Kategorien,Schlagwörter,Versandklasse,Bilder,Downloadlimit,Ablauftage,Übergeordnetes Produkt",
  ].join(",");
  const file = `${headings}\n7,simple,HUT,Hut,1,0,visible,,,,,taxable,,1,4,,0,0,,,,,1,,,19.50,Hüte,,,,,,\n`;
  await page.goto("/desk/products/import");
  await page.getByLabel("CSV or NDJSON").setInputFiles({ name: "wc.csv", mimeType: "text/csv", buffer: Buffer.from(file) });
  await page.getByText("This is a WooCommerce export.").waitFor();
  await button(page, "Check the file").click();
  await button(page, "Import 1 product").waitFor();
});
