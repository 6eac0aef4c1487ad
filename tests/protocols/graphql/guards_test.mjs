// What is refused before it runs, persisted documents, and who may know the schema.
// covers: protocols/graphql/engine.cpp, protocols/graphql/persisted.cpp, protocols/graphql/protocol.cpp, protocols/graphql/run/plan.cpp
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually, folder, program, put, root, startNode, startShop } from "../http/typed/servers.mjs";
import { ask, codeOf, data, introspection, post } from "./client.mjs";

const node = await startShop();
const times = (count, make) => Array.from({ length: count }, (_, i) => make(i)).join(" ");
const nested = (count, open, inner) => open.repeat(count) + inner + "}".repeat(count * open.split("{").length - count);
const sha256 = (text) => createHash("sha256").update(text).digest("hex");

test("deep, wide, cyclic and endless documents are refused, each in a moment and in little memory", async () => {
  const doubling = (type, body) => times(40, (i) => `fragment F${i} on ${type} { ${body(`...F${i + 1}`)} }`) + `fragment F40 on ${type} { __typename }`;
  const refused = [
    ["too_deep", `{ product(id: 1) { ${nested(15, "inventory { product {", "id")} } }`],
    ["too_deep", "{a".repeat(100_000)],
    ["too_deep", `{ cart(id: ${"[".repeat(100_000)}) { id } }`],
    ["too_deep", `query ($a: ${"[".repeat(100_000)}) { cart { id } }`],
    ["too_deep", `{ ...F0 } ${times(1000, (i) => `fragment F${i} on Query { ...F${i + 1} }`)} fragment F1000 on Query { __typename }`],
    ["too_many_tokens", `{ ${"__typename ".repeat(150_000)} }`],
    ["too_many_tokens", `{ __typename ${"@a ".repeat(500_000)} }`],
    ["too_many_aliases", `{ ${times(101, (i) => `a${i}: __typename`)} }`],
    ["too_many_aliases", `{ ${times(11, (i) => `a${i}: cart { ...F }`)} } fragment F on Cart { ${times(10, (i) => `b${i}: id`)} }`],
    ["too_many_fields", `{ product(id: 1) { ...F0 } } ${doubling("Product", (next) => `a: inventory { product { ${next} } } b: inventory { product { ${next} } }`)}`],
    ["fragment_cycle", "{ ...A } fragment A on Query { ...B } fragment B on Query { ...A }"],
    ["introspection_too_deep", `{ __schema { types { ${nested(3, "fields { type {", "name")} } } }`],
    ["too_costly", `{ ${times(20, (i) => `a${i}: __schema { ...All }`)} } fragment All on __Schema { types { fields { args { type { ofType { ofType { name } } } } type { ofType { ofType { ofType { name } } } } } inputFields { type { name } } enumValues { name } } }`],
    ["too_costly", "{ listOrders(first: 100) { nodes { order { lines { inventory { product { inventory { id } } } } } } } }"],
    ["too_costly", "{ cartHistory(first: 2147483647) { version } }"],
    ["too_many_values", `subscription ($t: [String!]) { events(types: $t) { type } }`, { t: Array(300_000).fill("") }],
    ["entity_in_subscription", "subscription { cartEvents { event { ... on CartItemAdded { line { inventory { id } } } } } }"],
    // These are harmless, and must stay so.
    [undefined, `{ ...F0 } ${doubling("Query", (next) => `${next} ${next}`)}`],
    [undefined, `{ ${"cart { id } ".repeat(2400)} }`],
    [undefined, `{ __typename ${"#\n,".repeat(400_000)} }`],
  ];
  const before = node.residentBytes();
  for (const [code, query, variables] of refused) {
    const begun = performance.now(), answer = await ask(node, query, variables);
    assert.deepEqual([codeOf(answer), "data" in answer], [code, !code], query.slice(0, 200));
    assert.ok(performance.now() - begun < 2000, query.slice(0, 200));
  }
  for (let i = 0; i < 300; ++i) await data(node, `{ ${"__typename ".repeat(9000)} } # ${i}`);
  assert.ok(node.residentBytes() - before < 200 << 20, `${node.residentBytes() - before} bytes more`);
});

test("what only shows while it runs is bounded then", async () => {
  const small = await startShop({ BV_GRAPHQL_ENTITIES_MAX: "3", BV_GRAPHQL_ANSWER_SIZE_BYTES_MAX: "5000" });
  const some = await ask(small, "{ searchProducts(first: 5) { nodes { inventory { id } } } }");
  assert.deepEqual(some.data.searchProducts.nodes.map((one) => one.inventory !== null), [true, true, true, false, false]);
  assert.deepEqual(some.errors.map((one) => [one.extensions.code, one.path]), [3, 4].map((i) => ["too_many_entities", ["searchProducts", "nodes", i, "inventory"]]));
  const none = await ask(small, introspection);
  assert.deepEqual([none.data, codeOf(none)], [null, "answer_too_large"]);
});

test("the examples of docs/api/graphql.md are within the limits, and the answer says what it has cost", async () => {
  const examples = [...readFileSync(join(root, "docs/api/graphql.md"), "utf8").matchAll(/```graphql\n(?!subscription)(.*?)```/gs)];
  assert.ok(examples.length >= 2);
  for (const [, query] of examples) await data(node, query);
  assert.deepEqual((await ask(node, "{ a: searchProducts(first: 7) { nodes { inventory { id } } } }")).extensions.cost, { requested: 10 + 1 + 7 * (1 + 10 + 1), maximum: 25000, depth: 4, aliases: 1 });
});

test("a document is known by its hash once it was sent with it", async () => {
  const query = "{ cart { id } } # persisted", extensions = { persistedQuery: { version: 1, sha256Hash: sha256(query) } };
  const byHash = async () => (await fetch(`${node.url}/api/graphql?extensions=${JSON.stringify(extensions)}`, { headers: { "x-user-id": "ada" } })).json();
  assert.equal(codeOf(await (await post(node, { query: "{ __typename }", extensions })).json()), "wrong_hash");
  assert.equal((await byHash()).errors[0].message, "PersistedQueryNotFound");
  await post(node, { query, extensions });
  assert.deepEqual((await byHash()).data, { cart: { id: "ada" } });
});

test("with persisted_only nothing runs but the file's documents, and a wrong one ends the start", async () => {
  const query = "query Mine { cart { id } }", file = put("persisted.json", `\ufeff{\r\n"mine": ${JSON.stringify(query)}}\r\n`);
  const closed = await startShop({ BV_GRAPHQL_PERSISTED: file, BV_GRAPHQL_PERSISTED_ONLY: "true" });
  const told = async (body) => (await post(closed, body)).json(), by = (text) => ({ persistedQuery: { version: 1, sha256Hash: sha256(text) } });
  for (const body of [{ documentId: "mine" }, { extensions: by(query) }, { query }]) assert.deepEqual((await told(body)).data, { cart: { id: "ada" } });
  assert.equal(codeOf(await told({ query: "{ __typename }", extensions: by("{ __typename }") })), "persisted_only");
  assert.equal(codeOf(await told({ extensions: by("{ __typename }") })), "PERSISTED_QUERY_NOT_FOUND");
  for (const [text, told] of [[`{"a": "{\\n cart { nothing } }"}`, /'a', line 2: Cart has no field 'nothing'/], ["[]", /it has an array/], [`{"a": 1}`, /'a' is not a document/]]) {
    const env = { ...process.env, BV_NODE_DATA_DIR: join(folder, "refused"), BV_HTTP_LISTEN: "127.0.0.1:0", BV_RPC_LISTEN: "127.0.0.1:0", BV_GRAPHQL_PERSISTED: put("wrong.json", text) };
    const done = spawnSync(program, ["node"], { env, encoding: "utf8", timeout: 60_000 });
    assert.equal(done.status, 2, done.stderr);
    assert.match(done.stderr + done.stdout, told);
  }
});

test("in auth mode jwt the schema is told by scope or policy; refusals are audited, and limits count what is asked", async () => {
  const policy = put("schema.cedar", `permit (principal in Role::"staff", action == Action::"node.schema", resource);`);
  const checked = await startNode({ BV_ACCESS_POLICIES: policy, BV_RATES_COMMANDS_PER_PRINCIPAL: "1" });
  const as = (who, role) => ({ authorization: `Bearer ${checked.bv("access", "key", who, "--role", role).key}` });
  const customer = as("ann", "customer"), staff = as("sam", "staff");
  for (const [headers, code] of [[{ authorization: "" }, "login_required"], [customer, "scope_missing"]]) {
    for (const query of [introspection, `{ __type(name: "Cart") { name } }`]) assert.equal(codeOf(await ask(checked, query, {}, headers)), code);
    for (const path of ["/docs/graphql", "/docs/schema.graphql", "/docs/grpc"]) assert.equal((await (await fetch(checked.url + path, { headers })).json()).code, code);
    assert.deepEqual(await data(checked, "{ __typename }", {}, headers), { __typename: "Query" });
    assert.doesNotMatch((await ask(checked, "{ crat { id } }", {}, headers)).errors[0].message, /cart/);
  }
  await data(checked, introspection, {}, staff);
  assert.match((await ask(checked, "{ crat { id } }", {}, staff)).errors[0].message, /did you mean 'cart'/);
  const expired = await post(checked, { query: "{ __typename }" }, { authorization: "Bearer made.up.token" });
  assert.deepEqual([expired.status, expired.headers.get("www-authenticate")?.split(" ")[0], codeOf(await expired.json())], [401, "Bearer", "bad_token"]);
  const limited = await post(checked, { query: "mutation { a: cartClear { id } b: cartClear { id } }" }, customer), told = await limited.json();
  assert.deepEqual([told.data, codeOf(told), told.errors[0].extensions.retryAfterMs > 0], [{ a: { id: "ann" }, b: null }, "rate_limited", true]);
  assert.match(limited.headers.get("ratelimit"), /^"commands";r=0/);
  await eventually("the refusal is in the audit trail", async () => (await checked.bvMeanwhile("audit", "export")).stdout.split("\n").some((line) => /node\.schema/.test(line) && /"graphql"/.test(line) && /"ann"/.test(line)));
});
