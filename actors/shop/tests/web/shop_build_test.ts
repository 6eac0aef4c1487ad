// What the storefront is made of: its weight, and its German.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { german } from "../../web/shop/words/german";
import { english } from "../../web/shop/words/english";
import { startNode } from "../../../../tests/protocols/access/clients/node.mjs";

const firstPageBytesMax = 40_000;

test("the first page has at most 40 KB of JavaScript, gzipped", async (t) => {
  const { url } = await startNode(), text = async (path: string) => (await fetch(url + path)).text();
  const scripts = [...(await text("/shop")).matchAll(/(?:src|href)="([^"]+\.js)"/g)].map(([, path]) => path!);
  const bytes = (await Promise.all(scripts.map(text))).reduce((sum, code) => sum + gzipSync(code).length, 0);
  t.diagnostic(`${bytes} bytes in ${scripts.length} files`);
  assert.ok(scripts.length > 0 && bytes <= firstPageBytesMax, `${bytes} bytes`);
});

/** The texts of all that the shop imports, late too. The client is made by the build, and has none. */
function sources(): string[] {
  const files = new Set([join(process.env["BV_ROOT"]!, "actors/shop/web/shop/main.tsx")]), texts: string[] = [];
  for (const file of files) {
    texts.push(readFileSync(file, "utf8"));
    for (const [, path] of texts.at(-1)!.matchAll(/(?:from |import\()"(\.[^"]+)"/g))
      for (const one of [".ts", ".tsx"].map((end) => join(dirname(file), path! + end))) if (existsSync(one) && !one.endsWith("/client.ts")) files.add(one);
  }
  return texts;
}

test("every text has its German, with the same blanks", () => {
  const said = new Set(sources().flatMap((code) => [...code.matchAll(/\bt\("([^"]+)"/g)].map(([, text]) => text!)));
  assert.ok(said.has("Close") && said.has("Request the return"), "the design system and late views are looked at");
  assert.deepEqual([...said, ...Object.keys(english)].filter((text) => !Object.hasOwn(german, text)), []);
  const blanks = (text: string) => String(text.match(/\{\w+\}/g)?.sort());
  assert.deepEqual(Object.entries(german).filter(([text, its]) => blanks(text) !== blanks(its)), []);
});
