// Queries and mutations of a real node, judged by graphql-http and graphql.
// covers: protocols/graphql/contracts/*.cpp, protocols/graphql/types/*.cpp, protocols/graphql/endpoint.cpp, protocols/graphql/request.cpp, protocols/graphql/service.cpp
// covers: protocols/graphql/run/errors.cpp, protocols/http/typed/*.cpp, base/schema/foreign/*.cpp
import assert from "node:assert/strict";
import { test } from "node:test";
import { everything, examplesAt, isBare, metric, require, rest, startFixture, startMirror, startShop, testWithApps } from "../http/typed/servers.mjs";
import { ask, codeOf, data, graphql, post, schemaOf } from "./client.mjs";

// The schema and the manual are checked for all contracts that the program has.
const node = await (isBare ? startFixture() : startShop()), mirror = await startMirror();
const as = (user) => ({ "x-user-id": user });

test("graphql-http's audit has no error, warning or notice", async () => {
  const results = await require("graphql-http").auditServer({ url: `${node.url}/api/graphql` });
  assert.ok(results.length >= 60);
  assert.deepEqual(results.filter((one) => one.status !== "ok").map((one) => `${one.name}: ${one.reason}`), []);
});

for (const [name, server] of Object.entries({ "the node": node, "awkward contracts": mirror })) {
  test(`the schema of ${name} is valid, and its text says what introspection says`, async () => {
    const told = await schemaOf(server), written = graphql.buildSchema(await (await fetch(`${server.url}/docs/schema.graphql`)).text());
    assert.deepEqual(graphql.validateSchema(told), []);
    const printed = (schema) => graphql.printSchema(graphql.lexicographicSortSchema(schema));
    assert.equal(printed(written), printed(told));
  });
}

test("the manual has an example of each operation, and each runs", async () => {
  const schema = await schemaOf(node), examples = await examplesAt(node, "/docs/graphql");
  const roots = [schema.getQueryType(), schema.getMutationType(), schema.getSubscriptionType()];
  assert.deepEqual(examples.map((one) => one.name).sort(), roots.flatMap((root) => Object.keys(root.getFields()).map((name) => `${root}.${name}`)).sort());
  for (const { name, call, input } of examples) {
    if (name.startsWith("Subscription")) {
      const stream = (await post(node, { query: call, variables: input }, { accept: "text/event-stream" })).body.getReader();
      assert.match(Buffer.from((await stream.read()).value).toString(), /^:\n\n/, name);
      await stream.cancel();
      continue;
    }
    const answer = await ask(node, call, input, as("boss"));
    assert.ok(answer.data, `${name}: ${JSON.stringify(answer)}`);
    // What the examples name is not there, and some commands are the sagas'.
    for (const { extensions } of answer.errors ?? []) assert.match(extensions.kind, /not_found|forbidden/, `${name}: ${JSON.stringify(answer)}`);
  }
});

testWithApps("mutations run in order; each payload has its own moment, and a rejection is data", async () => {
  const told = await ask(node, `mutation {
    one: cartAddItem(input: {sku: "MUG-1"}) { ...Told }
    unknown: cartAddItem(input: {sku: "NONE"}) { ...Told }
    malformed: cartAddItem(input: {sku: "MUG-1", quantity: 0}) { ...Told }
    late: cartAddItem(input: {sku: "MUG-1"}, expectedVersion: 0) { ...Told }
    more: cartAddItem(input: {sku: "MUG-1", quantity: 2}, expectedVersion: 1) { ...Told }
  } fragment Told on CartAddItemPayload { version cart { lines { quantity } } errors { code reason } }`, {}, as("bea"));
  assert.deepEqual(told.data, {
    one: { version: 1, cart: { lines: [{ quantity: 1 }] }, errors: [] },
    unknown: { version: null, cart: null, errors: [{ code: "PRODUCT_UNKNOWN", reason: "product_unknown" }] },
    malformed: null, late: null,
    more: { version: 2, cart: { lines: [{ quantity: 3 }] }, errors: [] },
  });
  assert.deepEqual(told.errors.map(({ path, locations, extensions }) => [path, locations, extensions.code]),
    [[["malformed"], [{ line: 4, column: 5 }], "below_min"], [["late"], [{ line: 5, column: 5 }], "version_mismatch"]]);
});

test("a key is the same key in REST; one of the whole request counts for each field by its name", async () => {
  assert.ok((await rest(node, "POST", "/api/actors/cart/cy/addItem", { sku: "MUG-1" }, { ...as("cy"), "idempotency-key": "k" })).ok);
  assert.deepEqual(await data(node, `mutation { cartAddItem(id: "cy", input: {sku: "MUG-1"}, idempotencyKey: "k") { version replayed } }`, {}, as("cy")),
    { cartAddItem: { version: 1, replayed: true } });
  const twice = `mutation { a: cartAddItem(id: "cy", input: {sku: "MUG-1"}) { version } b: cartAddItem(id: "cy", input: {sku: "MUG-1"}) { version } }`;
  for (const _ of [1, 2]) assert.deepEqual(await data(node, twice, {}, { ...as("cy"), "idempotency-key": "j" }), { a: { version: 2 }, b: { version: 3 } });
});

testWithApps("a checkout is waited for, its order leads on, its trace is in its events, and it is in the list at once", async () => {
  const trace = "4bf92f3577b34da6a3ce929d0e0e4736", headers = { ...as("dee"), traceparent: `00-${trace}-00f067aa0ba902b7-01` };
  const answer = await post(node, { query: `mutation { cartAddItem(input: {sku: "MUG-1"}) { version }
    cartCheckout(waitSeconds: 20) { orderId finished order { payment { order { id } } lines { inventory { product { sku } } } } } }` }, headers);
  assert.match(answer.headers.get("traceparent"), new RegExp(`^00-${trace}-(?!00f067aa0ba902b7)`));
  const { orderId, finished, order } = (await answer.json()).data.cartCheckout;
  assert.deepEqual([finished, order], [true, { payment: { order: { id: orderId } }, lines: [{ inventory: { product: { sku: "MUG-1" } } }] }]);
  const seen = await data(node, `query ($id: ID!) { myOrders { nodes { id } } orderHistory(id: $id, first: 1) { traceId event { __typename } } none: order(id: "none") { id } }`, { id: orderId }, as("dee"));
  assert.deepEqual(seen, { myOrders: { nodes: [{ id: orderId }] }, orderHistory: [{ traceId: trace, event: { __typename: "OrderPlaced" } }], none: null });
});

testWithApps("a connection goes on behind any row, also when rows before it have come and gone", async () => {
  const page = async (first, after) => (await data(node, `query ($first: Int, $after: String) { searchProducts(category: "paged", first: $first, after: $after) {
    edges { cursor node { name } } nodes { name } pageInfo { hasNextPage hasPreviousPage endCursor } } }`, { first, after })).searchProducts;
  const create = async (name) => (await data(node, `mutation ($input: ProductCreateInput!) { productCreate(input: $input) { id } }`,
    { input: { sku: `P-${name}`, name, category: "paged", price: { minor: 1, currency: "USD" } } })).productCreate.id;
  const ids = [];
  for (const name of "cdefgh") ids.push(await create(name));
  const rest = async (after) => {
    const { nodes, edges, pageInfo } = await page(2, after);
    assert.deepEqual(edges.map((one) => one.node), nodes);
    assert.equal(pageInfo.hasPreviousPage, after !== null);
    return nodes.map((one) => one.name).join("") + (pageInfo.hasNextPage ? await rest(pageInfo.endCursor) : "");
  };
  assert.equal(await rest(null), "cdefgh");
  const { edges } = await page(6);
  for (const [i, { cursor }] of edges.entries()) assert.equal(await rest(cursor), "cdefgh".slice(i + 1));
  await data(node, `mutation ($id: ID!) { productRemove(id: $id) { id } }`, { id: ids[1] });
  assert.equal(await rest(edges[1].cursor), "efgh");
  for (const name of "ab") await create(name);
  assert.equal(await rest(edges[2].cursor), "fgh");
  for (const [wrong, code] of [[`after: "~x"`, "cursor_invalid"], [`after: "x"`, "cursor_invalid"], ["first: 101", "above_max"], ["first: -1", "number_out_of_range"]])
    assert.equal(codeOf(await ask(node, `{ searchProducts(${wrong}) { lag } }`)), code, wrong);
});

test("every kind of field is taken and told as REST has it", async () => {
  const capital = (name) => name.replace(/[A-Z]/, "_$&").toUpperCase(), item = (one) => ({ ...one, colour: capital(one.colour) });
  const input = { ...everything, colour: "RED", colours: ["BLUE", "RED"], item: item(everything.item), items: everything.items.map(item) };
  const type = (await schemaOf(mirror)).getType("SampleEverythingInput"), row = "{ sku price { minor currency } colour }";
  const fields = Object.keys(everything).map((name) => name + ({ item: row, items: row, plain: row, choice: "{ ... on SampleRight { name } }" }[name] ?? ""));
  const literal = graphql.print(graphql.astFromValue(input, type));
  for (const [id, head, said] of [["variable", "($it: SampleEverythingInput)", "$it"], ["literal", "", literal]]) {
    const told = await data(mirror, `mutation ${head} { sampleStore(id: "${id}", input: {everything: ${said}}) { sample { everything { ${fields} } } } }`, { it: input });
    assert.deepEqual(told.sampleStore.sample.everything, { ...input, choice: { name: "r" } });
    assert.deepEqual((await (await rest(mirror, "GET", `/api/samples/${id}`)).json()).everything, everything);
  }
  const left = await data(mirror, `mutation { sampleStore(id: 7, input: {everything: {words: "one"}}) { id sample { everything { small count colour on at tags words item { sku } } } } }`);
  assert.deepEqual(left.sampleStore, { id: "7", sample: { everything: { small: -7, count: 1, colour: "DARK_GREEN", on: true, at: null, tags: null, words: ["one"], item: null } } });
  for (const it of [{ tiny: 1.5 }, { medium: 2 ** 31 }, { colour: "red" }, { secret: "s" }, { words: [null] }, { choice: {} }, { item: {} }, 7])
    assert.equal(codeOf(await ask(mirror, `mutation ($it: SampleEverythingInput) { sampleStore(id: "x", input: {everything: $it}) { id } }`, { it })), "wrong_variable", JSON.stringify(it));
});

test("a contract keeps the names that it has chosen", async () => {
  const told = await data(mirror, `mutation { queryGetState(id: "a", input: {id: 3, version: "a", truths: [NULL], outer: {inner: {nothing: {}}}}) {
    query { id bvId bvVersion versionQuery { version } truths outer { ... on QueryInnerMember { value { __typename } } } } } }`);
  assert.deepEqual(told.queryGetState.query, { id: 3, bvId: "a", bvVersion: 1, versionQuery: { version: "a" }, truths: ["NULL"], outer: { value: { __typename: "QueryNothing" } } });
});

test("operations are counted by their fields, whatever a client calls them", async () => {
  const count = () => Promise.all(["total", "refused_total"].map((what) => metric(node, `graphql_operations_${what}{operation="Query.searchProducts"}`)));
  const [calls, refused] = await count();
  await ask(node, "query Mine { a: searchProducts { lag } b: searchProducts(first: 0) { lag } }");
  assert.deepEqual(await count(), [calls + 2, refused + 1]);
});
