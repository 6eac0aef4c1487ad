// A merchant's day, from the shop's terms to its report. Each test goes on from the one before.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Order, OrderNotes, Shop } from "../../../../protocols/web/shared/client";
import { beginningOf, dayMs, hourMs, weekBefore } from "../../web/desk/today/calendar";
import { button, command, fill, goTo, look, markup, row, submit } from "../../../../tests/web/harness/desk_steps";
import { api, eventually, startShop, visit } from "../../../../tests/web/harness/browser";

const node = await startShop("dev");
const page = await visit(node, "/desk/terms"), dialog = page.getByRole("dialog");

// It is noon in the shop, so that no midnight falls into the test.
const hoursBehind = new Date().getUTCHours() - 12, zone = `Etc/GMT${hoursBehind < 0 ? "" : "+"}${hoursBehind}`;
const dollars = (minor: number): string => (minor / 100).toLocaleString("en-US", { style: "currency", currency: "USD" });
const figure = (name: string, hasText: string) => page.locator(".figure").filter({ has: page.getByText(name, { exact: true }), hasText });

const orderOf = (id: string) => api<Order.State>(node, "mia", "GET", `/api/orders/${encodeURIComponent(id)}`);
const once = (id: string, holds: (order: Order.State) => unknown): Promise<Order.State> =>
  eventually(`${id}: ${String(holds)}`, () => orderOf(id).then((order) => holds(order) && order, () => false));

async function place(orderId: string, who: string, goods: Record<string, number>, name = `${who} Arndt`): Promise<void> {
  for (const [sku, quantity] of Object.entries(goods)) await api(node, who, "POST", "/api/cart/items", { sku, quantity });
  await api(node, who, "POST", "/api/orders", { orderId, email: `${who}@example.com`, shipTo: { name, line1: "Lindenallee 7", city: "Berlin", postalCode: "10115", country: "DE" } });
}
const buy = (...what: Parameters<typeof place>): Promise<Order.State> => place(...what).then(() => once(what[0], (order) => order.status === "paid"));

test("days begin at the shop's midnight, also when its clocks are changed", () => {
  const iso = (at: number): string => new Date(at).toISOString();
  assert.equal(iso(beginningOf("2027-03-28", "Europe/Berlin")), "2027-03-27T23:00:00.000Z");
  assert.equal(iso(beginningOf("2027-04-04", "Australia/Sydney")), "2027-04-03T13:00:00.000Z");
  assert.equal(iso(weekBefore(Date.parse("2027-03-30T08:30:00Z"), "Europe/Berlin")), "2027-03-23T09:30:00.000Z");
});

test("the terms are set up, and a colleague's change is not overwritten", async () => {
  await fill(page, { Name: "Lindwurm Goods", Address: "Marktgasse 1\n04109 Leipzig", Country: "DE", "Time zone": zone, "Prices include the taxes": true });
  await button(page, "Add tax rate").click();
  await fill(page.getByRole("group", { name: "tax rate 1" }), { Country: "DE", Label: "VAT", Percent: "7,5" });
  await button(page, "Add shipping method").click();
  await fill(page.getByRole("group", { name: "shipping method 1" }), { Label: "Parcel", Id: "parcel", Countries: "DE, AT", "Price (USD)": "0", "From (USD)": "1.234,50" });
  await button(page, "Add shipping rate").click();
  await fill(page.getByRole("group", { name: "shipping rate 2" }), { "Price (USD)": "4,90" });
  await look(page, "terms");
  await button(page, "Save").click();
  await page.getByText("The store settings are saved.").waitFor();
  const { terms } = await api<Required<Shop.State>>(node, "mia", "GET", "/api/shops/main");
  assert.deepEqual([terms.taxIncluded, terms.taxRates[0]!.percent], [true, "7.5"]);
  assert.deepEqual(terms.shipping[0]!.rates.map((one) => [one.countries, one.goodsMinMinor, one.price.minor]), [[["DE", "AT"], 123450, 0], [[], 0, 490]]);

  await api(node, "max", "PUT", "/api/shops/main", { ...terms, returnDays: 30 });
  await button(page, "Save").click();
  await page.getByText("Somebody else has changed it meanwhile").waitFor();
});

test("today counts orders as they come, but not cancelled ones, and a week later compares with the same hours", async () => {
  await goTo(page, "Today");
  await figure("Ordered", "$0.00").waitFor();
  const bought = [
    await buy("a:1", "ann", { "MUG-1": 4, "PEN-1": 2, "INK-1": 1 }, markup), await buy("b", "bob", { "DESK-160": 8 }),
    await buy("c", "cem", { "LAMP-1": 1 }), await buy("d", "dora", { "MUG-2": 2 }),
  ];
  await buy("gone", "eve", { "PAN-24": 1 });
  await api(node, "eve", "POST", "/api/orders/gone/cancel", {});
  await page.getByText("Cancelled", { exact: true }).waitFor();
  const sum = dollars(bought.reduce((minor, one) => minor + one.total.minor, 0));
  await figure("Ordered", sum).waitFor();
  await page.getByRole("listitem").filter({ hasText: "Orders to ship4" }).waitFor();
  await look(page, "today");

  const later = await visit(node, "/healthz");
  for (const [hours, then] of [[-2, "$0.00"], [2, sum]] as const) {
    await later.clock.setFixedTime(Date.now() + 7 * dayMs + hours * hourMs);
    await later.goto("/desk");
    assert.match(await later.locator(".figure").first().innerText(), new RegExp(`^Ordered\\s+\\$0.00\\s+(−100%\\s+)?\\${then} a week ago$`));
  }
  await later.getByText("As a table").click();
  assert.deepEqual(await row(later, "11:00").getByRole("cell").allInnerTexts(), ["$0.00", "$0.00"]);
  assert.deepEqual(await row(later, "24:00").getByRole("cell").allInnerTexts(), ["–", sum]);
  await later.context().close();
});

test("the picking list is printed without the desk around it; what runs out is received", async () => {
  await goTo(page, "Picking list");
  await page.getByText("18 units for 4 parcels").waitFor();
  await page.getByText(markup).waitFor();
  await look(page, "picking");
  await page.emulateMedia({ media: "print" });
  assert.equal(await page.locator("button:visible, nav:visible").count(), 0);
  await page.emulateMedia({ media: "screen" });

  await goTo(page, "Stock");
  await page.getByRole("link", { name: "Running out" }).click();
  await row(page, "Standing desk").getByText("7 days").waitFor();
  await look(page, "running-out");
  await command(button(page, "Receive DESK-160"), { Units: "20" }, "receive-stock");
  await page.getByText("everything lasts").waitFor();
  assert.equal((await api(node, "mia", "GET", "/api/inventory/DESK-160"))["available"], 24);
});

test("an order is found by an address that can be shared, and worked through", async () => {
  await goTo(page, "Orders");
  await page.getByRole("link", { name: "To ship" }).click();
  await page.getByRole("searchbox").fill("fountain");
  await page.waitForURL("**/desk/orders?show=paid&text=fountain");
  await page.reload();
  await row(page, markup).waitFor();
  assert.deepEqual([await page.locator("tbody tr").count(), await page.getByRole("searchbox").inputValue()], [1, "fountain"]);
  await row(page, markup).getByRole("link").click();

  await command(button(page, "Cancel items"), { "Blue-black ink ": "1" }, "cancel-items");
  await page.getByText("1 cancelled or returned").waitFor();
  await command(button(page, "Ship"), { "Fountain pen ": "0", Carrier: "DHL", "Tracking code": "0034" }, "ship");
  await page.getByText("DHL · 0034").waitFor();
  assert.deepEqual((await orderOf("a:1")).toSend, [{ sku: "PEN-1", quantity: 2 }]);
  await command(button(page, "Ship"));
  await command(button(page, "Mark as delivered"));
  // Its button is gone, and has handed the focus on.
  await page.locator("main:focus").waitFor();

  await button(page, "Refund").click();
  await fill(dialog, { "What to refund": "amount", "Amount (USD)": "2,500,0" });
  await button(dialog, "Refund").click();
  await dialog.getByText("Type an amount").waitFor();
  await fill(dialog, { "Amount (USD)": "1.000,00" });
  await button(dialog, "Refund").click();
  await dialog.getByRole("alert").getByText("cannot be refunded").waitFor();
  await look(page, "refund");
  await fill(dialog, { "Amount (USD)": "2,50" });
  await submit(dialog);
  const order = await once("a:1", (one) => one.refunds.length === 2);
  assert.deepEqual([order.status, order.refunded?.minor], ["delivered", 950 + 250]);

  for (const text of ["A slip", markup]) {
    await fill(page, { "New note": text });
    await button(page, "Add note").click();
    await page.getByRole("listitem").getByText(text).waitFor();
  }
  await command(button(page, "Remove note 1"));
  assert.deepEqual((await api<OrderNotes.State>(node, "mia", "GET", "/api/orders/a:1/notes")).notes.map((one) => one.text), [markup]);
});

test("returns are received, exchanged and declined", async () => {
  await button(page, "Return").click();
  await button(dialog, "Add item in exchange").click();
  await fill(dialog, { "Fountain pen ": "1", "SKU in exchange": "PEN-1", Reason: markup });
  await look(page, "note-return");
  await submit(dialog);
  for (const quantity of [1, 2]) await api(node, "ann", "POST", "/api/orders/a:1/return-requests", { lines: [{ sku: "MUG-1", quantity }], reason: "chipped" });
  await page.getByText("2 × Enamel mug", { exact: true }).waitFor();
  await look(page, "order");

  await goTo(page, "Returns");
  await page.getByRole("heading", { name: "Returns", level: 1 }).waitFor();
  await look(page, "returns");
  await command(button(page, "Receive 1 × Fountain pen"), {}, "receive-return");
  await command(button(page, "Send exchange 1 × Fountain pen"), { Carrier: "DHL" });
  await command(button(page, "Decline 1 × Enamel mug"), { Reason: "used" });
  await command(button(page, "Receive 2 × Enamel mug"));
  await page.getByText("No return is waiting.").waitFor();
  const order = await once("a:1", (one) => one.refunds.length === 3);
  assert.deepEqual(order.returns.map((one) => one.status).sort(), ["declined", "exchanged", "received"]);
  // The refund of 2.50 has already reduced the price of these two mugs by 0.60.
  assert.equal(order.refunded?.minor, 1200 + 2500 - 60);
  await eventually("two mugs are on the shelf again", async () => (await api(node, "mia", "GET", "/api/inventory/MUG-1"))["available"] === 498);
});

test("many orders are shipped at once, with a result for each", async () => {
  await goTo(page, "Orders");
  await row(page, "eve").waitFor();
  await page.getByLabel("Select all on this page").check();
  await row(page, markup).getByRole("checkbox").uncheck();
  await look(page, "orders");
  await button(page, "Mark as shipped").click();
  await button(dialog, "Mark as shipped").click();
  await dialog.getByText("3 done, 1 rejected.").waitFor();
  await dialog.getByText("An order that is cancelled can't become shipped.").waitFor();
  await look(page, "many");
  await button(dialog, "Done").click();
  await page.getByText("1 selected").waitFor();
  for (const id of ["b", "c", "d"]) assert.equal((await orderOf(id)).status, "shipped");
});

test("a refund that is asked for is declined; invoices open, and the report adds up", async () => {
  await api(node, "cem", "POST", "/api/orders/c/refund", {});
  await row(page, "Refund requested").getByRole("link").click();
  await command(button(page, "Decline refund"), { Reason: "It works." });
  assert.equal((await orderOf("c")).request, "none");

  await button(page, "Invoice").click();
  await look(page, "papers");
  const [sheet] = await Promise.all([page.context().waitForEvent("page"), dialog.getByRole("link").click()]);
  await sheet.getByText("cem Arndt").waitFor();
  await sheet.close();
  await page.keyboard.press("Escape");
  await goTo(page, "Invoices");
  await row(page, "C-000001").waitFor();
  await look(page, "invoices");

  await goTo(page, "Reports");
  const { totals } = await api<{ totals: { netMinor: number }[] }>(node, "mia", "GET", "/api/reports/sales");
  await row(page, "Total").getByText(dollars(totals[0]!.netMinor)).waitFor();
  await row(page, "All countries").waitFor();
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Invoices as CSV").click()]);
  assert.match(readFileSync(await file.path(), "utf8"), /^C-000001,credit_note,/m);
  await look(page, "reports");
  await page.getByRole("navigation", { name: "Grouped by" }).getByRole("link", { name: "Product" }).click();
  await page.locator("tbody tr:first-child", { hasText: "DESK-160" }).waitFor();
});

test("a day of many orders is summed up without being drawn, and its list has pages", async () => {
  const more = 500, atOnce = 25;
  await page.goto("/healthz");
  for (let first = 0; first < more; first += atOnce) await Promise.all(Array.from({ length: atOnce }, (_, at) => place(`n${first + at}`, `n${first + at}`, { "NOTE-A5": 1 })));
  await page.goto("/desk");
  await page.getByText("have no hourly chart").waitFor();
  await figure("Orders", String(more + 4)).waitFor();

  await goTo(page, "Orders");
  const newest = await page.locator("tbody a").first().innerText();
  await page.getByRole("link", { name: "Next page" }).click();
  await row(page, newest).waitFor({ state: "detached" });
  await page.getByRole("link", { name: "First page" }).click();
  await row(page, newest).waitFor();
});
