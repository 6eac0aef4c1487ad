// How a node serves pages, tried with applications of the test's own.
// covers: protocols/web/*.cpp
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { eventually, program, startNode, Visitor } from "../access/clients/node.mjs";

const folder = mkdtempSync(join(tmpdir(), "bv-web-"));
after(() => rmSync(folder, { recursive: true }));
const page = (title, ...metas) => `<title>${title}</title>${metas.map(([name, content]) => `<meta name="${name}" content="${content}">`).join("")}<body></body>`;
for (const [name, text] of Object.entries({
  "stall/index.html": page("Stall", ["bv-needs", "cart product"], ["bv-first", "SearchCatalogue?limit=1&text=trap"]),
  "office/index.html": page("Office", ["bv-first", "ListOrders"]),
  "zoo/index.html": page("Zoo", ["bv-needs", "cart zebra"]),
  "typo/index.html": page("Typo", ["bv-first", "SearchCatalog"]),
  "assets/a-1234.js": "export {};",
  "openapi.json": "{}",
  ".secret": "no",
  ".git/config": "no",
})) {
  mkdirSync(dirname(join(folder, "pages", name)), { recursive: true });
  writeFileSync(join(folder, "pages", name), text);
}
const node = await startNode({ BV_WEB_FOLDER: join(folder, "pages") });
const get = (path) => fetch(node.url + path);
// As a browser reads it: up to the first end of a script.
const startOf = (html) => JSON.parse(html.match(/id="bv-start">(.*?)<\/script/is)[1]);
const staff = await Visitor.invited(node, "sam@shop.example", "--role", "staff");

test("a page comes at every address of its application, and says who asks", async () => {
  const answer = await get("/stall/orders/7/return"), start = startOf(await answer.text());
  assert.match(answer.headers.get("content-security-policy"), /default-src 'none'; script-src 'self'; style-src 'self';/);
  assert.equal(answer.headers.get("cache-control"), "private, no-cache");
  assert.deepEqual([start.believesNames, start.proof, start.first], [false, "nothing", undefined]);
  assert.deepEqual(start.applications, [{ address: "/office", title: "Office" }, { address: "/stall", title: "Stall" }]);
  await staff.go("/stall/");
  assert.equal(startOf(staff.page).principal, staff.id);
  assert.ok(startOf(staff.page).roles.includes("staff"));
});

test("the first answer is in the page, and a text in it can't end its element", async () => {
  const name = "Trap </ScRiPt><script>alert(1)</script><!--", { key } = node.bv("access", "key", "filler", "--role", "staff");
  const made = await fetch(`${node.url}/api/catalog/products`, {
    method: "POST", headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
    body: JSON.stringify({ sku: "T", name, category: "c", price: { minor: 1, currency: "USD" } }),
  });
  assert.equal(made.status, 201);
  const item = await eventually("it is listed", async () => startOf(await (await get("/stall")).text()).first.items[0]);
  assert.equal(item.name, name);
});

test("the first answer is only for who may ask for it", async () => {
  assert.equal(startOf(await (await get("/office")).text()).first, undefined);
  await staff.go("/office");
  assert.deepEqual(startOf(staff.page).first.items, []);
});

test("files have their types, and those with a hash are kept", async () => {
  const answer = await get("/assets/a-1234.js");
  assert.deepEqual([await answer.text(), answer.headers.get("content-type")], ["export {};", "text/javascript; charset=utf-8"]);
  assert.match(answer.headers.get("cache-control"), /immutable/);
});

test("not served: what lacks its types or its query, what is hidden, and what the node has itself", async () => {
  for (const path of ["/zoo", "/typo", "/.secret", "/.git/config"]) assert.equal((await get(path)).status, 404, path);
  assert.ok((await (await get("/openapi.json")).json()).paths);
  for (const path of ["/typo", "/openapi.json"]) assert.match(node.log(), new RegExp(`a page is not served.*${path}`));
});

test("a node whose folder of pages is not there does not start, and says so", () => {
  const env = { ...process.env, BV_WEB_FOLDER: join(folder, "none"), BV_NODE_DATA_DIR: join(folder, "data"), BV_HTTP_LISTEN: "127.0.0.1:0", BV_RPC_LISTEN: "127.0.0.1:0" };
  const { status, stdout, stderr } = spawnSync(program, ["node"], { env, encoding: "utf8", timeout: 120_000 });
  assert.ok(status > 0);
  assert.match(stdout + stderr, /\[web\] folder .*none: No such file or directory/);
});
