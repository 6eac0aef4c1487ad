// The npm package graphql as judge: of validation, and of what an answer holds. BV_SEED=N tries other documents.
// covers: protocols/graphql/language/*.cpp, protocols/graphql/checks/*.cpp, protocols/graphql/run/inputs.cpp, protocols/graphql/run/writer.cpp
import assert from "node:assert/strict";
import { test } from "node:test";
import { everything, rest, startMirror, startShop } from "../http/typed/servers.mjs";
import { ask, codeOf, graphql, post, schemaOf } from "./client.mjs";
import { Author } from "./documents.mjs";

const first = Number(process.env.BV_SEED ?? 0) * 10_000, node = await startShop(), mirror = await startMirror();

/** Introspection does not tell what a scalar of one's own takes. */
async function judgeFor(server) {
  const schema = await schemaOf(server);
  const only = (name, fits) => (schema.getType(name).parseLiteral = (written) => (fits(written) ? written.value : undefined));
  only("Long", ({ kind, value }) => kind === "IntValue" && BigInt(value) >= -(2n ** 63n) && BigInt(value) < 2n ** 64n);
  for (const name of ["DateTime", "Base64"]) only(name, ({ kind }) => kind === "StringValue");
  only("JSON", () => false);
  return schema;
}

/** The names of the rules that it breaks. */
function broken(schema, text) {
  try {
    const document = graphql.parse(text);
    return graphql.validate(schema, document).length ? graphql.specifiedRules.filter((rule) => graphql.validate(schema, document, [rule]).length).map((rule) => rule.name) : [];
  } catch (why) {
    if (why instanceof graphql.GraphQLError) return [why.message.startsWith("Syntax") ? "syntax" : "SingleFieldSubscriptionsRule"];
    throw why;
  }
}

test("graphql's validate gives our verdict on 10,000 documents, and each of its rules decides some", async () => {
  const judges = [[node, await judgeFor(node)], [mirror, await judgeFor(mirror)]], decided = {}, differing = [];
  const fixed = [`{ __schema { types { fields { type { interfaces { possibleTypes { name } } } } } } }`, "{ __typename } type A { a: Int }",
    "{ ...A } fragment A on Query { ...A }", "query A { __typename } query A { __typename }", "{ __typename } query A { __typename }",
    "query ($a: Query) { __typename @skip(if: $a) }", "{ ... on Int { a } }"];
  for (let seed = first; seed < first + 10_000; ++seed) {
    const [server, schema] = judges[seed % 2], query = fixed[seed - first] ?? new Author(schema, seed, [0, 0.003, 0.01, 0.03][(seed >> 1) % 4]).document();
    // No operation has this name: so nothing runs, and what is valid is told just that.
    const ours = codeOf(await (await post(server, { query, operationName: "None" })).json()), rules = broken(schema, query);
    if ((ours === "unknown_operation") !== (rules.length === 0)) differing.push({ seed, ours, rules, query });
    for (const rule of rules.length ? rules : ["valid"]) decided[rule] = (decided[rule] ?? 0) + 1;
  }
  assert.deepEqual(differing.slice(0, 3), [], `${differing.length} differ`);
  assert.ok(decided.valid > 3000 && decided.valid < 7000, JSON.stringify(decided));
  assert.deepEqual(graphql.specifiedRules.map((rule) => rule.name).filter((name) => !decided[name]), []);
  console.log(decided);
});

test("graphql's execute gives our answer, to the order of its keys, on 1,000 queries", async () => {
  assert.ok((await rest(mirror, "POST", "/api/actors/sample/s/store", { everything })).ok);
  const schema = await judgeFor(mirror), capital = (name) => name.replace(/[A-Z]/, "_$&").toUpperCase();
  const told = JSON.parse(JSON.stringify(everything), (name, value) => (name === "colour" ? capital(value) : name === "colours" ? value.map(capital) : value));
  const rootValue = { sample: { id: "s", version: 1, gone: false, everything: { ...told, choice: { __typename: "SampleRight", name: "r" } } } };
  for (let seed = first, run = 0; run < 1000; ++seed) {
    const author = new Author(schema, seed, 0);
    const source = author.whole(author.operation("query", "", () => `{ sample(id: "s") { everything ${author.selections(schema.getType("SampleEverything"), 4)} ... ${author.selections(schema.getType("Sample"), 4)} } }`));
    if (graphql.validate(schema, graphql.parse(source)).length) continue;
    ++run;
    const theirs = await graphql.graphql({ schema, source, rootValue, variableValues: author.values });
    assert.equal(JSON.stringify((await ask(mirror, source, author.values)).data), JSON.stringify(theirs.data), `seed ${seed}: ${source}`);
  }
});

test("strings mean what they mean to graphql", async () => {
  for (const text of ['"\\"\\\\\\/\\b\\f\\n\\r\\t"', '"\\u00e9\\u{1F600}\\uD83D\\uDE00\\u20AC"', '"""\r\n\n   a\r\n\n    \\""" b\r  \n"""', '""" a\n  b\\n"""', '""""""']) {
    const told = await ask(mirror, `mutation { sampleStore(id: "t", input: {everything: {words: ${text}}}) { sample { everything { words } } } }`);
    assert.deepEqual(told.data.sampleStore.sample.everything.words, [graphql.parseValue(text).value], text);
  }
});
