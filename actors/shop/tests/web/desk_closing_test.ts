// The merchant enables the end-of-day job, and reads its results.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { BvClosing } from "../../../../protocols/web/shared/client";
import { button, command, look, row } from "../../../../tests/web/harness/desk_steps";
import { api, startShop, visit } from "../../../../tests/web/harness/browser";

const node = await startShop("dev");
// It is about noon in this zone, so no day ends during the test.
const hoursBehindUtc = new Date().getUTCHours() - 12;
const timeZone = `Etc/GMT${hoursBehindUtc < 0 ? "" : "+"}${hoursBehindUtc}`;
await api(node, "mia", "PUT", "/api/shops/main", { seller: { name: "Mugs", address: "1 Main Street", country: "DE", timeZone } });
const page = await visit(node, "/desk/reports");

test("past days are closed and listed without a reload", async () => {
  await page.getByText("Closing is off.").waitFor();
  await command(button(page, "Close days automatically"), { "E-mail address": "books@shop.example", "Past days": "2" }, "closing-settings");
  await row(page, "Books agree").nth(1).waitFor();
  await page.getByText("is closed next, after midnight").waitFor();
  assert.equal((await api<{ email: string }>(node, "mia", "GET", "/api/bv/day-end/settings/main")).email, "books@shop.example");
  await look(page, "closed-days");
});

// A node's books do not differ on request, so the response is replaced.
test("a difference is shown with its amounts and its order", async () => {
  const { items: [day] } = await api<BvClosing.BvClosedDays>(node, "mia", "GET", "/api/bv/day-end/days");
  const summary = { sales: [], comparisons: [{ book: "payments", flow: "sales", currency: "USD", expectedMinor: 2500, foundMinor: 5000 }], unmatchedOrders: ["stuck"] };
  const other = await visit(node, "/desk", { serviceWorkers: "block" });
  await other.route((url) => url.pathname === "/api/bv/day-end/days", (route) => route.fulfill({ json: { items: [{ ...day, summary, agrees: false }], lag: 0 } }));
  await other.goto("/desk/reports");
  await row(other, "Books differ").getByText("Sales in the payments: $50.00 instead of $25.00").waitFor();
  assert.equal(await other.getByRole("link", { name: "Order stuck" }).getAttribute("href"), "/desk/orders/stuck");
  await look(other, "closed-days-differ");
});

test("closing is stopped, and the closed days stay", async () => {
  await command(button(page, "Stop closing"));
  await page.getByText("Closing is off.").waitFor();
  assert.equal(await row(page, "Books agree").count(), 2);
});
