// Who the TypeScript client is to a node in auth mode jwt: by a key, a cookie, a host; and in Chromium.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { accepted, browserModules, compiled, dropAnswer, folder, library, load, output, pass, program, refuse, startShop, startProxy, stocked } from "./workshop.mjs";

const text = output(program, "client", "ts"), { connect } = await load("shop", text);
const proxy = await startProxy();
const node = (proxy.node = await startShop({
  BV_AUTH_MODE: "jwt", BV_ACCESS_URL: proxy.url, BV_ACCESS_KEY_FILE: join(folder, "access.keys"), BV_ACCESS_TENANTS: "acme localhost",
}));
const key = (...more) => node.bv("access", "key", "boss", "--role", "admin", ...more).key;
const boss = connect({ url: node.url, token: key() });
await stocked(boss, "MUG-1");

test("a token says who asks and in which tenant; without one the host does", async () => {
  const acme = connect({ url: node.url, token: key("--tenant", "acme") });
  accepted(await acme.ask("product/anvil", "create", { sku: "ANVIL-1", name: "Anvil", category: "tools", price: { minor: 900, currency: "USD" } }));
  assert.equal((await boss.state("product/anvil")).code, "not_found");
  assert.equal(accepted(await connect({ url: `http://localhost:${node.port}` }).state("product/anvil")).name, "Anvil");
  assert.equal((await connect({ url: node.url }).state("cart")).code, "login_required");
});

test("a token's function is asked before each attempt", async () => {
  const tokens = ["old", key()];
  proxy.expect(refuse(503, "later"));
  accepted(await connect({ url: proxy.url, token: async () => tokens.shift() }).query("ListSagas"));
  assert.equal(proxy.seen[0].headers.authorization, "Bearer old");
});

test("a guest's cookie is his cart, also from Node", async () => {
  const greeted = await fetch(`${proxy.url}/auth/guest`, { method: "POST", headers: { Origin: proxy.url } });
  const guest = connect({ url: proxy.url, cookie: greeted.headers.get("set-cookie").split(";")[0] });
  assert.match(accepted(await guest.ask("cart", "addItem", { sku: "MUG-1" })).id, /^guest-/);
  assert.equal((await guest.query("ListSagas")).ok, false);
});

test("in Chromium a guest's command acts once although its answers are lost, and his stream goes on after a cut", async (t) => {
  const browser = await library("playwright-core", browserModules).chromium.launch({
    executablePath: process.env.PATH.split(delimiter).map((place) => join(place, "chromium")).find(existsSync),
    args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
  });
  t.after(() => browser.close());
  let streams = [], toDrop = 3;
  proxy.expect().otherwise = (answer, ask, { url }) => {
    if (url === "/") return answer.writeHead(200, { "Content-Type": "text/html" }).end("<title>shop</title>");
    if (url === "/shop.js") return answer.writeHead(200, { "Content-Type": "text/javascript" }).end(compiled(text));
    if (url.startsWith("/api/events/stream")) streams.push(answer);
    if (url !== "/api/cart/items" || toDrop-- <= 0) return pass(answer, ask);
    streams[0].destroy();
    return dropAnswer(answer, ask);
  };
  const page = await browser.newPage();
  await page.goto(proxy.url);
  const seen = await page.evaluate(async () => {
    await fetch("/auth/guest", { method: "POST" });
    const shop = (await import("/shop.js")).connect({ retryForMs: 120_000 }), events = await shop.follow({ types: ["cart"] }), heard = [];
    const added = await shop.ask("cart", "addItem", { sku: "MUG-1" }), refused = await shop.ask("cart", "addItem", { sku: "NONE" });
    const { version } = await shop.state("cart");
    await shop.ask("cart", "clear", {}, { ifVersion: version });
    for await (const event of events) if (heard.push(event.eventType) === 2) break;
    return { repeated: added.repeated, refused: refused.code, version, heard };
  });
  assert.deepEqual(seen, { repeated: true, refused: "product_unknown", version: 1, heard: ["ecommerce.cart.item_added.v1", "ecommerce.cart.cleared.v1"] });
  assert.equal(streams.length, 2);
});
