// A real node with @grpc/grpc-js, buf curl and a browser's fetch.
// covers: protocols/grpc/contract_methods.cpp, protocols/grpc/events.cpp, protocols/grpc/health.cpp, protocols/grpc/reflection.cpp, protocols/grpc/service.cpp, protocols/grpc/protocol.cpp
import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, isBare, makeBulkyEvents, measuresMemory, metric, put, rest, startFixture, startShop, testWithApps } from "../http/typed/servers.mjs";
import { bareLine, buf, call, clientOf, frame, grpc, heard, metadata, packagesOf, protos } from "./client.mjs";

const page = "https://shop.example", node = await (isBare ? startFixture : startShop)({ BV_HTTP_CORS_ORIGINS: page });
const { ecommerce, bitvelocity } = packagesOf(protos("shop", ...(isBare ? ["--connect", node.socket] : []))), { CartService } = ecommerce.cart.v1;
const carts = clientOf(CartService, node), as = (user, more) => ({ "x-user-id": user, ...more });
const curl = (method, request, ...words) => buf("curl", "--protocol", "grpc", "--http2-prior-knowledge", "-H", "X-User-Id: ada", "-d", JSON.stringify(request), ...words, `${node.url}/${method}`);

testWithApps("a command, its retry on another wire, its version, and its state", async () => {
  const request = { sku: "MUG-1", requestId: "k" };
  assert.deepEqual(await call(carts, "addItem", request, as("bea")), { id: "bea", version: 1, events: ["ecommerce.cart.item_added.v1"], replayed: false });
  assert.equal((await rest(node, "POST", "/api/cart/items", { sku: "MUG-1" }, as("bea", { "idempotency-key": "k" }))).headers.get("idempotent-replayed"), "true");
  assert.equal((await call(carts, "addItem", { sku: "MUG-1" }, as("bea", { "idempotency-key": "k" }))).replayed, true);
  for (const [wrong, code] of [[{ expectedVersion: 0 }, "ABORTED"], [{ quantity: 0 }, "INVALID_ARGUMENT"], [{ sku: "NONE" }, "NOT_FOUND"]])
    assert.equal(grpc.status[(await call(carts, "addItem", { sku: "MUG-1", ...wrong }, as("bea"))).code], code, JSON.stringify(wrong));
  assert.equal((await call(carts, "checkout", {}, as("has-nothing"))).code, grpc.status.FAILED_PRECONDITION);
  assert.equal((await call(carts, "getState", {}, {})).code, grpc.status.UNAUTHENTICATED);
  const { version, state } = await call(carts, "getState", {}, as("bea", { "bv-consistency": "stale" }));
  assert.deepEqual([version, state.lines[0].quantity, state.total], [1, 1, { minor: 1250, currency: "USD" }]);
  assert.equal(await metric(node, 'grpc_operations_total{operation="ecommerce.cart.v1.CartService/AddItem"}'), 5);
  assert.equal(await metric(node, 'grpc_operations_refused_total{operation="ecommerce.cart.v1.CartService/AddItem"}'), 3);
});

testWithApps("a checkout is waited for, has its caller's trace, and is in the list at once", async () => {
  const trace = "4bf92f3577b34da6a3ce929d0e0e4736", orders = clientOf(ecommerce.order.v1.OrderService, node);
  await call(carts, "addItem", { sku: "MUG-1" }, as("cy"));
  const { orderId, finished, location } = await call(carts, "checkout", { waitSeconds: 20 }, as("cy", { traceparent: `00-${trace}-00f067aa0ba902b7-01` }));
  assert.deepEqual([finished, location], [true, `/api/orders/${orderId}`]);
  assert.deepEqual((await call(clientOf(bitvelocity.orders_by_customer.v1.OrdersByCustomerService, node), "myOrders", {}, as("cy"))).items.map((one) => one.id), [orderId]);
  const { items } = await call(orders, "listEvents", { id: orderId, limit: 1 });
  assert.deepEqual(items.map(({ envelope, placed }) => [envelope.traceId, envelope.version, placed.customer]), [[trace, 1, "cy"]]);
  assert.equal((await call(orders, "getState", { id: "none" })).code, grpc.status.NOT_FOUND);
});

testWithApps("buf curl lists and calls by both versions of reflection, and reads the details of an error", async () => {
  for (const version of ["grpc-v1", "grpc-v1alpha"]) {
    const listed = await buf("curl", "--protocol", "grpc", "--http2-prior-knowledge", "--reflect-protocol", version, "--list-methods", node.url);
    for (const name of ["ecommerce.inventory.v1.InventoryService/ReserveStock", "grpc.health.v1.Health/Watch", "bitvelocity.v1.Events/Stream"])
      assert.ok(listed.stdout.split("\n").includes(name), listed.stderr);
  }
  const stock = async () => JSON.parse((await curl("ecommerce.inventory.v1.InventoryService/QueryStock", { id: "MUG-1" })).stdout).state;
  assert.equal((await curl("ecommerce.inventory.v1.InventoryService/ReserveStock", { id: "MUG-1", reservationId: "r", quantity: 3 })).code, 0);
  assert.equal((await stock()).reserved, "3");
  const { code, details } = JSON.parse((await curl("ecommerce.inventory.v1.InventoryService/ReserveStock", { id: "MUG-1", reservationId: "r r", quantity: 3 })).stderr);
  put("details/rpc.proto", `syntax = "proto3"; package google.rpc; message ErrorInfo { string reason = 1; }
    message BadRequest { message FieldViolation { string field = 1; } repeated FieldViolation field_violations = 1; }`);
  const read = async ({ type, value }) => JSON.parse((await buf("convert", "details", "--type", type, "--from", put("detail.binpb", Buffer.from(value, "base64")), "--to", "-#format=json")).stdout);
  assert.deepEqual([code, await read(details[0]), await read(details[1])], ["invalid_argument", { reason: "pattern_mismatch" }, { fieldViolations: [{ field: "reservation_id" }] }]);
});

test("a command by reflection, and the state, history and query that show it", async () => {
  const create = "ecommerce.product.v1.ProductService/Create", products = clientOf(ecommerce.product.v1.ProductService, node);
  const lamp = { id: "lamp", sku: "GRPC-1", name: "Lamp", category: "light", price: { minor: 1, currency: "USD" } };
  assert.equal(JSON.parse((await curl(create, { ...lamp, name: "" })).stderr).code, "invalid_argument");
  const { id } = JSON.parse((await curl(create, lamp)).stdout);
  assert.deepEqual((await call(products, "getState", { id })).state.price, lamp.price);
  assert.deepEqual((await call(products, "listEvents", { id })).items.map((item) => item.created.sku), [lamp.sku]);
  const { items } = await call(clientOf(bitvelocity.product_search.v1.ProductSearchService, node), "searchProducts", { limit: 100 });
  assert.ok(items.some((item) => item.id === id));
});

test("gRPC-Web: buf curl speaks it, and so can a page of another origin, in bytes or in text", async () => {
  const web = (request) => buf("curl", "--protocol", "grpcweb", "--schema", "shop", "-H", "X-User-Id: dee", "-d", request, `${node.url}/ecommerce.cart.v1.CartService/AddItem`);
  assert.equal(JSON.parse((await web('{"id": "dee", "sku": "MUG-1"}')).stdout).version, "1");
  // Every rejection in Lua is a conflict.
  assert.equal(JSON.parse((await web('{"id": "dee", "sku": "NONE"}')).stderr).code, isBare ? "failed_precondition" : "not_found");
  const { StreamEvents } = CartService.service, url = node.url + StreamEvents.path;
  const asked = await fetch(url, { method: "OPTIONS", headers: { origin: page, "access-control-request-method": "POST", "access-control-request-headers": "x-grpc-web" } });
  assert.match(asked.headers.get("access-control-allow-headers"), /x-grpc-web/);
  const answer = await fetch(url, { method: "POST", body: frame(StreamEvents.requestSerialize({ id: "dee", after: "" })).toString("base64"),
    headers: { origin: page, "content-type": "application/grpc-web-text", "grpc-timeout": "3S" } });
  assert.equal(answer.headers.get("access-control-allow-origin"), page);
  const frames = [];
  for (let left = Buffer.concat((await answer.text()).match(/..../g).map((four) => Buffer.from(four, "base64"))); left.length; left = left.subarray(5 + left.readUInt32BE(1)))
    frames.push([left[0], left.subarray(5, 5 + left.readUInt32BE(1))]);
  assert.deepEqual(frames.map(([flags]) => flags), [0, 0, 0x80]);
  assert.equal(StreamEvents.responseDeserialize(frames[1][1]).itemAdded.line.sku, "MUG-1");
  assert.match(frames[2][1].toString(), /^grpc-status: 4\r\n/);
});

test("typed and general streams go on after a stop and a kill; health tells of the stop", async () => {
  const health = clientOf(packagesOf("/usr/share/grpc-proto", ["grpc/health/v1/health.proto"]).grpc.health.v1.Health, node);
  assert.deepEqual(await call(health, "check", { service: "ecommerce.cart.v1.CartService" }, {}), { status: "SERVING" });
  assert.equal((await call(health, "check", { service: "none" }, {})).code, grpc.status.NOT_FOUND);
  const watched = ["", "none"].map((service) => heard(health.watch({ service })));
  await eventually("both are told", () => watched.every((one) => one.messages.length));
  const events = clientOf(bitvelocity.v1.Events, node), waits = () => new grpc.Metadata({ waitForReady: true });
  const followers = [(after) => carts.streamEvents({ id: "eve", after }, waits()), (after) => events.stream({ entity: "cart/eve", types: ["item_added"], after }, waits())]
    .map((open) => ({ open, items: [] }));
  const follow = async (one) => {
    const { stream, ended } = heard(one.open(one.after));
    one.stream = stream.on("data", (item) => (one.after = item.cursor, item.envelope && one.items.push(item)));
    if ((await ended).code !== grpc.status.CANCELLED) follow(one);
  };
  followers.forEach(follow);
  await eventually("each has a cursor before any event", () => followers.every((one) => one.after));
  for (const [round, signal] of ["SIGTERM", "SIGKILL", null].entries()) {
    for (const user of ["eve", "fay", "eve"]) assert.ok((await rest(node, "POST", `/api/actors/cart/${user}/addItem`, { sku: "MUG-1" }, as(user))).ok);
    await eventually("they are heard", () => followers.every((one) => one.items.length >= 2 * round + 2));
    if (signal) await node.restart(signal);
  }
  for (const { stream } of followers) stream.cancel();
  assert.deepEqual(followers[0].items.map((one) => one.itemAdded.line.quantity), [1, 2, 3, 4, 5, 6]);
  assert.deepEqual(followers[1].items.map(({ envelope, payload }) => [envelope.version, payload.type_url]), [1, 2, 3, 4, 5, 6].map((n) => [n, "type.googleapis.com/ecommerce.cart.v1.ItemAdded"]));
  assert.deepEqual(watched.map((one) => one.messages.map(({ status }) => status)), [["SERVING", "NOT_SERVING"], ["SERVICE_UNKNOWN"]]);
  assert.equal((await watched[0].ended).metadata.get("bv-code")[0], "stream_ended");
});

testWithApps("streams that nobody reads hold little, and miss nothing once they are read", measuresMemory, async () => {
  const count = 1000, { StreamEvents } = ecommerce.product.v1.ProductService.service, line = bareLine(node), before = node.residentBytes();
  let deaf, slow;
  await makeBulkyEvents(node, count, (id) => {
    deaf = Array.from({ length: 100 }, () => line.open(StreamEvents.path).end(frame(StreamEvents.requestSerialize({ id, after: "" }))));
    slow = clientOf(ecommerce.product.v1.ProductService, node).streamEvents({ id, after: "" }, metadata());
  });
  assert.ok(node.residentBytes() - before < 120 << 20, `${node.residentBytes() - before} bytes more, of 400 MB of events`);
  for (const one of deaf) one.close(8);
  const { messages } = heard(slow), versions = () => messages.filter((one) => one.envelope).map((one) => one.envelope.version);
  await eventually("all are heard", () => versions().length > count);
  slow.cancel();
  assert.deepEqual(versions(), Array.from({ length: count + 1 }, (_, i) => i + 1));
});
