import type { Browse } from "../../shared/client";
import type { Outcome } from "../../shared/use_answer";
import { reader } from "../asking";
import { language, term } from "../words/language";

const rememberedMax = 500;
const remembered = new Map<string, Browse.Article>();

export const productAddress = (sku: string): string => `/shop/products/${sku}`;

export function remember(articles: readonly Browse.Article[]): void {
  if (remembered.size > rememberedMax) remembered.clear();
  for (const one of articles) remembered.set(`${language.value} ${one.sku}`, one);
}

/** As this page has last seen it, in a list or by itself. */
export const seen = (sku: string): Browse.Article | undefined => remembered.get(`${language.value} ${sku}`);

/** Without a connection, what a list has said of it will do. */
export async function askArticle(sku: string, signal: AbortSignal): Promise<Outcome<Browse.ArticlePage>> {
  const told = await reader().query("GetArticle", { sku, language: language.value }, { signal }), article = seen(sku);
  if (told.ok) remember([...told.value.variants, told.value.article]);
  return !told.ok && told.status === 0 && article ? { ok: true, value: { article, variants: [], lag: 0 } } : told;
}

/** "Blue · M" */
export const optionsOf = (article: Browse.Article | undefined): string => article?.options.map((one) => term(one.value)).join(" · ") ?? "";
