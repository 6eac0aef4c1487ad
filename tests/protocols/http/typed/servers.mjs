// A shop in auth mode dev, and the mirror server. Arguments of each test: the program, node_modules, mirror_server.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { devMode, eventually, modules, program, startNode } from "../../access/clients/node.mjs";

export { eventually, modules, program, serve, startBrowser, startNode } from "../../access/clients/node.mjs";
export const require = createRequire(join(modules, "any.js"));
export const root = fileURLToPath(new URL("../../../..", import.meta.url));
export const mirrorProgram = resolve(process.argv[4]);

/** Options of a test that measures memory. The environment cannot tell: Meson 1.7 sets ASAN_OPTIONS for every build. */
export const measuresMemory = {
  skip: /^build: instrumented$/m.test(execFileSync(program, ["--version"], { encoding: "utf8" })) && "sanitizers keep freed memory",
};

export const folder = mkdtempSync(join(tmpdir(), "bv-typed-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
export function put(name, text) {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

export const rest = (server, method, path, body, headers = {}) => fetch(server.url + path, {
  method, body: body && JSON.stringify(body), headers: { "content-type": "application/json", "x-user-id": "ada", ...headers },
});

/** Whether the program was built without some application. */
export const isBare = Boolean(process.env.BV_BARE);
/** Like `test`, but omitted when the program lacks applications. */
export const testWithApps = isBare ? () => {} : test;

/** A bare node with the fixture domain. */
export const startFixture = (settings = {}) => startNode({ ...devMode, BV_NODE_APPS: "none", BV_LUA_FILES: join(root, "tests/fixture/fixture.lua"),
  BV_PAYMENTS_APPROVE_PERCENT: undefined, ...settings });

export async function startShop(settings = {}) {
  const node = await startNode({ ...devMode, BV_NODE_SAMPLE_DATA: "true", ...settings });
  await eventually("it is on the shelves", async () => (await (await rest(node, "GET", "/api/inventory?limit=200")).json()).items.some((one) => one.sku === "MUG-1" && one.onSale && one.available > 0));
  return node;
}

/** `sample` has all that a contract can say, `query` all that could get in the way. */
export const mirrored = join(folder, "contracts");
for (const path of ["protocols/schema/bv.capnp", "protocols/schema/common.capnp", "tests/base/schema/fixtures/sample.capnp", "tests/protocols/http/typed/contracts/clash.capnp"])
  put(`contracts/${basename(path)}`, readFileSync(join(root, path)));

export async function startMirror() {
  const child = spawn(mirrorProgram, [mirrored], { stdio: ["pipe", "pipe", "inherit"] }), ended = once(child, "exit");
  after(async () => {
    child.stdin.end();
    assert.equal((await ended)[0], 0);
  });
  const [port] = await once(createInterface(child.stdout), "line");
  return { address: `127.0.0.1:${port}`, url: `http://127.0.0.1:${port}` };
}

/** A state of `sample` as REST has it, with something in each field. */
export const everything = {
  flag: true, tiny: -128, small: 0, medium: -2147483648, large: -9007199254740991, byte: 255, word: 65535, count: 10, huge: 9007199254740991, ratio: 0.5, exact: -1.25e100,
  note: "é😀\"\\\n", blob: "AAH/", colour: "red", at: "1969-12-31T23:59:59.250Z", item: { sku: "a", price: { minor: 1, currency: "USD" }, colour: "blue" }, nickname: "ab",
  items: [{ sku: "b", price: { minor: 2, currency: "EUR" }, colour: "darkGreen" }], plain: [], words: ["", "x"], numbers: [-1, 0, 300], flags: [true, false],
  colours: ["blue", "red"], blobs: ["", "AA=="], reals: [0.1], signed: -5, tags: [], on: false, wide: [1, 4294967296], choice: { right: { name: "r" } }, owner: "ada",
};

/** The examples of a manual page. */
export async function examplesAt(server, path) {
  const entities = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"', "&#39;": "'" };
  const page = await (await fetch(server.url + path)).text(), plain = (text) => text.replace(/&#?\w+;/g, (one) => entities[one]);
  assert.doesNotMatch(page, /<script|<b>/);
  return [...page.matchAll(/<h3 id="([^"]+)">.*?<pre class="call">(.*?)<\/pre><pre class="input">(.*?)<\/pre>/gs)]
    .map(([, name, call, input]) => ({ name, call: plain(call), input: JSON.parse(plain(input)) }));
}

export async function metric(node, line) {
  const found = (await (await fetch(`${node.url}/metrics`)).text()).split("\n").find((one) => one.startsWith(`bv_${line} `));
  return Number(found?.split(" ").at(-1) ?? 0);
}

/** So many changes of a product that has a long description: each event has about 4 KB. Gives its id. */
export async function makeBulkyEvents(node, count, begun) {
  const { id } = await (await rest(node, "POST", "/api/catalog/products", { sku: `BULK-${count}`, name: "Bulk", category: "bulk", description: "x".repeat(4000), price: { minor: 1, currency: "USD" } })).json();
  await begun(id);
  for (let done = 0; done < count; done += 50)
    await Promise.all(Array.from({ length: 50 }, async (_, i) => assert.ok((await rest(node, "PATCH", `/api/catalog/products/${id}`, { name: `Bulk ${done + i}` })).ok)));
  return id;
}
