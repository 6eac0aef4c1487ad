// Subscriptions of a real node with graphql-ws and graphql-sse, and their protocols by hand.
// covers: protocols/graphql/socket.cpp, protocols/graphql/event_stream.cpp, protocols/websocket/opening.cpp
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { on, once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { test } from "node:test";
import { eventually, makeBulkyEvents, measuresMemory, metric, program, require, rest, startShop } from "../http/typed/servers.mjs";
import { data, introspection, post } from "./client.mjs";

const { WebSocket } = require("ws");
const node = await startShop({ BV_WEBSOCKET_HELLO_TIMEOUT_MS: "2000" });
const url = `${node.url}/api/graphql`, socketUrl = url.replace("http", "ws");
const add = async (user) => assert.ok((await rest(node, "POST", "/api/cart/items", { sku: "MUG-1" }, { "x-user-id": user })).ok);
const token = (...words) => execFileSync(program, ["token", ...words], { encoding: "utf8" }).trim();
const again = { retryAttempts: Infinity };
const clients = {
  "graphql-ws": (Authorization) => require("graphql-ws").createClient({
    ...again, url: socketUrl, webSocketImpl: WebSocket, connectionParams: { Authorization }, shouldRetry: () => true, retryWait: () => pause(50) }),
  "graphql-sse": (Authorization) => require("graphql-sse").createClient({ ...again, url, headers: { Authorization }, retry: () => pause(50) }),
};

for (const [name, connect] of Object.entries(clients)) {
  test(`${name} hears each of its own events once, over a stop and a kill`, async (t) => {
    const client = connect(`Bearer ${token(name, "cart:read")}`), heard = [], faults = [];
    t.after(() => client.dispose());
    const variables = { after: (await data(node, "{ eventsCursor }")).eventsCursor };
    client.subscribe({ query: "subscription ($after: String) { cartEvents(after: $after) { cursor version event { ... on CartItemAdded { line { quantity } } } } }", variables }, {
      next: ({ data: { cartEvents } }) => (heard.push([cartEvents.version, cartEvents.event.line.quantity]), variables.after = cartEvents.cursor),
      error: (why) => faults.push(why), complete: () => faults.push("complete"),
    });
    for (const [round, signal] of ["SIGTERM", "SIGKILL", null].entries()) {
      for (const user of [name, "somebody-else", name]) await add(user);
      await eventually("they are heard", () => (assert.deepEqual(faults, []), heard.length >= 2 * round + 2));
      if (signal) await node.restart(signal);
    }
    assert.deepEqual(heard, [1, 2, 3, 4, 5, 6].map((n) => [n, n]));
  });

  test(`${name} runs queries and mutations, and is told what is wrong`, async (t) => {
    const client = connect(`Bearer ${token("eve", "cart:read", "cart:manage")}`);
    t.after(() => client.dispose());
    const all = async (query) => {
      const seen = [];
      try {
        for await (const one of client.iterate({ query })) seen.push(one.data ?? one.errors[0].extensions.code);
      } catch (errors) {
        seen.push(errors[0].extensions.code);
      }
      return seen;
    };
    assert.deepEqual(await all("mutation { cartClear { id } }"), [{ cartClear: { id: "eve" } }]);
    for (const [query, code] of [["{ nothing }", "unknown_field"], ['subscription { cartEvents(id: "ada") { type } }', "not_yours"], ["subscription { orderEvents { type } }", "scope_missing"],
      ['subscription { events(after: "x") { type } }', "bad_cursor"], ['subscription { cartEvents(types: "placed") { type } }', "unknown_event_type"]])
      assert.deepEqual(await all(query), [code], query);
  });
}

test("an EventSource goes on after the id that it has seen last, whatever its address says", async () => {
  for (const _ of [1, 2]) await add("fay");
  const first = async (headers) => {
    const query = encodeURIComponent('subscription { events(entity: "cart/fay", after: "") { version payload } }');
    let text = "";
    for await (const piece of (await fetch(`${url}?query=${query}`, { headers: { accept: "text/event-stream", ...headers } })).body) {
      const found = (text += Buffer.from(piece)).match(/id: (.*)\nevent: next\ndata: (.*)\n\n/);
      if (found) return { id: found[1], ...JSON.parse(found[2]).data.events };
    }
  };
  const one = await first(), two = await first({ "last-event-id": one.id });
  assert.deepEqual([one.version, two.version, two.payload.line.quantity], [1, 2, 2]);
  assert.equal((await post(node, { query: "subscription { events { type } }" }, { accept: "application/json" })).status, 406);
});

async function socket(...messages) {
  const line = new WebSocket(socketUrl, "graphql-transport-ws"), came = on(line, "message"), closed = once(line, "close");
  await once(line, "open");
  const send = (one) => line.send(typeof one === "string" ? one : JSON.stringify(one));
  messages.forEach(send);
  return { line, send, next: async () => JSON.parse((await came.next()).value[0]), code: async () => (await closed)[0] };
}
const init = { type: "connection_init" }, subscribe = (id, query = "subscription { cartEvents { version } }") => ({ type: "subscribe", id, payload: { query } });

test("who breaks graphql-transport-ws is closed with the code that it names", async () => {
  const short = token("eve", "cart:read", "--seconds", "2");
  const broken = [[4408], [4400, "{"], [4400, { type: "next" }], [4400, init, { type: "subscribe", id: "1", payload: {} }], [4401, subscribe("1")], [4429, init, init],
    [4409, init, subscribe("1"), subscribe("1")], [4403, { ...init, payload: { token: "dev.none" } }], [4403, { ...init, payload: { token: short } }, subscribe("1")]];
  await Promise.all(broken.map(async ([code, ...messages]) => assert.equal(await (await socket(...messages)).code(), code, JSON.stringify(messages))));
});

test("what is complete is silent, and its id is free", async () => {
  const { line, send, next } = await socket({ type: "ping" }, init, subscribe("1", 'subscription { cartEvents(id: "gus", after: "") { version } }'));
  assert.deepEqual([await next(), await next()], [{ type: "pong" }, { type: "connection_ack" }]);
  await add("gus");
  assert.deepEqual(await next(), { id: "1", type: "next", payload: { data: { cartEvents: { version: 1 } } } });
  for (const one of [{ type: "complete", id: "1" }, { type: "ping" }]) send(one);
  await next();
  await add("gus");
  send(subscribe("1", 'subscription { cartEvents(id: "gus", after: "") { entity } }'));
  for (const _ of [1, 2]) assert.deepEqual((await next()).payload.data, { cartEvents: { entity: "cart/gus" } });
  line.close();
});

test("a socket that nobody reads holds little, and misses nothing once it is read", measuresMemory, async () => {
  const count = 1000, listeners = 100, { line, send, next } = await socket(init);
  await next();
  line.pause();
  const before = node.residentBytes(), refused = await metric(node, "graphql_requests_refused_total");
  await makeBulkyEvents(node, count, (id) => {
    for (let i = 0; i < listeners; ++i) send(subscribe(`${i}`, `subscription { events(entity: "product/${id}", after: "") { version payload } }`));
    for (let i = 0; i < 500; ++i) send(subscribe(`schema ${i}`, introspection));
  });
  assert.ok(node.residentBytes() - before < 100 << 20, `${node.residentBytes() - before} bytes more, of 400 MB of events and 150 MB of answers`);
  for (let i = 1; i < listeners; ++i) send({ type: "complete", id: `${i}` });
  line.resume();
  for (let version = 0, complete = 0; version <= count || complete < 500;) {
    const { id, type, payload } = await next();
    if (id === "0") assert.equal(payload.data.events.version, ++version);
    complete += type === "complete";
  }
  assert.equal(await metric(node, "graphql_requests_refused_total"), refused);
  line.close();
});
