import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { press, temporaryFolder } from "./console_domain";
import { api, eventually, judge, startShop, visit } from "./harness/browser";

const node = await startShop("dev", { BV_PAYMENTS_APPROVE_PERCENT: "0" }), folder = temporaryFolder(), at = (name: string) => join(folder, name);

function sim(code: number, ...words: string[]): string {
  const done = spawnSync(process.argv[2]!, ["sim", ...words], { encoding: "utf8" });
  assert.equal(done.status, code, done.stdout + done.stderr);
  return done.stdout;
}

const open = (page: Page, name: string) => page.getByLabel("Trace file").setInputFiles(at(name));
const card = (page: Page, name: string) => page.locator("section", { has: page.getByRole("heading", { name, exact: true }) });

writeFileSync(at("wrong.toml"), `name = "wrong"
seeds = "5"
[world]
nodes = 3
replicas = 3
shards = 4
[phases]
chaos = "12s"
[[shelf]]
sku = "MUG"
stock = 5
[[fault]]
do = "crash"
node = "n2"
at = "2s"
down = "4s"
[[fault]]
do = "slow_disk"
node = "n3"
at = "7s"
lasts = "3s"
[[client]]
name = "ada"
steps = [
  { ask = "cart/ada", command = "addItem", body = '{"sku": "MUG", "quantity": 1}' },
  { wait = "5s" },
  { ask = "cart/ada", command = "addItem", body = '{"sku": "MUG", "quantity": 1}' },
]
[[expect]]
entity = "cart/ada"
path = "lines.0.quantity"
in = [3]
`);
const verdict = sim(1, "run", at("wrong.toml"), "--no-shrink", "--trace", at("wrong.json"));

test("a failing run is stepped through, from its breach back to what led there", async () => {
  assert.ok(verdict.includes(`hash ${JSON.parse(readFileSync(at("wrong.json"), "utf8")).hash}`), "being watched changes nothing in a run");
  const page = await visit(node, "/console/simulator");
  await page.getByLabel("Trace file").waitFor();
  const sent: string[] = [];
  page.on("request", (one) => one.method() === "GET" || sent.push(one.url()));
  await open(page, "wrong.json");
  const line = (text: string) => page.locator("[aria-current=step]").getByText(text).waitFor();
  const simulated = (name: string) => card(page, "Nodes").getByRole("listitem").filter({ hasText: name }).first(), entities = card(page, "Entities");
  await line("cart/ada lines.0.quantity is 2 at the end, not 3");
  await entities.getByLabel("Entity", { exact: true }).selectOption("cart/ada");
  await entities.getByText("version 2").waitFor();
  assert.deepEqual((await entities.locator("del, ins").allTextContents()).slice(0, 2), ["was 1", "now 2"]);

  await page.getByRole("slider").press("Home");
  await entities.getByText("It does not exist yet.").waitFor();
  await press(page, "Next fault");
  await line("crash, its unfinished write");
  await simulated("n2").getByText(/leads shard/).waitFor();
  await entities.getByText("version 1").waitFor();
  await press(page, "Forward");
  await simulated("n2").getByText("down").waitFor();
  assert.doesNotMatch(await simulated("n2").innerText(), /leads/);
  await press(page, "Its next change");
  await line("cart/ada v2");
  const led = (await card(page, "Nodes").getByText(/leads shard/).allTextContents()).join().match(/\d+/g);
  assert.deepEqual(led?.sort(), ["0", "1", "2", "3"], "the others have taken over");
  await judge(page, "console-run");

  await press(page, "Next fault");
  await page.getByRole("list", { name: "Active faults" }).getByText("n3: disk slow").waitFor();
  await simulated("n2").getByText("up").waitFor();
  await press(page, "Back");
  await page.getByRole("list", { name: "Active faults" }).waitFor({ state: "detached" });
  await press(page, "Go to the violation");
  await line("not 3");
  await page.waitForURL(/line=\d+/);
  assert.deepEqual(sent, []);
});

test("a failure that was recorded at the node is opened", async () => {
  await api(node, "ada", "POST", "/api/cart/items", { sku: "MUG-1" });
  await api(node, "ada", "POST", "/api/orders", { orderId: "declined" });
  await eventually("it is undone", async () => JSON.stringify(await api(node, "dev", "GET", "/api/sagas?status=compensated")).includes("declined"));
  sim(0, "record", "--saga", "checkout-declined", "--connect", node.url, "--out", at("saga.toml"));
  sim(0, "run", at("saga.toml"), "--trace", at("saga.json"));
  const page = await visit(node, "/console/simulator?line=999999&entity=saga/checkout-declined");
  await open(page, "saga.json");
  await page.getByText("All invariants held.").waitFor();
  await card(page, "Entities").locator("dd").getByText("compensated").waitFor();
  await card(page, "Entities").locator("dd").getByText("payment_declined").first().waitFor();
});

test("a file that is no run is told what it is", async () => {
  const page = await visit(node, "/console/simulator"), whole = readFileSync(at("wrong.json"), "utf8");
  for (const [name, content, said] of [
    ["page.html", "<!doctype html>", "is not a trace"],
    ["null.json", "null", "is not a trace"],
    ["half.json", whole.slice(0, 2000), "is cut off"],
    ["later.json", '{"format":"bv-run/2"}', "was written by another version"],
    ["bands.json", JSON.stringify({ ...JSON.parse(whole), bands: [[0, 1e9]] }), 'is damaged in its field "bands"'],
    ["huge.json", "", "is 101\u00a0MB; the limit for a trace is 100\u00a0MB"],
  ] as const) {
    writeFileSync(at(name), content);
    if (!content) truncateSync(at(name), 101e6);
    await open(page, name);
    await page.getByRole("alert").getByText(`${name} ${said}`).waitFor();
  }
  await judge(page, "console-simulator");
});
