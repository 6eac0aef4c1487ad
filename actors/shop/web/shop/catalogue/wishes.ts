// What is looked for stands in the address, so that every list can be linked, reloaded and gone back to.
import type { Browse } from "../../../../../protocols/web/shared/client";

/** As `bv-first` of index.html has it. */
const pageSize = 24;
const names = ["text", "category", "filter", "minPrice", "maxPrice", "sort", "cursor"] as const;
type Name = (typeof names)[number];

const orders: Record<string, Pick<Browse.SearchCatalogue, "sort" | "order">> = {
  cheap: { sort: "price", order: "asc" },
  dear: { sort: "price", order: "desc" },
  new: { sort: "createdAt", order: "desc" },
};

/** Without what others add to a link, such as a campaign's name. */
export const wishesNow = (): URLSearchParams => new URLSearchParams([...new URLSearchParams(location.search)].filter(([name]) => names.some((one) => one === name)));

/** The list of these wishes with some changed, from its beginning. An empty one is dropped. */
export function listAddress(changed: Partial<Record<Name, string | readonly string[]>>, from = new URLSearchParams()): string {
  const wishes = new URLSearchParams(from);
  wishes.delete("cursor");
  for (const [name, values] of Object.entries(changed)) {
    wishes.delete(name);
    for (const value of [values].flat()) if (value) wishes.append(name, value);
  }
  return String(wishes) ? `/shop?${wishes}` : "/shop";
}

export function searchOf(wishes: URLSearchParams): Browse.SearchCatalogue {
  const text = (name: Name) => wishes.get(name) ?? undefined, amount = (name: Name) => Number(wishes.get(name)) || undefined;
  return {
    text: text("text"), category: text("category"), filter: wishes.getAll("filter"), minPrice: amount("minPrice"), maxPrice: amount("maxPrice"),
    ...orders[text("sort") ?? ""], limit: pageSize, cursor: text("cursor"),
  };
}
