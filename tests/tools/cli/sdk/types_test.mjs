// What `client ts` writes, to the compiler; and what the command says when it can't.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { accepted, compiled, complaints, dump, folder, load, output, program, put, root } from "./workshop.mjs";

const source = (path) => readFileSync(join(root, path), "utf8");
const shop = output(program, "client", "ts");

for (const path of ["protocols/schema/bv.capnp", "protocols/schema/common.capnp", "tests/base/schema/fixtures/sample.capnp", "tests/tools/cli/sdk/awkward.capnp"])
  put(`contracts/schema/${basename(path)}`, source(path));
// An aggregate in a file of each name that the hand-written part uses, and in files whose names are alike.
const words = new Set((source("tools/cli/sdk/api.ts") + source("tools/cli/sdk/runtime.ts")).match(/\b[A-Z]\w*/g));
const files = [...new Set([...words, "Aggregates", "Queries", "Client", "Blob", "default", "7", "a/twin", "b/twin", "b_twin", "b-twin"])];
files.forEach((name, number) => put(`contracts/${name}.capnp`, `@0xb1e7c0a1d5e0${(0x1000 + number).toString(16)};
  using Bv = import "/protocols/schema/bv.capnp"; $Bv.aggregate(name = "n${number}", domain = "d");
  struct State { f${number} @0 :Text; } struct Command { union { a @0 :State; b @1 :State; } } struct Event { union { a @0 :State; b @1 :State; } }`));
const contracts = join(folder, "contracts"), other = output(dump, "ts", contracts), exact = output(dump, "bigint", contracts);

/** A node that stores what it is sent, as the real one reads and writes it. */
function echoing() {
  const node = { fetch: async (_, { body }) => new Response((node.told = body ? output(dump, "echo", contracts, "sample", body) : node.told)) };
  return node;
}

test("the client passes tsc --strict for browsers and for Node; right uses do, wrong ones don't", () => {
  const own = files.map((_, number) => `export const n${number}: Aggregates["n${number}"]["state"] = { f${number}: "" };`);
  const all = [
    put("shop.ts", shop), put("other.ts", other), put("exact.ts", exact), join(folder, "own.ts"),
    ...["uses.ts", "other_uses.ts"].map((name) => put(name, source(`tests/tools/cli/sdk/${name}`))),
    ...["api.ts", "runtime.ts"].map((name) => put(name, source(`tools/cli/sdk/${name}`))),
  ];
  put("own.ts", `import type { Aggregates } from "./other.js";\n${own.join("\n")}`);
  assert.equal(complaints(all), "");
  assert.equal(complaints([all[0]], true), "");
  assert.doesNotMatch(shop, /^import /m);
});

test("docs are comments, whatever they say, and names bring nothing to run", async () => {
  assert.match(shop, /Adds a product to the cart[^/]*- `cart_full`: The cart has the maximum number of lines\.[^/]*\*\/\s+addItem: /);
  assert.match(other, /export const escaped/);
  const made = await load("other", other), asked = [];
  assert.deepEqual(Object.keys(made), Object.keys(await load("shop", shop)));
  await made.connect({ url: "http://127.0.0.1", fetch: async (url) => (asked.push(url), new Response("{}")) }).state("3_default");
  assert.deepEqual(asked, [`http://127.0.0.1/api/it's/"own"?`]);
});

test("types cost nothing at run time: of the contracts only routes are left", () => {
  // A bundler drops followLeaders unless the program imports it.
  const optional = /export function followLeaders.*?\n\}\n/s, essential = (text) => compiled(text).replace(optional, "");
  assert.ok(gzipSync(compiled(shop).match(optional)[0]).length < 1000);
  const code = essential(shop), withoutRoutes = (text) => text.replace(/const routes = \{.*?\n\};/s, "");
  assert.equal(withoutRoutes(code), withoutRoutes(essential(other)));
  const fixed = gzipSync(withoutRoutes(code)).length, routes = code.match(/: "[A-Z]+ \/api\//g).length;
  assert.ok(fixed < 4000, `${fixed} bytes packed without routes`);
  assert.ok(gzipSync(code).length - fixed < 16 * routes, `${gzipSync(code).length - fixed} bytes packed for ${routes} routes`);
});

test("what a node writes of every kind of field has the type that is said", async () => {
  const node = echoing(), client = (await load("other", other)).connect({ url: "http://127.0.0.1", fetch: node.fetch }), told = [];
  const item = { sku: "a", price: { minor: 1, currency: "USD" }, colour: "blue" };
  const full = {
    flag: true, large: -5, huge: 9n, ratio: 0.5, blob: "AAE=", at: new Date(1e12), item, nickname: "ab", items: [item], plain: [item], words: ["w"], numbers: [1],
    flags: [true], colours: ["red"], blobs: ["AA=="], reals: [1e300], tags: [], wide: [1], choice: { right: { name: "r" } }, owner: "o",
  };
  for (const everything of [{}, full]) {
    accepted(await client.ask("sample/s", "store", { everything }));
    told.push(node.told);
  }
  assert.equal(JSON.parse(node.told).everything.at, "2001-09-09T01:46:40.000Z");
  const text = `import type { Sample } from "./other.js";\nexport const told: Sample.State[] = [${told}];
    export const whole: Required<Sample.Everything> = ${JSON.stringify(JSON.parse(node.told).everything)};`;
  assert.equal(complaints([put("told.ts", text)]), "");
});

test("with --bigint all 64 bits go there and back, and texts that look like numbers stay", async () => {
  const client = (await load("exact", exact)).connect({ url: "http://127.0.0.1", fetch: echoing().fetch });
  const sent = { large: -(2n ** 63n), huge: 2n ** 64n - 1n, wide: [2n ** 53n + 1n, 2 ** 53 - 1], words: ['\\" 18446744073709551615', '{"$":"1"}'], exact: 1.5e300 };
  accepted(await client.ask("sample/s", "store", { everything: sent }));
  const { large, huge, wide, words, exact: real } = accepted(await client.state("sample/s")).everything;
  assert.deepEqual({ large, huge, wide, words, exact: real }, sent);
  assert.match(output(program, "client", "ts", "--bigint"), /type int64 = number \| bigint;/);
});

test("the command writes a file, or says why not", () => {
  const run = (...words) => spawnSync(program, ["client", ...words], { encoding: "utf8" }), file = join(folder, "out.ts");
  const unreached = run("ts", "--out", file, "--connect", join(folder, "no.sock"));
  assert.deepEqual([unreached.status, existsSync(file)], [1, false]);
  assert.match(unreached.stderr, /node_unreachable/);
  assert.deepEqual([run("ts", "--out", file).status, readFileSync(file, "utf8")], [0, shop]);
  const nowhere = run("ts", "--out", join(folder, "no/where.ts"));
  assert.equal(nowhere.status, 1);
  assert.match(nowhere.stderr, /client ts: write_failed: No such file or directory .*no\/where\.ts/);
  for (const words of [[], ["cobol"], ["ts", "--token", "t"], ["ts", "--connect", "no port"]]) assert.equal(run(...words).status, 2, words.join(" "));
});
