// Products, their import, stock and offers at the desk.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Offers, Picture, Product, StockView } from "../../../../protocols/web/shared/client";
import { button, command, fill, goTo, look, markup, row, submit } from "../../../../tests/web/harness/desk_steps";
import { api, startShop, visit } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";

const node = await startShop("dev");
await stock(node, ...(process.env["BV_PICTURES"] ? [] : ["--no-pictures"]));
const page = await visit(node, "/desk/products", { timezoneId: "Europe/Berlin" }), dialog = page.getByRole("dialog");

const get = <Answer,>(path: string) => api<Answer>(node, "mia", "GET", path);
const productOf = async (sku: string) => get<Product.State>(`/api/catalog/products/${(await get<StockView.StockRow>(`/api/inventory/${sku}`)).productId}`);
const saved = () => Promise.all([page.waitForResponse((answer) => answer.url().endsWith("/update") && answer.ok()), button(page, "Save").click()]);

test("a product begins as a draft, gets a camera's picture, and is published", async () => {
  await row(page, "Enamel mug").first().waitFor();
  await look(page, "products");
  await page.getByRole("link", { name: "New product" }).click();
  await fill(page, { Name: `Teapot ${markup}`, SKU: "POT", Category: "Kitchen > Tea", "Units in stock": "5", "Price (USD)": "1.234,50", "A draft: neither listed nor sold": true });
  for (const [at, name] of ["size", "colour"].entries()) {
    await button(page, "Add option").click();
    await fill(page.getByRole("group", { name: `option ${at + 1}` }), { Option: name, Value: "some" });
  }
  await button(page, "Add other currency").click();
  await fill(page.getByRole("group", { name: "other currency 1" }), { Currency: "JPY", "Price (JPY)": "1,980" });
  await look(page, "new-product");
  await button(page, "Create product").click();
  await page.getByRole("heading", { name: `Teapot ${markup}` }).waitFor();
  await page.getByText("Available5").waitFor();
  const made = await productOf("POT");
  assert.deepEqual([made.price.minor, made.details?.prices, made.details?.publication?.draft], [123450, [{ minor: 1980, currency: "JPY" }], true]);

  await goTo(page, "Products");
  await page.getByRole("link", { name: "Drafts and planned" }).click();
  await row(page, "Draft").getByRole("link", { name: `Teapot ${markup}` }).click();
  await button(page, "Add picture").click();
  await fill(dialog, { "Alt text": "A teapot" });
  await dialog.getByLabel("File").setInputFiles({ name: "no.png", mimeType: "image/png", buffer: Buffer.from("no picture") });
  await button(dialog, "Upload").click();
  await dialog.getByText("This is not a readable JPEG").waitFor();
  await look(page, "add-picture");
  const large = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 5000, height: 3500 });
    Object.assign(canvas.getContext("2d")!, { fillStyle: "teal" }).fillRect(0, 0, 5000, 3500);
    return canvas.toDataURL("image/jpeg").split(",")[1]!;
  });
  await dialog.getByLabel("File").setInputFiles({ name: "pot.jpg", mimeType: "image/jpeg", buffer: Buffer.from(large, "base64") });
  await submit(dialog);
  await page.waitForFunction(() => document.querySelector<HTMLImageElement>(".gallery img")?.naturalWidth);
  await look(page, "product");

  await button(page, "Remove option 1").click();
  await button(page, "Remove other currency 1").click();
  await fill(page, { "A draft: neither listed nor sold": false, "Price (USD)": "49" });
  await saved();
  const { details, price } = await productOf("POT");
  assert.deepEqual([price.minor, details?.options?.map((one) => one.name), details?.prices ?? [], !!details?.publication?.draft], [4900, ["colour"], [], false]);
  const picture = await get<Picture.State>(`/api/catalog/pictures/${details!.pictures![0]}`);
  assert.deepEqual([picture.width, picture.text], [1600, "A teapot"]);
});

test("saving a product that has everything changes nothing else, and one can be removed", async () => {
  const before = await productOf("MUG-1");
  await page.goto(`/desk/products/${before.id}`);
  await fill(page, { Name: "Camp mug" });
  await saved();
  assert.deepEqual({ ...(await productOf("MUG-1")), updatedAt: "" }, { ...before, name: "Camp mug", updatedAt: "" });

  await page.goto("/desk/products?text=walden");
  await page.getByRole("link", { name: "Walden" }).click();
  await command(button(page, "Remove"));
  await page.getByRole("searchbox").fill("walden");
  await page.getByText("No products match.").waitFor();
});

test("a German spreadsheet is tried, tells each line's fault, and is entered; its export is read again", async () => {
  const teas = 1200, lines = Array.from({ length: teas }, (_, at) => `TEE-${at};Grüner Tee ${at};Tee;1.234;3;-`);
  const sheet = ["Preisliste", "Artikelnummer;name;category;Preis;initialStock;Notiz", "KANNE-L;Kanne;Tee;<b>auf Anfrage</b>;1;-", "OHNE;;Tee;9,50;1;-", ...lines, ""].join("\r\n");
  await page.getByRole("link", { name: "Import" }).click();
  await page.getByLabel("CSV or NDJSON").setInputFiles({ name: "tee.csv", mimeType: "text/csv", buffer: Buffer.from(sheet, "latin1") });
  await fill(page, { "Locale": "de", Currency: "EUR" });
  await button(page, "Check the file").click();
  await page.getByRole("alert").getByText("map a heading to sku").waitFor();
  await fill(page, { Artikelnummer: "sku", Preis: "price" });
  await button(page, "Check the file").click();
  await button(page, "Import 1,200 products").waitFor();
  await row(page, "KANNE-L").getByText("<b>auf Anfrage</b>").waitFor();
  assert.deepEqual(await page.locator("tbody td:first-child").allInnerTexts(), ["3", "4"]);
  assert.deepEqual((await get<{ items: unknown[] }>("/api/catalog/products?text=tee-7&category=tee")).items, []);
  await look(page, "import");
  await button(page, "Import 1,200 products").click();
  await page.getByRole("heading", { name: "Imported" }).waitFor();
  const { items: [last] } = await get<{ items: Product.State[] }>("/api/catalog/products?text=tee-1199");
  assert.deepEqual([last?.name, last?.price], ["Grüner Tee 1199", { minor: 123400, currency: "EUR" }]);

  await page.getByRole("link", { name: "To the products" }).click();
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Export").click()]);
  const buffer = readFileSync(await download.path()), exported = buffer.toString().trimEnd().split("\n").length;
  assert.ok(exported > teas);
  await page.getByRole("link", { name: "Import" }).click();
  await page.getByLabel("CSV or NDJSON").setInputFiles({ name: download.suggestedFilename(), mimeType: "text/plain", buffer });
  await button(page, "Check the file").click();
  await page.getByText(`Unchanged${exported.toLocaleString("en-US")}`).waitFor();
  await page.getByText("All lines are valid.").waitFor();
});

test("a taken SKU is shown at its field, with the name of the product that has it", async () => {
  await page.goto("/desk/products/new");
  await fill(page, { Name: "Another mug", SKU: "MUG-1", Category: "Kitchen", Currency: "USD", "Price (USD)": "5" });
  await button(page, "Create product").click();
  const field = page.locator("input[name=sku][aria-invalid]:focus");
  await field.waitFor();
  assert.match(await page.locator(".field", { has: field }).innerText(), /The product Camp mug.* already has the SKU MUG-1/);
});

test("a Shopify export needs no mapping, lists its adjustments, and reports the pictures that it cannot download", async () => {
  const file = "Handle,Title,Vendor,Variant SKU,Variant Inventory Tracker,Variant Price,Image Src\nkite,Kite,Acme,Kite red,,19.50,https://pictures.invalid/kite.png\n";
  await page.goto("/desk/products/import");
  await page.getByLabel("CSV or NDJSON").setInputFiles({ name: "products_export.csv", mimeType: "text/csv", buffer: Buffer.from(file) });
  await page.getByText("This is a Shopify export.").waitFor();
  await fill(page, { Currency: "USD", "Download the pictures that the file links to": true });
  await button(page, "Check the file").click();
  await page.getByRole("link", { name: "SKU changed (1)" }).click();
  await row(page, "'Kite red' becomes Kite-red").waitFor();
  await look(page, "import-adjustments");
  await button(page, "Import 1 product").click();
  await page.getByText("0 pictures downloaded, 1 failed.").waitFor();
  await page.getByText("pictures.invalid has no address").waitFor();

  await page.goto(`/desk/products/${(await productOf("Kite-red")).id}`);
  await command(button(page, "Track stock"));
  await button(page, "Stop tracking").waitFor();
});

test("a count is corrected once, though the answer is lost and the form is sent again", async () => {
  await goTo(page, "Stock");
  await row(page, "BOARD-1").waitFor();
  await look(page, "stock");
  await page.route("**/adjust", async (route) => { await route.fetch(); await route.fulfill({ status: 500 }); }, { times: 1 });
  await button(page, "Correct BOARD-1").click();
  await fill(dialog, { Difference: "-30", Reason: "stocktaking" });
  await button(dialog, "Correct").click();
  await dialog.getByRole("alert").waitFor();
  await look(page, "correct-stock");
  await submit(dialog);
  assert.equal((await get<StockView.StockRow>("/api/inventory/BOARD-1")).available, 70 - 30);
});

test("without a network it says so and keeps what it shows; then it catches up", async () => {
  await page.context().setOffline(true);
  await page.getByText("No connection.").waitFor();
  await api(node, "max", "POST", "/api/inventory/BOARD-1/adjustments", { delta: -38, reason: "warped" });
  await row(page, "BOARD-1").waitFor();
  await page.context().setOffline(false);
  await row(page, "BOARD-1").getByText("Low").waitFor();
});

test("a coupon is made, changed and ended, and none is replaced by mistake", async () => {
  const coupon = async (id: string) => (await get<Offers.PromotionPage>("/api/promotions")).items.find((one) => one.id === id)?.offer;
  await goTo(page, "Coupons");
  await button(page, "New coupon").click();
  await dialog.getByText("Limits").click();
  await fill(dialog, { Code: "WELCOME", Name: markup, Kind: "amount", Currency: "USD", "Amount (USD)": "5,5", "Minimum order value (USD)": "30", "Total uses": "100", Until: "2100-01-01T01:00" });
  await button(dialog, "Create it").click();
  await dialog.getByText("There is a coupon WELCOME already.").waitFor();
  await look(page, "new-coupon");
  await fill(dialog, { Code: "FIVE" });
  await submit(dialog);
  await row(page, markup).getByText("$5.50 off, from $30.00").waitFor();
  await look(page, "coupons");
  const made = await coupon("FIVE");
  assert.deepEqual([made?.usesMax, made?.until], [100, "2100-01-01T00:00:00.000Z"]);
  await command(button(page, "Change FIVE"), { Name: "Five off" });
  assert.deepEqual(await coupon("FIVE"), { ...made, name: "Five off" });
  await command(button(page, "End FIVE"), {}, "end-coupon");
  await row(page, "FIVE").getByText("Running").waitFor({ state: "detached" });
});

test("a flash sale is planned and ended", async () => {
  const price = async () => (await get<{ items: Product.State[] }>("/api/catalog/products?text=teapot%20pot")).items.find((one) => one.sku === "POT")?.price.minor;
  await goTo(page, "Sales");
  await command(button(page, "New sale"), { SKU: "POT", Currency: "USD", "Sale price (USD)": "29,90", Until: "2100-01-01T00:00", "Units at this price": "3" }, "new-sale");
  await row(page, "POT").getByText("0 of 3").waitFor();
  await look(page, "sales");
  assert.equal(await price(), 2990);
  await command(button(page, "End the sale of POT"));
  await row(page, "0 of 3").getByText("Running").waitFor({ state: "detached" });
  assert.equal(await price(), 4900);
});

test("where names are believed there is no staff, and the till is there", async () => {
  await goTo(page, "Staff");
  await page.getByText("runs without logins").waitFor();
  await look(page, "no-staff");
  await goTo(page, "Till");
  await page.getByRole("heading", { name: "Till", level: 1 }).waitFor();
});
