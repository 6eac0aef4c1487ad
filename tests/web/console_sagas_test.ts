import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { goTo, press, startYard, tell } from "./console_domain";
import { api, eventually, judge, visit } from "./harness/browser";

const node = await startYard();

const saga = (id: string) => api<{ status: string; signals: { name: string; payload: string }[] }>(node, "dev", "GET", `/api/sagas/${id}`);
const ids = async (status: string) => (await api<{ items: { id: string }[] }>(node, "dev", "GET", `/api/sagas?status=${status}&limit=100`)).items.map((one) => one.id);
const comesTo = (id: string, status: string) => eventually(`${id} is ${status}`, async () => (await ids(status)).includes(id));
const row = (page: Page, id: string) => page.getByRole("row").filter({ has: page.getByRole("link", { name: id, exact: true }) });

test("a saga that fails and tries again is retrying, and can be signalled", async () => {
  await tell(node, "east", "post", "before");
  await eventually("it has failed", async () => JSON.stringify(await api(node, "dev", "GET", "/api/events?type=attempt_failed")).includes("mail-before"));
  await tell(node, "east", "send", "stuck");
  const page = await visit(node, "/console/sagas");
  await row(page, "mail-before").getByText(/\d+×, next/).waitFor();
  await tell(node, "east", "post", "after");
  await row(page, "mail-after").getByText("retrying").waitFor();
  await row(page, "errand-stuck").getByText("a <b>closed</b> gate").waitFor();
  await judge(page, "console-sagas");

  await page.getByLabel("State").selectOption("running");
  await page.getByText("No saga matches.").waitFor();
  await page.getByLabel("State").selectOption("retrying");
  await page.reload();
  await page.getByRole("listitem").filter({ hasText: /^2×/ }).waitFor();
  assert.equal(await row(page, "errand-stuck").count(), 0);

  await press(page, "Signal all that match");
  await page.getByLabel("Name").fill("hurry");
  await page.getByLabel("Payload").fill("it's late");
  await page.getByText("From a terminal, for the first").click();
  await page.getByText(String.raw`bv ask saga/mail-after receive '{"name":"hurry","payload":"it'\''s late"}' --user dev`).waitFor();
  await judge(page, "console-act");
  await press(page, "Signal 2 sagas");
  await page.getByText("2 of 2 accepted.").waitFor();
  for (const id of ["mail-before", "mail-after"]) assert.deepEqual((await saga(id)).signals.map(({ name, payload }) => [name, payload]), [["hurry", "it's late"]]);

  const asked: string[] = [];
  page.on("request", (one) => asked.push(new URL(one.url()).pathname));
  await page.getByRole("dialog").getByRole("link", { name: "mail-before" }).click();
  await page.getByRole("listitem").filter({ hasText: "get paper" }).getByText(/failed attempt/).waitFor();
  await page.getByRole("listitem").filter({ hasText: "attempt failed" }).first().getByRole("link", { name: "inventory/PAPER" }).waitFor();
  await judge(page, "console-saga");
  assert.deepEqual(asked.filter((path) => path.endsWith("/events")), [], "its page costs the same however long its history is");
});

test("a saga that hangs is cancelled from its page", async () => {
  const page = await visit(node, "/console/sagas?definition=checkout");
  await page.getByText("No saga matches.").waitFor();
  await api(node, "ada", "POST", "/api/cart/items", { sku: "MUG-1" });
  await api(node, "ada", "POST", "/api/orders", { orderId: "first:1" });
  await page.getByRole("link", { name: "checkout-first:1" }).click();
  await press(page, "Cancel");
  await press(page, "Cancel 1 saga");
  await page.getByText("1 of 1 accepted.").waitFor();
  await page.keyboard.press("Escape");
  await page.getByText("it was cancelled").waitFor();
  await comesTo("checkout-first:1", "cancelled");
});

test("dead letters are grouped by their reason; one is redriven, then all that match, with a result for each", async () => {
  // More than the list shows at first.
  const errands = Array.from({ length: 30 }, (_, at) => `e${at + 1}`);
  for (const one of errands) await tell(node, "west", "send", one);
  await eventually("all are parked", async () => (await ids("parked")).length === errands.length + 1);

  const page = await visit(node, "/console");
  await page.getByText("31 sagas are parked.").waitFor();
  await page.getByRole("link", { name: "Remove the cause, then redrive." }).click();
  await page.getByText("gate_closed: errand … stands at a <b>closed</b> gate").waitFor();
  await page.getByText("31 sagas", { exact: true }).waitFor();
  await judge(page, "console-dead-letters");
  await tell(node, "east", "open");
  await press(page, "Redrive the oldest");
  await press(page, "Redrive 1 saga");
  await comesTo("errand-stuck", "completed");
  await press(page, "Close");
  await page.getByText("30 sagas", { exact: true }).waitFor();

  await page.getByRole("link", { name: "errand-e1", exact: true }).click();
  await press(page, "Discard");
  await page.getByLabel("Reason").fill("went round");
  await press(page, "Discard 1 saga");
  await comesTo("errand-e1", "discarded");
  await press(page, "Close");

  await tell(node, "west", "open");
  await goTo(page, "Dead letters");
  await page.getByRole("link", { name: "24 more" }).click();
  await page.getByText("Only the newest 25 were searched.").waitFor();
  await press(page, "Redrive all that match");
  const confirm = page.getByRole("button", { name: "Redrive 29 sagas" });
  await confirm.waitFor();
  await api(node, "dev", "POST", "/api/sagas/errand-e7/discard", { reason: "somebody else was quicker" });
  await confirm.click();
  await page.getByText("28 of 29 accepted.").waitFor();
  assert.match(await page.getByRole("dialog").getByRole("listitem").first().innerText(), /errand-e7\s+saga_not_parked/);
  await judge(page, "console-results");
  await eventually("they have passed", async () => (await api<{ passed: number }>(node, "dev", "GET", "/api/actors/gate/west")).passed === 28);
  assert.deepEqual(await ids("parked"), []);
});

test("a workflow's page shows its timeline and what it waits for, sends the signal, and saves the run as a scenario", async () => {
  await api(node, "dev", "POST", "/api/bv/sagas/parcel-p1/start", { definition: "parcel", input: JSON.stringify({ errand: "<img src=x>", gate: "south" }) });
  // This currency cannot be converted to a string.
  await api(node, "dev", "POST", "/api/sagas/parcel-p1/signals/odd", { payload: '{"minor": 7, "currency": {"toString": 0}}' });
  const page = await visit(node, "/console/sagas/parcel-p1"), section = (name: string) => page.locator("section").filter({ has: page.getByRole("heading", { name }) });
  await section("Waiting for").getByText("The signal delivered").waitFor();
  await section("Timeline").getByText("minor 7 · currency {…}").waitFor();
  const failed = section("Timeline").getByRole("listitem").filter({ hasText: "try the gate" });
  await failed.getByText("errand <img src=x> stands at a <b>closed</b> gate").waitFor();
  await failed.getByText(/yard\.lua:\d+/).waitFor();
  await failed.getByText("Request").click();
  await failed.getByRole("definition").getByText("<img src=x>").waitFor();
  assert.deepEqual(await section("Entities and sagas").getByRole("link").evaluateAll((links) => links.map((link) => link.getAttribute("href"))),
    ["/console/entities/gate/south", "/console/sagas/stamp-parcel-p1"]);
  await judge(page, "console-workflow");

  await press(page, "Send delivered");
  await page.getByLabel("Payload").fill("left at the door");
  await press(page, "Signal 1 saga");
  await page.getByText("1 of 1 accepted.").waitFor();
  await page.keyboard.press("Escape");
  await section("Timeline").getByText("note left at the door").waitFor();
  assert.equal(await section("Waiting for").count(), 0);

  await press(page, "Download as scenario");
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Save the file")]);
  assert.equal(download.suggestedFilename(), "parcel-p1.toml");
  assert.equal(readFileSync(await download.path(), "utf8"), (await api<{ scenario: string }>(node, "dev", "GET", "/api/bv/sagas/parcel-p1/scenario")).scenario);
});

test("a run shows its status, attributes and children, and is repaired from its page", async () => {
  await api(node, "dev", "POST", "/api/bv/runs?definition=tour&id=1", {});
  await comesTo("tour-1", "parked");
  await api(node, "dev", "POST", "/api/bv/runs/tour-1/signals/hurry", {});
  const page = await visit(node, "/console/sagas/leg-tour-1"), tree = page.locator(".run-tree");
  await tree.getByRole("link", { name: "tour-1", exact: true }).click();
  await page.getByText("on the road").first().waitFor();
  await page.getByRole("definition").filter({ hasText: "hurry" }).waitFor();
  await tree.getByText("1 restart").waitFor();
  await press(page, "Children of leg-tour-1");
  await tree.getByText("It has no children.").waitFor();
  await judge(page, "console-saga-tree");

  await page.getByRole("link", { name: "city=<b>Oslo</b> & co" }).click();
  await row(page, "tour-1").waitFor();
  assert.equal(await row(page, "leg-tour-1").count(), 0);
  await page.getByRole("link", { name: "tour-1", exact: true }).click();
  await press(page, "Supply a result");
  await page.getByLabel("Reason").fill("went round");
  await page.getByLabel("Call of the step").fill("1");
  await judge(page, "console-supply");
  await press(page, "Supply a result to 1 saga");
  await comesTo("tour-1", "completed");
});
