import type { Browse } from "../../../../../protocols/web/shared/client";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { reader } from "../asking";
import { language, term } from "../words/language";

const rememberedMax = 500;
const remembered = new Map<string, Browse.Article>();
/** The SKUs of a product's variants, by each of them. */
const variantSkus = new Map<string, readonly string[]>();

export const productAddress = (sku: string): string => `/shop/products/${sku}`;

export function remember(articles: readonly Browse.Article[]): void {
  if (remembered.size > rememberedMax) for (const cache of [remembered, variantSkus]) cache.clear();
  for (const one of articles) remembered.set(`${language.value} ${one.sku}`, one);
}

/** As this page has last seen it, in a list or by itself. */
export const seen = (sku: string): Browse.Article | undefined => remembered.get(`${language.value} ${sku}`);

function rememberPage({ article, variants }: Browse.ArticlePage): void {
  remember([...variants, article]);
  const skus = variants.map((variant) => variant.sku);
  for (const sku of skus) variantSkus.set(sku, skus);
}

const seenVariants = (sku: string): Browse.Article[] => variantSkus.get(sku)?.flatMap((variant) => seen(variant) ?? []) ?? [];

/** Without a connection, returns the article and its variants as they were last seen. */
export async function askArticle(sku: string, signal: AbortSignal): Promise<Outcome<Browse.ArticlePage>> {
  const told = await reader().query("GetArticle", { sku, language: language.value }, { signal }), article = seen(sku);
  if (told.ok) rememberPage(told.value);
  return !told.ok && told.status === 0 && article ? { ok: true, value: { article, variants: seenVariants(sku), lag: 0 } } : told;
}

/** "Blue · M" */
export const optionsOf = (article: Browse.Article | undefined): string => article?.options.map((one) => term(one.value)).join(" · ") ?? "";
