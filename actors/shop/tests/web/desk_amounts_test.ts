import assert from "node:assert/strict";
import { test } from "node:test";
import { parseAmount, typeAmount } from "../../../../protocols/web/shared/amounts";

const seed = Number(process.env["BV_SEED"] ?? 24), rounds = 3000;
const locales = ["en-US", "de-DE", "de-CH", "fr-FR", "en-IN", "es-ES", "ja-JP", "sv-SE", "pt-BR"];

let state = seed;
const below = (limit: number): number => Math.floor(((state = (state * 48271) % 0x7fffffff) / 0x7fffffff) * limit);
const anyOf = <One>(all: readonly One[]): One => all[below(all.length)]!;
const anyMinor = (): number => below(10 ** (1 + below(12)));
const written = (minor: number, decimals: number, locale: string): string =>
  (minor / 10 ** decimals).toLocaleString(locale, { minimumFractionDigits: decimals });

test("amounts: what people type", () => {
  const typed = { "12,50": 1250, "12.5": 1250, "1.234,50": 123450, "1,234.50": 123450, "1 234,5 €": 123450, "$7": 700, ",5": 50, "3.": 300, "１２.５": 1250, "1,234": 123400, "0": 0 };
  for (const [text, minor] of Object.entries(typed)) assert.equal(parseAmount(text, 2, "en-US"), minor, text);
  assert.equal(parseAmount("1.234", 2, "de-DE"), 123400);
  assert.equal(parseAmount("1,980円", 0, "ja-JP"), 1980);
  assert.equal(parseAmount("1,234", 3, "de-DE"), 1234);
});

test("amounts: what is none, or could be a slip, is refused", () => {
  for (const text of ["", ".", "€", "-5", "1e3", "12.500", "0,500", "1,23,4", "1.2.3", "1,234,50", "12 5", "1,234 567", "12k", "9".repeat(14)])
    assert.equal(parseAmount(text, 2, "en-US"), undefined, text);
  assert.equal(parseAmount("12,500", 2, "de-DE"), undefined);
  assert.equal(parseAmount("12.5", 0, "ja-JP"), undefined);
});

test(`amounts: what a locale writes is read there, and with cents anywhere (BV_SEED=${seed})`, () => {
  for (let round = 0; round < rounds; ++round) {
    const minor = anyMinor(), decimals = anyOf([0, 2, 3]), home = anyOf(locales), abroad = anyOf(locales);
    for (const text of [written(minor, decimals, home), typeAmount(minor, decimals, home)]) {
      assert.equal(parseAmount(text, decimals, home), minor, `${text} in ${home}`);
      if (decimals === 2) assert.equal(parseAmount(text, decimals, abroad), minor, `${text} in ${abroad}`);
    }
  }
});

test(`amounts: of any keys, no digit is lost or made up (BV_SEED=${seed})`, () => {
  for (let round = 0; round < rounds; ++round) {
    const text = Array.from({ length: below(9) }, () => anyOf([..."0011559.,., '-€"])).join(""), minor = parseAmount(text, 2, anyOf(locales));
    if (minor !== undefined) assert.ok([1, 10, 100].some((times) => minor === times * Number(text.replace(/\D/g, ""))), `${text} as ${minor}`);
  }
});
