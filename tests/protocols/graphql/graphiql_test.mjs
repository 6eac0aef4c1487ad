// GraphiQL in Chromium.
// covers: protocols/http/pages/assets.cpp
import assert from "node:assert/strict";
import { test } from "node:test";
import { rest, startBrowser, startShop } from "../http/typed/servers.mjs";

const node = await startShop(), browser = await startBrowser();

test("GraphiQL asks nobody but the node, knows the schema, runs a query and follows a subscription", async () => {
  const page = await browser.newPage(), wrong = [];
  page.on("request", (asked) => /^(data:|http:\/\/localhost:)/.test(asked.url()) || wrong.push(asked.url()));
  page.on("console", (said) => said.type() === "error" && wrong.push(said.text()));
  page.on("pageerror", (why) => wrong.push(why.message));
  await page.goto(`${node.url}/graphiql`);
  const type = (editor, text) => page.locator(`${editor} .CodeMirror:visible`).first().evaluate((element, value) => element.CodeMirror.setValue(value), text);
  // The editor looks at what was typed a moment later; then its tab has the name.
  const run = async (kind, name, fields) => {
    await type(".graphiql-query-editor", `${kind} ${name} { ${fields} }`);
    await page.locator(".graphiql-tab", { hasText: name }).waitFor();
    await page.locator(".graphiql-execute-button").click();
  };
  const shown = (text) => page.locator(".result-window").getByText(text).first();

  await page.getByRole("button", { name: /Documentation Explorer/ }).click();
  await page.getByRole("link", { name: "Mutation" }).first().click();
  await page.getByRole("link", { name: "cartAddItem", exact: true }).waitFor();
  await type(".graphiql-editor-tool", '{"X-User-Id": "ada"}');
  await run("query", "Look", 'cart { id } searchProducts(text: "mug") { nodes { name } }');
  for (const text of ['"ada"', "Enamel mug"]) await shown(text).waitFor();
  await rest(node, "POST", "/api/cart/items", { sku: "MUG-1" });
  await run("subscription", "Listen", 'cartEvents(id: "ada", after: "") { type }');
  await shown("ecommerce.cart.item_added.v1").waitFor();
  assert.deepEqual(wrong, []);
});
