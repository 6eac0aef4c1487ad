// The console's entity pages, with domains of which neither the program nor the pages know: the cinema of docs/develop/lua.md, and a
// contract with what Lua has no words for.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { press, temporaryFolder } from "./console_domain";
import { api, judge, startShop, visit, visitAs } from "./harness/browser";

const program = process.argv[2]!;
const folder = temporaryFolder();
const manual = readFileSync(join(process.env["BV_ROOT"]!, "docs/develop/lua.md"), "utf8");
writeFileSync(join(folder, "cinema.lua"), [...manual.matchAll(/^```lua file=cinema\.lua\n(.*?)^```$/gms)].map(([, block]) => block).join(""));
writeFileSync(join(folder, "parcel.capnp"), `@0xd3c1a5e07b6f4a21;
using Bv = import "/protocols/schema/bv.capnp";
$Bv.aggregate(name = "parcel", domain = "freight");
struct Locker { number @0 :UInt16 $Bv.min(1) $Bv.max(40); }
struct Place { union { locker @0 :Locker; door @1 :Door; } }
struct Door { street @0 :Text $Bv.minLength(1); }
enum Speed { usual @0; express @1; }
struct Stop { place @0 :Place; notBefore @1 :Int64 $Bv.instant; }
struct Route { stops @0 :List(Stop) $Bv.minLength(1); speed @1 :Speed; fragile @2 :Bool; serial @3 :UInt64 $Bv.example("7"); }
struct State $Bv.doc("A parcel.") { serial @0 :UInt64; }
struct Command { union { route @0 :Route; lose @1 :Door; } }
struct Event { union { routed @0 :Route; lost @1 :Door; } }
`);

// Nobody decides for parcels: their form is judged by the contract, before any handler is asked.
const node = await startShop("dev", { BV_LUA_FILES: join(folder, "cinema.lua"), BV_REMOTE_AGGREGATES: `${join(folder, "parcel.capnp")} unix:${join(folder, "nobody.sock")}` });

const card = (page: Page, title: string) => page.locator("section", { has: page.getByRole("heading", { name: title, exact: true }) });
const type = (page: Page, label: string, text: string) => page.getByLabel(label, { exact: true }).fill(text);
const marks = async (within: ReturnType<typeof card>) => (await within.locator("del, ins").allTextContents()).map((one) => one.trim());

test("a domain from outside has docs, forms, history and a past", async () => {
  const page = await visit(node, "/console/entities");
  await card(page, "cinema").getByText("its seats are free, held for a while, or sold").waitFor();
  await judge(page, "entities-types");
  await page.getByRole("link", { name: "screening" }).click();
  await page.getByText("No entities yet.").waitFor();
  await card(page, "Commands").getByText("hold", { exact: true }).click();
  await page.getByText("integer, 1 to 900").waitFor();
  await judge(page, "entities-type-empty");

  await type(page, "ID or ID prefix", "late#1");
  await page.keyboard.press("Enter");
  await page.getByText("It does not exist yet.").waitFor();
  assert.deepEqual(await page.getByLabel("Name").locator("option").allTextContents(), ["book", "hold", "release", "schedule"]);
  await page.getByLabel("Name").selectOption("schedule");
  await type(page, "film", "<b>Metropolis</b>");
  await type(page, "seats 1", "A1");
  await press(page, "Add to seats");
  await type(page, "seats 2", "A2");
  await type(page, "minor", "twelve");
  await type(page, "currency", "USD");
  await type(page, "account", "odeon");
  await press(page, "Send");
  await page.locator("[aria-invalid]:focus").waitFor();
  assert.equal(await page.getByLabel("minor").getAttribute("aria-invalid"), "true");
  await judge(page, "entities-wrong-field");

  await type(page, "minor", "1200");
  await page.keyboard.press("Enter");
  await page.getByText("It would be accepted, and make version 1.").waitFor();
  assert.ok((await marks(card(page, "Command"))).includes("now $12.00"));
  assert.deepEqual(await api(node, "ada", "GET", "/api/actors/screening"), { items: [] });
  await page.getByText("Try from a terminal").click();
  await judge(page, "entities-tried");
  await press(page, "Send");
  await card(page, "State").getByText("<b>Metropolis</b>").waitFor();
  await press(page, "Try");
  await page.getByText("It would be rejected: screening_exists").waitFor();

  await api(node, "ada", "POST", "/api/actors/screening/late%231/hold", { bookingId: "b1", seats: ["A2"], seconds: 900 });
  await card(page, "History").getByText("by ada").waitFor();
  assert.deepEqual((await card(page, "History").locator(".happened > summary").allTextContents()).map((one) => one.split(" ")[0]), ["held", "scheduled"]);
  await press(page, "State at version 2");
  await page.getByText("After event 2").waitFor();
  assert.deepEqual((await marks(card(page, "State"))).map((one) => one.replace(/^now bookingIdb1.*A2$/, "the hold")), ["the hold", "was free", "now held"]);
  await page.getByLabel("Name").selectOption("hold");
  await card(page, "History").getByText("held").click();
  await judge(page, "entities-version");
  await page.getByRole("slider").press("ArrowLeft");
  await page.getByText("After event 1").waitFor();
  await page.reload();
  await page.getByText("After event 1").waitFor();
  assert.equal(await card(page, "State").getByText("held", { exact: true }).count(), 0);
  await page.context().close();
});

test("a form has unions, instants, choices and long numbers, and its lines run in a shell", async () => {
  const page = await visit(node, "/console/entities/parcel/p1", { timezoneId: "Asia/Tokyo" });
  await press(page, "Example");
  assert.equal(await page.getByLabel("serial").inputValue(), "7");
  await type(page, "serial", "18446744073709551615");
  await page.getByLabel("Kind of place").selectOption("locker");
  await type(page, "number", "41");
  await type(page, "notBefore", "2031-05-04T12:00");
  await page.getByLabel("speed").selectOption("express");
  await page.getByLabel("fragile").selectOption("true");
  const [sent] = await Promise.all([page.waitForRequest(/\/route$/), press(page, "Send")]);
  assert.equal(sent.postData(), '{"stops":[{"place":{"locker":{"number":41}},"notBefore":"2031-05-04T03:00:00.000Z"}],"speed":"express","fragile":true,"serial":18446744073709551615}');
  await page.locator("[aria-invalid]:focus").waitFor();
  assert.equal(await page.getByLabel("number").getAttribute("aria-invalid"), "true");
  await judge(page, "entities-union");

  await page.goto("/console/entities/screening/o'clock?command=schedule");
  await press(page, "As JSON");
  await type(page, "Fields as JSON", JSON.stringify({ film: "It's $HOME", seats: ["A1"], price: { minor: 1, currency: "USD" }, account: "odeon" }));
  const lines = await card(page, "Command").locator("pre").allTextContents();
  const told = lines.slice(0, 3).map((line) => JSON.parse(execFileSync("sh", ["-c", line.replace(/^bv (.*)/s, `"$0" $1 --json --connect "$SOCKET"`), program], {
    env: { ...process.env, SOCKET: node.socket }, stdio: "pipe",
  }).toString()) as { version: number; state?: { film: string } });
  assert.deepEqual(told.map(({ version, state }) => [version, state?.film]), [[1, "It's $HOME"], [1, "It's $HOME"], [1, undefined]]);
  await page.context().close();
});

test("lists and histories come in pages, and a trace shows all entities of a checkout", async () => {
  for (let number = 10; number < 40; ++number) await api(node, `shopper${number}`, "POST", "/api/cart/items", { sku: "MUG-1" });
  for (let number = 0; number < 70; ++number) await api(node, "shopper39", "PUT", "/api/cart/items/MUG-1", { quantity: 2 + (number % 2) });
  const page = await visit(node, "/console/entities/cart");
  await page.getByRole("link", { name: "shopper34" }).waitFor();
  await press(page, "Next page");
  await page.getByRole("link", { name: "shopper35" }).waitFor();
  await type(page, "ID or ID prefix", "shopper1");
  await page.getByRole("link", { name: "shopper10" }).waitFor();
  assert.equal(await page.locator("tbody tr").count(), 10);
  await judge(page, "entities-list");

  await page.goto("/console/entities/cart/shopper39?command=checkout");
  await press(page, "Older");
  await press(page, "State at version 12");
  await page.getByText("After event 12").waitFor();
  await page.getByRole("slider").press("Home");
  await page.getByRole("button", { name: "State at version 1", exact: true }).waitFor();
  await press(page, "Back to now");
  await page.getByRole("button", { name: "State at version 71" }).waitFor();

  await type(page, "orderId", "first");
  await press(page, "Send");
  await card(page, "History").getByText("by the platform").first().waitFor();
  await judge(page, "entities-sent");
  await page.getByRole("link", { name: "Follow its trace" }).click();
  await page.getByRole("heading", { name: "Timeline" }).waitFor();
  const lanes = await card(page, "Timeline").getByRole("link").allTextContents();
  assert.deepEqual(lanes.slice(0, 2), ["cart/shopper39", "saga/checkout-first"]);
  assert.ok(lanes.includes("order/first") && lanes.includes("inventory/MUG-1"), lanes.join());
  await judge(page, "entities-trace");
  await card(page, "Events").getByRole("link", { name: "order/first" }).first().click();
  await page.getByText("After event 1,").waitFor();
  await judge(page, "entities-order");
  await page.context().close();
});

test("with logins, a customer has his own cart and is refused the rest", async () => {
  const checked = await startShop("jwt");
  const page = await visitAs(checked, "ann@shop.example", [], "/console/entities/cart");
  await page.getByRole("alert").getByText("cart:read:any").waitFor();
  await judge(page, "entities-refused");
  const me = await page.evaluate(() => (JSON.parse(document.getElementById("bv-start")!.textContent!) as { principal: string }).principal);
  await page.goto(`/console/entities/cart/${me}`);
  await press(page, "Example");
  await press(page, "Send");
  await card(page, "History").getByText(`by ${me}`).waitFor();
  await page.goto("/console/entities/cart/bob");
  await press(page, "Example");
  await press(page, "Try");
  for (const title of ["State", "History", "Command"]) await card(page, title).getByRole("alert").getByText("cart/bob does not belong to").waitFor();
  await page.context().close();
});
