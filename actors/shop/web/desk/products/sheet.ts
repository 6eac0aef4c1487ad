// What the browser has to know of a file of products. The node reads it (docs/apps/catalogue.md).

const chunkBytesMax = 65_536, chunkLinesMax = 2000, titleLinesMax = 20;

export const columns = ["sku", "name", "description", "category", "price", "currency", "initialStock", "family", "taxClass", "weightGrams", "draft", "publishedFrom", "pictures", "compareAtPrice", "tracking", "requiresShipping", "stock"];

export const isColumn = (heading: string): boolean =>
  [...columns, "quantity"].some((one) => one.toLowerCase() === heading.toLowerCase()) || /^(price|name|description|option|text|number|yesNo):./i.test(heading);

/** In every language, the weight and three dimensions have their units in parentheses, at one of these positions. */
const wooWeightPositions = [17, 18, 19], wooColumnsAfterWeight = 14;

function hasWooCommerceShape(headings: readonly string[]): boolean {
  const units = headings.map((heading) => /[(（]([^(（]+)[)）][^)）]*$/.exec(heading)?.[1]?.toLowerCase());
  return wooWeightPositions.some((at) => at + wooColumnsAfterWeight < units.length && units[at] && units[at + 1] && units[at + 1] === units[at + 2] && units[at + 1] === units[at + 3]);
}

/** The shop system whose export has these headings, by the same rule as in the node (sheets/exports.cpp). */
export function sourceOf(headings: readonly string[]): "Shopify" | "Shopify inventory" | "WooCommerce" | undefined {
  const keys = new Set(headings.map((heading) => heading.toLowerCase().replace(/[\s_-]/g, "")));
  const has = (...names: string[]): boolean => names.some((name) => keys.has(name));
  if (has("handle", "urlhandle") && has("variantprice", "price")) return "Shopify";
  if (has("handle") && has("sku") && has("location", "coo", "hscode")) return "Shopify inventory";
  return (has("regularprice") && has("sku", "id")) || hasWooCommerceShape(headings) ? "WooCommerce" : undefined;
}

export async function chunkAt(file: Blob, offset: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(await file.slice(offset, offset + chunkBytesMax).arrayBuffer());
  let lineEnds = 0;
  const end = bytes.findIndex((byte) => (byte === 10 || byte === 13) && ++lineEnds > chunkLinesMax);
  return end < 0 ? bytes : bytes.subarray(0, end);
}

function textOf(bytes: Uint8Array, locale: string): string {
  const marked = bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(marked, { fatal: true }).decode(bytes, { stream: true });
  } catch {
    return new TextDecoder(locale.startsWith("ja") ? "shift_jis" : "windows-1252").decode(bytes);
  }
}

const cellsOf = (line: string, separator: string): string[] =>
  [...line.matchAll(new RegExp(`"((?:[^"]|"")*)"|[^${separator}]+`, "g"))].map(([bare, quoted]) => (quoted?.replaceAll('""', '"') ?? bare).trim()).filter(Boolean);

/** A guess at its headings, to ask what they stand for: the first line with a cell `sku` or of an export, else the first of the fullest. None for NDJSON. */
export async function headingsOf(file: Blob, locale: string): Promise<string[] | undefined> {
  const text = textOf(await chunkAt(file, 0), locale);
  if (text.trimStart().startsWith("{")) return undefined;
  const lines = text.split(/\r\n|\r|\n/, titleLinesMax + 1).flatMap((line) => [",", ";", "\t"].map((separator) => cellsOf(line, separator)));
  const named = lines.filter((cells) => sourceOf(cells) || cells.some((cell) => cell.toLowerCase() === "sku"));
  return [...new Set((named.length ? named : lines).reduce((best, cells) => (cells.length > best.length ? cells : best)))];
}
