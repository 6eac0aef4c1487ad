// The console's waterfall and error budgets.
import assert from "node:assert/strict";
import { test } from "node:test";
import { goTo, press } from "./console_domain";
import { api, eventually, judge, startShop, visit } from "./harness/browser";

const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
/** The trace page first parses the API description, which takes long on a busy machine. */
const firstRender = { timeout: 60_000 };
const [traced, untraced] = await Promise.all([
  startShop("dev", { BV_TRACING_ENABLED: "true", BV_PAYMENTS_FAIL_PERCENT: "100" }),
  startShop("dev", { BV_TRACING_ENABLED: "false", BV_NODE_SAMPLE_DATA: "false" }),
]);

test("the waterfall of a checkout shows its retried payment, and each span's attributes", async () => {
  const headers = { "content-type": "application/json", "x-user-id": "ann" };
  await eventually("the mug is in the cart", async () => (await fetch(`${traced.url}/api/cart/items`, { method: "POST", headers, body: '{"sku":"MUG-1"}' })).ok);
  const order = await fetch(`${traced.url}/api/orders`, {
    method: "POST", headers: { ...headers, prefer: "wait=20", traceparent: `00-${traceId}-00f067aa0ba902b7-01` }, body: '{"orderId":"traced"}',
  });
  assert.equal(order.status, 200);

  const page = await visit(traced, `/console/traces/${traceId}`);
  const rows = page.getByRole("list", { name: "Spans" }).getByRole("listitem");
  await rows.filter({ hasText: "call payment-processor failed: " }).first().waitFor(firstRender);
  await rows.filter({ hasText: "retry authorize payment" }).first().waitFor();
  await rows.filter({ hasText: "Level 2:" }).first().locator("summary").click();
  await page.getByText("bv.entity.type", { exact: true }).waitFor();
  await judge(page, "console-waterfall");
  await rows.getByRole("link", { name: "cart/ann" }).click();
  await page.getByRole("heading", { name: "History" }).waitFor();
  await page.context().close();
});

test("the page says why a trace has no spans", async () => {
  const [off, unknown] = await Promise.all([visit(untraced, `/console/traces/${traceId}`), visit(traced, `/console/traces/${"1".repeat(32)}`)]);
  await off.getByText(/Tracing is off.*BV_TRACING_ENABLED=true/).waitFor(firstRender);
  await judge(off, "console-waterfall-off");
  await unknown.getByText("It may not have been sampled").waitFor(firstRender);
  await Promise.all([off, unknown].map((page) => page.context().close()));
});

test("error budgets follow the node's counters, and accept other objectives", async () => {
  const page = await visit(untraced, "/console");
  await goTo(page, "Error budgets");
  const card = (name: string) => page.getByRole("listitem").filter({ has: page.getByRole("heading", { name, exact: true }) });
  const choose = (text: string) => page.getByLabel("Your own sli-targets.yaml").setInputFiles({ name: "own.yaml", mimeType: "text/yaml", buffer: Buffer.from(text) });
  await api(untraced, "ann", "DELETE", "/api/cart");
  await card("command-availability").getByText("within budget").waitFor();
  assert.equal(await page.getByText("does not report").count(), 0);
  await judge(page, "console-budgets");

  await choose("objectives:\n  - name: broken\n");
  await page.getByRole("alert").getByText("own.yaml: line 2: target").waitFor();
  await choose('objectives:\n  - name: accepted\n    target: 0.9999\n    total: bv_commands_total\n    bad: bv_commands_total{outcome="rejected"}\n');
  await card("accepted").waitFor();
  const rejected = await fetch(`${untraced.url}/api/orders`, { method: "POST", headers: { "content-type": "application/json", "x-user-id": "ann" }, body: "{}" });
  assert.equal(rejected.status, 409);
  await card("accepted").getByText("exhausted").waitFor();
  await judge(page, "console-budgets-exhausted");
  await page.reload();
  await card("accepted").getByText("exhausted").waitFor();
  await press(page, "Use the built-in objectives");
  await card("api-latency").waitFor();
  await page.context().close();
});
