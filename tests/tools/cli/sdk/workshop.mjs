// A folder in which clients are made and compiled, real nodes, and a proxy that spoils what it is told to.
// Arguments of each test: the program, sdk_dump, node_modules with TypeScript, node_modules with playwright-core.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { pipeline } from "node:stream";
import { after } from "node:test";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { devMode, eventually, startNode } from "../../../protocols/access/clients/node.mjs";

export { eventually };
export const [program, dump, modules, browserModules] = process.argv.slice(2).map((path) => resolve(path));
export const root = fileURLToPath(new URL("../../../..", import.meta.url));
export const library = (name, from) => createRequire(join(from, "any.js"))(name);
const ts = library("typescript", modules);

export const folder = mkdtempSync(join(tmpdir(), "bv-sdk-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

export function put(name, text) {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}
put("package.json", `{"type": "module"}`);

export const output = (command, ...words) => execFileSync(command, words, { encoding: "utf8" });

/** What `tsc --strict` and its further checks say against the files: for a browser, or with `forNode` for Node alone. */
export function complaints(files, forNode = false) {
  const { options } = ts.convertCompilerOptionsFromJson({
    strict: true, exactOptionalPropertyTypes: true, noUncheckedIndexedAccess: true, noPropertyAccessFromIndexSignature: true,
    noUnusedLocals: true, noUnusedParameters: true, noImplicitReturns: true, erasableSyntaxOnly: true, verbatimModuleSyntax: true,
    isolatedModules: true, skipLibCheck: true, noEmit: true, target: "es2022", module: "nodenext", typeRoots: [join(modules, "@types")],
    ...(forNode ? { lib: ["es2022"], types: ["node"] } : { lib: ["es2022", "dom"], types: [] }),
  }, folder);
  return ts.formatDiagnostics(ts.getPreEmitDiagnostics(ts.createProgram(files, options)), ts.createCompilerHost(options));
}

export const compiled = (text) =>
  ts.transpileModule(text, { compilerOptions: { target: "es2022", module: "es2022", removeComments: true } }).outputText;

/** Leaves NAME.ts and NAME.js in the folder. */
export function load(name, text) {
  put(`${name}.ts`, text);
  return import(put(`${name}.js`, compiled(text)));
}

export const accepted = (result) => (assert.equal(result.ok, true, inspect(result)), result.value);

export async function all(iterable) {
  const seen = [];
  for await (const one of iterable) seen.push(one);
  return seen;
}

/** With the sample data. Its URL has no host name, which could select a tenant. */
export async function startShop(settings = {}) {
  const node = await startNode({ ...devMode, BV_NODE_SAMPLE_DATA: "true", ...settings });
  return { ...node, url: `http://${node.address}` };
}

/** The shelves are filled by a reaction, a moment after the products are there. */
export const stocked = (client, sku) => eventually(`${sku} is in stock`, async () => (await client.state(`inventory/${sku}`)).value?.received > 0);

/** What a proxy can do with a request. Each is given the answer to write, and a function that gets the node's. */
export const pass = async (answer, ask) => {
  const told = await ask();
  answer.writeHead(told.statusCode, told.rawHeaders).flushHeaders();
  pipeline(told, answer, () => {});
};
export const dropAnswer = async (answer, ask) => ((await ask()).destroy(), answer.destroy());
export const dropRequest = (answer) => answer.destroy();
export const hang = () => {};
export const say = (status, headers, body) => (answer) => answer.writeHead(status, headers).end(body);
export const refuse = (status, code, headers) =>
  say(status, { "Content-Type": "application/problem+json", ...headers }, JSON.stringify({ status, code, detail: "said the proxy" }));

/** Does with each request what is next in `plan`, else `otherwise`; `seen` has them all. */
export async function startProxy(node) {
  const proxy = { node, plan: [], otherwise: pass, seen: [] };
  const server = createServer(async (asked, answer) => {
    try {
      const seen = { method: asked.method, url: asked.url, headers: asked.headers, at: performance.now(), closed: false };
      answer.on("close", () => (seen.closed = true));
      seen.body = Buffer.concat(await all(asked)).toString();
      proxy.seen.push(seen);
      const ask = () => new Promise((told, failed) => {
        request({ host: "127.0.0.1", port: proxy.node.port, method: asked.method, path: asked.url, headers: asked.headers, agent: false }, told)
          .on("error", failed).end(seen.body);
      });
      await (proxy.plan.shift() ?? proxy.otherwise)(answer, ask, seen);
    } catch {
      answer.destroy();
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  after(() => (server.closeAllConnections(), server.close()));
  return Object.assign(proxy, {
    url: `http://127.0.0.1:${server.address().port}`,
    expect: (...plan) => Object.assign(proxy, { plan, otherwise: pass, seen: [] }),
  });
}
