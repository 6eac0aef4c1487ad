// The TypeScript client's commands, states and queries at a real node, through a proxy that spoils them; and the examples of docs/api/clients.md.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import {
  accepted, all, compiled, complaints, dropAnswer, dropRequest, eventually, hang, load, output, pass, program, put, refuse, root, say, startShop, startProxy, stocked,
} from "./workshop.mjs";

const text = output(program, "client", "ts"), { connect, followLeaders, ProblemError } = await load("shop", text);
const node = await startShop(), proxy = await startProxy(node);
const direct = (user) => connect({ url: node.url, user, retryForMs: 120_000 });
const through = (user, more) => connect({ url: proxy.url, user, retryForMs: 120_000, ...more });
const mug = { sku: "MUG-1" }, mugsOf = async (user) => accepted(await direct(user).state("cart")).lines[0]?.quantity ?? 0;
const keys = () => new Set(proxy.seen.map((one) => one.headers["idempotency-key"]));
await stocked(direct("staff"), "MUG-1");

test("the examples of the docs compile, and print what they say, whether the payment is approved or declined", async () => {
  const blocks = [...readFileSync(join(root, "docs/api/clients.md"), "utf8").matchAll(/^```ts\n(.*?)^```/gms)].map((found) => found[1]).join("\n");
  assert.equal(complaints([put("docs.ts", blocks)]), "");
  for (const approved of ["100", "0"]) {
    const { url } = await startShop({ BV_PAYMENTS_APPROVE_PERCENT: approved });
    await stocked(connect({ url, user: "staff" }), "MUG-1");
    const script = put("docs.js", compiled(blocks.replace("http://127.0.0.1:8080", url)));
    const { stdout } = await promisify(execFile)(process.execPath, [script], { timeout: 120_000 });
    assert.deepEqual(stdout.trimEnd().split("\n"), [...blocks.matchAll(/\/\/ prints: (.*)/g)].map((found) => found[1]));
  }
});

test("a command whose answers are lost acts once", async () => {
  proxy.expect(dropAnswer, dropRequest, dropAnswer);
  const done = await through("ann").ask("cart", "addItem", mug);
  assert.deepEqual([accepted(done).version, done.repeated, proxy.seen.length, keys().size], [1, true, 4, 1]);
  assert.equal(await mugsOf("ann"), 1);
  const next = await through("ann").ask("cart/ann", "addItem", mug);
  assert.deepEqual([accepted(next).version, next.repeated, keys().size], [2, false, 2]);
});

test("what a command makes is made once, also if half an answer comes, or none in time", async () => {
  const half = async (answer, ask) => ((await ask()).destroy(), answer.writeHead(201, { "Content-Length": 99 }).write('{"type":', () => answer.destroy()));
  proxy.expect(half, async (_, ask) => (await ask()).destroy());
  const fields = { sku: "HAT-9", name: "Hat", category: "hats", price: { minor: 900n, currency: "USD" } };
  const made = await through("staff", { timeoutMs: 1000 }).ask("product", "create", fields);
  assert.deepEqual([made.location, made.repeated], [`/api/catalog/products/${accepted(made).id}`, true]);
  assert.deepEqual(accepted(await direct("staff").query("SearchProducts", { category: "hats" })).items.map((one) => one.id), [made.value.id]);
});

test("a version is expected, also by a command that is sent again", async () => {
  proxy.expect(dropAnswer);
  accepted(await through("bea").ask("cart", "addItem", mug, { ifVersion: 0 }));
  const { version } = await direct("bea").state("cart/bea");
  for (const ifVersion of [0, 7]) assert.equal((await direct("bea").ask("cart", "addItem", mug, { ifVersion })).code, "version_mismatch");
  assert.equal(accepted(await direct("bea").ask("cart", "setQuantity", { ...mug, quantity: 5 }, { ifVersion: version })).version, 2);
  assert.deepEqual(accepted(await direct("bea").ask("cart", "removeItem", mug)).events, ["ecommerce.cart.item_removed.v1"]);
});

test("a refusal is a value, and is not tried again", async () => {
  proxy.expect();
  const refused = await through("cyd").ask("cart", "addItem", { sku: "NONE" });
  assert.deepEqual([refused.ok, refused.code, refused.unsure, proxy.seen.length], [false, "product_unknown", false, 1]);
  const lost = await direct("cyd").ask("cart", "addItem", { ...mug, quantity: NaN });
  assert.deepEqual([lost.code, lost.status, lost.path], ["wrong_type", 400, "quantity"]);
  assert.equal((await direct("cyd").state("order/none")).code, "not_found");
  assert.equal((await direct().state("cart")).code, "user_required");
});

test("pauses grow, and are as long as Retry-After at least", async () => {
  const pauses = [];
  proxy.expect(refuse(429, "overloaded", { "Retry-After": "1" }), say(502, {}, "<html>"), refuse(503, "no_leader"), refuse(504, "timeout"));
  accepted(await through("dan", { onRetry: (why, ms) => pauses.push([why.code, ms]) }).ask("cart", "addItem", mug));
  assert.deepEqual(pauses.map(([code]) => code), ["overloaded", "bad_answer", "no_leader", "timeout"]);
  assert.ok(proxy.seen[1].at - proxy.seen[0].at >= 1000);
  assert.ok(pauses[1][1] <= 100 && pauses[3][1] >= 200, String(pauses));
  proxy.expect(refuse(429, "rate_limited", { "Retry-After": "600" }));
  const { code, retryAfterMs, unsure } = await through("dan").ask("cart", "addItem", mug);
  assert.deepEqual([code, retryAfterMs, unsure, proxy.seen.length], ["rate_limited", 600_000, false, 1]);
});

test("who gives up is told whether it may have happened, and finds out with the key", async () => {
  proxy.expect(dropAnswer, refuse(401, "token_expired"));
  const open = await through("eve").ask("cart", "addItem", mug);
  assert.deepEqual([open.code, open.unsure], ["token_expired", true]);
  assert.equal((await direct("eve").ask("cart", "addItem", mug, { key: open.key })).repeated, true);
  assert.equal((await direct("eve").ask("cart", "addItem", { ...mug, quantity: 2 }, { key: open.key })).code, "command_id_reused");
  assert.equal(await mugsOf("eve"), 1);

  proxy.expect().otherwise = dropRequest;
  const never = await through("eve", { retryForMs: 300 }).ask("cart", "addItem", mug);
  assert.deepEqual([never.code, never.status, never.unsure], ["node_unreachable", 0, true]);
  proxy.expect(say(200, {}, "<html>"));
  const foreign = await through("eve").ask("cart", "addItem", mug);
  assert.deepEqual([foreign.code, foreign.unsure], ["bad_answer", true]);
  proxy.expect(dropAnswer, pass);
  assert.equal((await through("eve").ask("cart", "removeItem", { sku: "no sku" })).unsure, false);
});

test("a signal ends a call: before it, in an attempt, in a pause", async () => {
  const reason = new Error("enough"), client = through("fay", { timeoutMs: 600_000, retryForMs: 600_000 });
  proxy.expect(hang);
  await assert.rejects(client.state("cart", { signal: AbortSignal.abort(reason) }), reason);
  const waiting = new AbortController(), asked = client.ask("cart", "clear", {}, { signal: waiting.signal });
  await eventually("the request is there", () => proxy.seen.length === 1);
  waiting.abort(reason);
  await assert.rejects(asked, reason);
  await eventually("its connection is closed", () => proxy.seen[0].closed);

  proxy.expect(refuse(503, "later", { "Retry-After": "500" }));
  const pausing = new AbortController(), onRetry = () => setImmediate(() => pausing.abort(reason));
  await assert.rejects(through("fay", { retryForMs: 600_000, onRetry }).query("SearchProducts", {}, { signal: pausing.signal }), reason);
});

test("ids and texts stay what they are; what can't be sent throws at once", async () => {
  const id = "a+b@c#d&e";
  assert.equal(accepted(await direct(id).ask(`cart/${id}`, "addItem", mug)).id, id);
  proxy.expect();
  await through("gil").query("SearchProducts", { category: "a b+c&limit=1", cursor: undefined }, { stale: true });
  assert.equal(proxy.seen[0].url, "/api/catalog/products?category=a%20b%2Bc%26limit%3D1&consistency=stale");
  for (const sku of ["", ".", "..", undefined]) await assert.rejects(through("gil").ask("cart", "removeItem", { sku }), TypeError);
  await assert.rejects(through("gil").ask("cart/", "clear"), TypeError);
  await assert.rejects(through("gil").state("order"), /no route/);
  await assert.rejects(through("line\nend").state("cart"), TypeError);
  assert.equal(proxy.seen.length, 1);
});

test("pages and histories are read to their ends", async () => {
  const client = through("hal"), ids = (page) => page.items.map((one) => one.id);
  const whole = ids(accepted(await client.query("SearchProducts", { limit: 100 })));
  proxy.expect(pass, dropAnswer);
  const pages = await all(client.pages("SearchProducts", { limit: 2 }));
  assert.ok(pages.length > 2);
  assert.deepEqual(pages.flatMap(ids), whole);
  await assert.rejects(all(client.pages("SearchProducts", { cursor: "none" })), (fault) => fault instanceof ProblemError && fault.problem.code === "cursor_invalid");
  for (let i = 0; i < 5; ++i) accepted(await client.ask("cart", "addItem", mug));
  assert.deepEqual((await all(client.history("cart/hal", { after: 1, limit: 2 }))).map((event) => event.payload.line.quantity), [2, 3, 4, 5]);
});

test("a query whose answer is a file gives the file", async () => {
  const client = direct("ida"), merchant = accepted(await client.ask("account", "openMerchant", { name: "Ida's", currency: "USD" }));
  const { id } = accepted(await client.ask("barcode", "create", { account: merchant.id, amount: { minor: 100, currency: "USD" } }));
  const picture = accepted(await client.query("BarcodePicture", { id }));
  assert.match(picture.type, /^image\//);
  assert.ok(picture.size > 100);
});

test("all that the node tells of its log and its entities has the types that are said", async () => {
  accepted(await direct("jon").ask("cart", "addItem", mug));
  const { orderId } = accepted(await direct("jon").ask("cart", "checkout"));
  await eventually("the order is paid", async () => accepted(await direct("staff").state(`saga/checkout-${orderId}`)).status === "completed");
  const client = direct("staff"), { items } = await (await fetch(`${node.url}/api/events?limit=1000`)).json(), lines = [];
  for (const event of items) {
    const type = JSON.stringify(event.partitionKey.split("/")[0]), name = JSON.stringify(event.eventType);
    lines.push(`(${JSON.stringify(event)}) satisfies Envelope<${name}, Aggregates[${type}]["events"][${name}]>;`);
  }
  for (const entity of new Set(items.map((event) => event.partitionKey)))
    lines.push(`(${JSON.stringify(accepted(await client.state(entity)))}) satisfies Aggregates["${entity.split("/")[0]}"]["state"];`);
  for (const name of ["SearchProducts", "ListSagas", "ListOrders"])
    lines.push(`(${JSON.stringify(accepted(await client.query(name)))}) satisfies Queries["${name}"]["answer"];`);
  assert.ok(new Set(items.map((event) => event.eventType)).size > 15);
  assert.equal(complaints([put("told.ts", `import type { Aggregates, Envelope, Queries } from "./shop.js";\n${lines.join("\n")}`)]), "");
});

test("a running node's contracts give the same client, and what its protocols add", () => {
  const theirs = new Set(output(program, "client", "ts", "--connect", node.socket).split("\n"));
  assert.deepEqual(text.split("\n").filter((line) => !theirs.has(line)), []);
});

test("an entity's requests follow the leader hint to a configured node, and return to `url` after a failure", async () => {
  const hosts = [];
  let leader = "b", down;
  const client = connect({
    url: "http://any", user: "hinted",
    fetch: followLeaders({ b: "http://b/", c: "http://c" }, async (url, request) => {
      const { host, pathname } = new URL(url);
      hosts.push(host);
      if (host === down) throw new TypeError("fetch failed");
      const response = await fetch(node.url + pathname, request);
      return new Response(response.body, { status: response.status, headers: [...response.headers, ["Bv-Leader", leader]] });
    }),
  });
  const add = async () => accepted(await client.ask("cart/hinted", "addItem", mug));
  await add();
  await add();
  await client.state("cart/hinted");
  await client.state("product/MUG-1");
  assert.deepEqual(hosts.splice(0), ["any", "b", "b", "any"]);
  [down, leader] = ["b", "c"];
  await add();
  leader = "http://elsewhere";
  await add();
  await add();
  assert.deepEqual(hosts, ["b", "any", "c", "any"]);
  assert.equal(await mugsOf("hinted"), 5);
});

/** A client of `url` whose requests all get the hint `b`, unless `fake` responds instead. */
function hintedClient(url, nodes, fake = () => undefined) {
  const sent = [], following = followLeaders(nodes, async (to, request) => {
    const at = to.indexOf("/api/");
    sent.push(to.slice(0, at));
    const faked = fake(to);
    if (faked) return faked;
    const response = await fetch(node.url + to.slice(at), request);
    return new Response(response.body, { status: response.status, headers: [...response.headers, ["Bv-Leader", "b"]] });
  });
  const read = async (entity, base = url) => accepted(await connect({ url: base, user: "staff", fetch: following }).state(entity));
  return { sent, read };
}

test("hints use each node's own path, and apply only to the first client's URL", async () => {
  const { sent, read } = hintedClient("http://proxy/shop", { b: "http://proxy/nodes/b/" });
  for (const base of [undefined, undefined, "http://other", "http://other"]) await read("cart/ann", base);
  assert.deepEqual(sent, ["http://proxy/shop", "http://proxy/nodes/b", "http://other", "http://other"]);
  assert.throws(() => followLeaders({ b: "localhost:8080" }), /not an HTTP URL/);
});

test("a node that fails, or is another server, is avoided for all entities", async () => {
  for (const fail of [() => Promise.reject(new TypeError("fetch failed")), () => new Response("<html>", { status: 404 })]) {
    const { sent, read } = hintedClient("http://any", { b: "http://b" }, (to) => to.startsWith("http://b/") && fail());
    for (let round = 0; round < 3; round++) for (const entity of ["cart/ann", "cart/hinted"]) await read(entity);
    assert.equal(sent.filter((base) => base === "http://b").length, 1);
  }
});
