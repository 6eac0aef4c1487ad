// The figures of docs/reference/benchmarks.md#other-measurements, which has the command. It asserts only that the pages show what they should.
// BV_ENTITIES and BV_SAGA_EVENTS set the sizes for the console.
import assert from "node:assert/strict";
import { test } from "node:test";
import lighthouse from "lighthouse";
import type { Page } from "playwright-core";
import { serve, startBrowser } from "../../../../tests/protocols/access/clients/node.mjs";
import { startYard, tell } from "../../../../tests/web/console_domain";
import { api, eventually, type RunningNode, startShop, visit } from "../../../../tests/web/harness/browser";
import { stock } from "./showroom";
import { named, paidOrder, status } from "./shop_steps";

const entities = Number(process.env["BV_ENTITIES"] ?? 10_000_000), sagaEvents = Number(process.env["BV_SAGA_EVENTS"] ?? 20_000);
const linesARequest = 1000, senders = 3, orders = 21;
/** Lighthouse's mid-range phone on slow 4G. */
const phone = { latency: 150, downloadThroughput: (1600 * 1024) / 8, uploadThroughput: (750 * 1024) / 8, offline: false }, cpuSlowdown = 4;

const median = (all: number[]): number => [...all].sort((one, other) => one - other)[all.length >> 1]!;

async function repeated<Result>(times: number, measure: () => Promise<Result>): Promise<Result[]> {
  const all = [];
  while (all.length < times) all.push(await measure());
  return all;
}

/** Milliseconds from the link until a frame has all these elements, for one who has never been here. */
async function timeUntil(node: RunningNode, path: string, selectors: string[], prepare?: (page: Page) => Promise<unknown>): Promise<number> {
  const page = await visit(node, "/healthz");
  await prepare?.(page);
  await page.addInitScript((wanted) => {
    const look = (): unknown => {
      if (document.querySelector(".loading") || !wanted.every((one) => document.querySelector(one))) return requestAnimationFrame(look);
      return setTimeout(() => Object.assign(window, { shownAt: performance.now() }));
    };
    look();
  }, selectors);
  await page.goto(path, { waitUntil: "commit" });
  const shownAt = await (await page.waitForFunction(() => (window as { shownAt?: number }).shownAt)).jsonValue();
  assert.deepEqual(await page.locator('.bad[role="alert"]').allTextContents(), [], path);
  await page.context().close();
  return Math.round(shownAt!);
}

async function asPhone(page: Page): Promise<void> {
  const tools = await page.context().newCDPSession(page);
  await page.setViewportSize({ width: 412, height: 823 });
  await tools.send("Network.enable");
  await tools.send("Network.emulateNetworkConditions", phone);
  await tools.send("Emulation.setCPUThrottlingRate", { rate: cpuSlowdown });
}

test("the storefront", async (t) => {
  const node = await startShop("dev");
  await stock(node, "--shipping");

  const place = await serve(), { port } = place.address() as { port: number };
  await new Promise((closed) => place.close(closed));
  await startBrowser(`--remote-debugging-port=${port}`);
  for (const path of ["/shop", "/shop/products/TEE-BLUE-M", "/desk", "/wallet", "/console"]) {
    const runs = await repeated(3, async () => (await lighthouse(node.url + path, { port, logLevel: "error" }))!.lhr);
    const scores = ["performance", "accessibility", "best-practices", "seo"].map((name) => Math.round(100 * median(runs.map((run) => run.categories[name]!.score!))));
    const failed = Object.values(runs[0]!.audits).filter((one) => one.scoreDisplayMode === "binary" && one.score === 0).map((one) => one.id);
    const largest = Math.round(median(runs.map((run) => run.audits["largest-contentful-paint"]!.numericValue!)));
    t.diagnostic(`Lighthouse of ${path}: ${scores.join(", ")}; largest paint at ${largest} ms; failed: ${failed.join(" ") || "none"}`);
  }
  t.diagnostic(`from the link to products, as a phone: ${await repeated(5, () => timeUntil(node, "/shop", [".tile"], asPhone))} ms`);

  const page = await visit(node, "/shop", named(node, "ola"));
  const delays = await repeated(orders, async () => {
    const id = await paidOrder(node, "ola", { "MUG-1": 1 });
    await Promise.all([page.waitForResponse((one) => one.url().includes("/events/stream") && one.url().includes(id)), page.goto(`/shop/orders/${id}`)]);
    await status(page, "Paid");
    const seen = await page.getByRole("status", { name: "Status" }).evaluateHandle((badge) => ({
      at: new Promise<number>((painted) => new MutationObserver(() => requestAnimationFrame(() => painted(Date.now()))).observe(badge, { subtree: true, characterData: true })),
    }));
    const sent = Date.now();
    await api(node, "mia", "POST", `/api/orders/${id}/parcels`, { carrier: "Post", trackingCode: "1" });
    const shownAt = await seen.evaluate((it) => it.at);
    await status(page, "Shipped");
    return shownAt - sent;
  });
  t.diagnostic(`from a command's sending to the order's status on the screen: median ${median(delays)} ms, at most ${Math.max(...delays)}`);
  await page.context().close();
});

async function makeCarts(node: RunningNode): Promise<void> {
  let next = 0;
  await Promise.all(Array.from({ length: senders }, async () => {
    while (next < entities) {
      const lines = Array.from({ length: Math.min(linesARequest, entities - next) }, () => `{"entity":"cart/c${next++}","command":"addItem","body":{"sku":"MUG-1"}}\n`);
      const answer = await fetch(`${node.url}/api/commands`, { method: "POST", headers: { "content-type": "application/x-ndjson", "x-user-id": "dev" }, body: lines.join("") });
      const told = await answer.text();
      assert.equal(told.split('"status":200').length - 1, lines.length, told.slice(0, 300));
    }
  }));
}

/** An errand at a closed gate is parked again whenever it is redriven. */
async function makeLongSaga(node: RunningNode): Promise<void> {
  await tell(node, "west", "send", "long");
  await eventually("it is parked", async () => JSON.stringify(await api(node, "dev", "GET", "/api/sagas?status=parked")).includes("errand-long"));
  for (let version = 0; version < sagaEvents; ) {
    const answer = await fetch(`${node.url}/api/actors/saga/errand-long/redrive`, { method: "POST", headers: { "content-type": "application/json", "x-user-id": "dev" }, body: "{}" });
    const told = (await answer.json()) as { version?: number; code?: string };
    assert.ok(answer.ok || told.code === "saga_not_parked", JSON.stringify(told));
    version = told.version ?? version;
  }
}

test("the console", async (t) => {
  const node = await startYard();
  await makeLongSaga(node);
  await makeCarts(node);
  await node.restart("SIGTERM"); // so that nothing is in its memory
  const saga = "/console/entities/saga/errand-long";
  const { items } = await api<{ items: { event: { traceId: string; occurredAt: string } }[] }>(node, "dev", "GET", `/api/actors/saga/errand-long/events/newest?before=${sagaEvents >> 1}`);
  const { traceId, occurredAt } = items.find((one) => one.event.traceId)!.event;
  const pages: Record<string, string> = {
    "/console": ".card", "/console/cluster": ".card", "/console/entities": ".card", "/console/entities/cart": "tbody tr", "/console/entities/cart?prefix=c77": "tbody tr",
    "/console/entities/cart/c77": ".event-lines li", [saga]: ".event-lines li", [`${saga}?version=${sagaEvents >> 1}`]: ".event-lines li",
    [`${saga}?version=${sagaEvents - 300}`]: ".event-lines li", [`/console/traces/${traceId}?near=${occurredAt}`]: ".card", "/console/sagas": "tbody tr",
    "/console/sagas/errand-long": ".steps li", "/console/dead-letters": ".card", "/console/events": "h1", "/console/read-models": "tbody tr", "/console/access": "h1",
  };
  t.diagnostic(`${entities} carts and a saga of ${sagaEvents} events; ms from the link, each time in a new browser profile`);
  for (const [path, part] of Object.entries(pages)) t.diagnostic(`${(await repeated(3, () => timeUntil(node, path, ["h1", `main ${part}`]))).join(", ")}  ${path}`);
});
