// The TypeScript client's stream of events at a real node: cut, silenced, and with the node killed under it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accepted, all, dropRequest, eventually, load, output, pass, program, refuse, say, startShop, startProxy, stocked } from "./workshop.mjs";

const { connect, ProblemError } = await load("shop", output(program, "client", "ts"));
const node = await startShop(), proxy = await startProxy(node), steady = await startProxy(node);
const through = (more) => connect({ url: proxy.url, user: "staff", retryForMs: 120_000, ...more });
const writer = connect({ url: steady.url, user: "staff", retryForMs: 120_000 });
const add = async (who) => accepted(await writer.ask(`cart/${who}`, "addItem", { sku: "MUG-1" }));
const told = (code) => (fault) => fault instanceof ProblemError && fault.problem.code === code;
await stocked(writer, "MUG-1");

async function take(count, events) {
  const seen = [];
  for await (const event of events) if (seen.push(event) === count) break;
  return seen;
}
const carts = (events) => events.map((event) => event.partitionKey.slice("cart/".length));

test("what happens after follow() is told, and leaving the loop closes the connection", async () => {
  await add("before");
  proxy.expect(dropRequest, refuse(503, "later"));
  const events = await through().follow({ types: ["ecommerce.cart.item_added.v1"] }), began = events.cursor;
  for (const who of ["a1", "a2", "a3"]) await add(who);
  const [first] = await take(1, events);
  assert.deepEqual([first.partitionKey, first.payload.added, first.cursor], ["cart/a1", 1, events.cursor]);
  await eventually("the connection is closed", () => proxy.seen.at(-1).closed);
  assert.deepEqual(carts(await take(2, await through().follow({ types: ["cart"], after: events.cursor }))), ["a2", "a3"]);
  assert.deepEqual(carts(await take(1, await through().follow({ entity: "cart/a3", after: began }))), ["a3"]);
  assert.deepEqual(carts(await take(2, await through().follow({ types: ["cart"], after: "start" }))), ["before", "a1"]);
});

test("a stream that is cut anywhere, also within a character, leaves nothing out and tells nothing twice", async () => {
  const start = await writer.follow({ types: ["product"] }), names = Array.from({ length: 12 }, (_, i) => `${"€".repeat(60)} ${i}`);
  start.close();
  for (const [i, name] of names.entries()) accepted(await writer.ask("product", "create", { sku: `CUT-${i}`, name, category: "cut", price: { minor: 1, currency: "USD" } }));
  /** The first event whole, in pieces of seven bytes, and so much of what follows. */
  const cutAfter = (more) => async (answer, ask) => {
    let bytes = Buffer.alloc(0), end = -1;
    for await (const piece of await ask()) {
      bytes = Buffer.concat([bytes, piece]);
      if ((end = bytes.indexOf("}\n\n")) >= 0 && bytes.length >= end + more) break;
    }
    answer.writeHead(200, { "Content-Type": "text/event-stream" });
    for (let at = 0; at < end + more; at += 7) await new Promise((sent) => answer.write(bytes.subarray(at, Math.min(at + 7, end + more)), () => setImmediate(sent)));
    answer.end();
  };
  proxy.expect(...[1, 2, 3, 9, 40, 200, 450, 451, 452].map(cutAfter));
  const seen = await take(names.length, await through().follow({ types: ["product"], after: start.cursor }));
  assert.deepEqual(seen.map((event) => event.payload.name), names);
  assert.equal(proxy.seen.length, 10);
});

test("a stream that falls silent is opened again where it began", async () => {
  proxy.expect(async (answer, ask) => {
    for await (const piece of await ask()) return answer.writeHead(200, { "Content-Type": "text/event-stream" }).write(piece);
  });
  const events = await through({ silenceMs: 500 }).follow({ types: ["cart"] });
  await eventually("the first is taken", () => proxy.seen.length === 1);
  await add("unheard");
  assert.deepEqual(carts(await take(1, events)), ["unheard"]);
  assert.ok(proxy.seen.length > 1);
});

test("kill -9 under a stream and under commands: each acts once, and is told once", async () => {
  proxy.expect();
  const losses = [], events = await through({ retryForMs: 120_000, onRetry: (why) => losses.push(why) }).follow({ types: ["cart"] });
  const seen = [], reading = (async () => { for await (const event of events) seen.push(event); })();
  let sent = 0, stop = false;
  const writers = Array.from({ length: 4 }, async () => {
    while (!stop) assert.equal((await add(`k${sent++}`)).version, 1);
  });
  for (let round = 0; round < 2; ++round) {
    const before = seen.length, lost = losses.length;
    await eventually("events come", () => seen.length > before + 40);
    await node.restart("SIGKILL", () => eventually("the loss is noticed", () => losses.length > lost));
  }
  stop = true;
  await Promise.all(writers);
  await add("last");
  await eventually("the last is told", () => seen.at(-1).partitionKey === "cart/last");
  events.close();
  await reading;
  assert.deepEqual(carts(seen).sort(), [...Array.from({ length: sent }, (_, i) => `k${i}`), "last"].sort());
});

test("a stream that the node refuses or ends throws why; one that it can't serve just now goes on", async () => {
  proxy.expect();
  await assert.rejects(through().follow({ after: "no cursor" }), told("bad_cursor"));
  await assert.rejects(through().follow({ types: ["kart"] }), told("unknown_event_type"));
  proxy.expect(say(200, {}, "<html>"));
  await assert.rejects(through().follow(), told("bad_answer"));
  proxy.expect().otherwise = dropRequest;
  await assert.rejects(through({ retryForMs: 200 }).follow(), told("node_unreachable"));

  const ending = (status, code) => say(200, { "Content-Type": "text/event-stream" }, `id: here\n\nid: ended\nevent: error\ndata: ${JSON.stringify({ status, code })}\n\n`);
  proxy.expect(ending(503, "stopping"), dropRequest, ending(404, "offset_dropped"), pass);
  const events = await through({ retryForMs: 0 }).follow();
  await assert.rejects(all(events), told("offset_dropped"));
  assert.deepEqual([events.cursor, ...proxy.seen.map((one) => one.headers["last-event-id"])], ["here", undefined, "here", "here"]);
});

test("a signal ends a loop that waits with its reason, close() without a word", async () => {
  proxy.expect();
  const stop = new AbortController(), reason = new Error("enough");
  const aborted = all(await through().follow({ entity: "cart/quiet", signal: stop.signal })), closing = await through().follow({ entity: "cart/quiet" });
  const closed = all(closing);
  stop.abort(reason);
  await assert.rejects(aborted, reason);
  closing.close();
  assert.deepEqual(await closed, []);
  await eventually("both connections are closed", () => proxy.seen.every((one) => one.closed));
  assert.equal(proxy.seen.length, 2);
});
