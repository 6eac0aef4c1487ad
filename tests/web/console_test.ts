import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { goTo, press, startYard, tell } from "./console_domain";
import { api, eventually, judge, startShop, visit, visitAs } from "./harness/browser";

const [node, guarded] = await Promise.all([startYard(), startShop("jwt", { BV_NODE_SAMPLE_DATA: "false" })]);

/** Chromium without a screen hides no tab. */
const hide = (page: Page, hidden: boolean) => page.evaluate((value) => {
  Object.defineProperty(document, "hidden", { value, configurable: true });
  document.dispatchEvent(new Event("visibilitychange"));
}, hidden);

const knock = async (gate: string, times: number): Promise<void> => {
  const body = Array.from({ length: times }, (_, at) => JSON.stringify({ entity: `gate/${gate}`, command: "knock", body: { errand: `k${at}` } })).join("\n");
  const answer = await fetch(`${node.url}/api/commands`, { method: "POST", headers: { "content-type": "application/x-ndjson", "x-user-id": "dev" }, body });
  assert.equal((await answer.text()).match(/"version":/g)?.length, times);
};

test("Overview has the node's rates, and asks for nothing while it is hidden", async () => {
  const page = await visit(node, "/console"), looking = await visit(node, "/console");
  const rate = page.getByRole("listitem").filter({ hasText: "Commands per second" }).locator("strong");
  await rate.waitFor();
  await knock("busy", 100);
  await rate.filter({ hasText: /[1-9]/ }).waitFor();
  await page.getByText(/^≤ \d/).waitFor();
  await page.locator("figure").first().locator("tbody td", { hasText: /[1-9]/ }).first().waitFor({ state: "attached" });
  await judge(page, "console-now");

  await hide(page, true);
  // The other tab is the clock: between its polls this one would have asked.
  const poll = () => looking.waitForResponse("**/metrics");
  await poll();
  const asked: string[] = [];
  page.on("request", (one) => one.url().includes("/assets/") || asked.push(one.url()));
  await poll();
  await poll();
  assert.deepEqual(asked, []);
  await Promise.all([page.waitForResponse("**/metrics"), hide(page, false)]);
  await Promise.all([page, looking].map((one) => one.context().close()));
});

test("/ finds an id in whichever type has it, and the sagas about it", async () => {
  await tell(node, "north", "open");
  await tell(node, "north", "send", "north");
  await eventually("it has passed", async () => (await api<{ passed: number }>(node, "dev", "GET", "/api/actors/gate/north")).passed === 1);
  const page = await visit(node, "/console/simulator", { viewport: { width: 320, height: 600 } });
  await page.getByRole("heading", { name: "Simulator" }).waitFor();
  await page.keyboard.press("/");
  await page.getByRole("textbox", { name: "Id" }).waitFor();
  await page.keyboard.type("north");
  await judge(page, "console-find");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "gate/north" }).waitFor();
  assert.deepEqual(await page.getByRole("main").getByRole("link").allTextContents(), ["gate/north", "saga/errand-north"]);
  await judge(page, "console-found");
  await page.getByRole("link", { name: "gate/north" }).click();
  await page.getByRole("heading", { name: "History" }).waitFor();
  await page.context().close();
});

test("live events are filtered by the address, have no gap after a pause, and say when they are a sample", async () => {
  const page = await visit(node, "/console/events?type=gate&text=SOUTH");
  const events = page.getByRole("list", { name: "Events, newest first" }).getByRole("listitem");
  await page.getByText("Nothing has happened yet.").waitFor();
  await tell(node, "other", "knock", "unwanted");
  await tell(node, "south", "knock", "one");
  await events.getByText("errand one").waitFor();

  const closed = () => page.waitForEvent("requestfailed", (one) => one.url().includes("/stream"));
  await Promise.all([closed(), press(page, "Pause")]);
  await tell(node, "south", "knock", "two");
  await press(page, "Continue");
  await events.getByText("errand two").waitFor();
  await Promise.all([closed(), hide(page, true)]);
  await tell(node, "south", "knock", "three");
  await hide(page, false);
  await events.getByText("errand three").waitFor();
  assert.deepEqual(await events.locator("summary").allTextContents(), ["knocked errand three", "knocked errand two", "knocked errand one"]);
  await judge(page, "console-events");

  await press(page, "Pause");
  await knock("south", 500);
  await knock("south", 500);
  await press(page, "Continue");
  await page.getByText("1,003 events so far").waitFor();
  await page.getByText(/This is a sample: \d+ were left out/).waitFor();
  assert.equal(await events.count(), 200);

  await page.getByLabel("Entity").fill("nonsense/1");
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText("nonsense").waitFor();
  assert.equal(new URL(page.url()).searchParams.get("entity"), "nonsense/1");
  await page.context().close();
});

test("a read model that has stopped comes first, and can be retried and made to skip each failing event", async () => {
  await tell(node, "closed", "send", "waits");
  const page = await visit(node, "/console"), verdict = page.getByRole("region", { name: "Health summary" });
  await verdict.getByText("1 saga is parked.").waitFor();
  await tell(node, "closed", "jam");
  await verdict.getByRole("status").getByText("The read model gate_list has stopped.").waitFor();
  await judge(page, "console-now-troubled");
  await verdict.getByRole("link").first().click();
  await page.getByRole("row").nth(1).filter({ hasText: "gate_list" }).getByText("stopped").waitFor();
  const stopped = page.getByRole("region", { name: "Stopped read model gate_list" });
  await stopped.getByText("it is jammed").waitFor();
  await judge(page, "console-read-models");

  await tell(node, "second", "jam");
  await press(page, "Retry");
  await page.getByText("Retrying gate_list.").waitFor();
  for (const gate of ["closed", "second"]) {
    await stopped.getByText(new RegExp(`^default/gate/${gate}, version \\d+$`)).waitFor();
    await press(page, "Skip event");
    await page.getByRole("dialog").getByText(`gate/${gate}`).waitFor();
    if (gate === "second") await judge(page, "console-skip-event");
    await press(page, "Skip");
  }
  await page.getByRole("row").filter({ hasText: "gate_list" }).getByText("up to date").waitFor();
  await stopped.waitFor({ state: "detached" });
  await page.context().close();
});

test("with logins a customer is refused everywhere, and an admin sees that and why", async () => {
  const customer = await visitAs(guarded, "carla@example.org", [], "/console");
  for (const [place, scope] of [["Overview", "metrics:read"], ["Cluster", "cluster:read"], ["Sagas", "saga:read"], ["Dead letters", "saga:read"], ["Access", "audit:read"]] as const) {
    await goTo(customer, place);
    await customer.getByRole("heading", { level: 1, name: place }).waitFor();
    await customer.getByRole("alert").getByText(scope).waitFor();
  }
  await judge(customer, "console-refused");
  assert.equal(await customer.evaluate(() => fetch("/api/actors/cart/bob").then((answer) => answer.status)), 403);

  const admin = await visitAs(guarded, "adele@example.org", ["admin"], "/console");
  await admin.getByText("Free disk", { exact: true }).waitFor();
  await goTo(admin, "Cluster");
  await admin.getByText("Service would stop until it restarts").waitFor();
  await goTo(admin, "Access");
  await admin.getByLabel("Outcome").selectOption("refusals");
  const refusal = admin.getByRole("row").filter({ hasText: "cart/bob" });
  await eventually("the refusal is in the trail", async () => (await refusal.count()) > 0 || press(admin, "Show newest"));
  assert.equal(await admin.getByRole("cell", { name: "ok", exact: true }).count(), 0);
  await refusal.getByRole("link", { name: "Why?" }).click();
  await admin.getByText("Denied: not_yours.").waitFor();
  await judge(admin, "console-access");
  await admin.getByLabel("With other roles").fill("staff");
  await press(admin, "Ask");
  await admin.getByText("Allowed.").waitFor();
});
