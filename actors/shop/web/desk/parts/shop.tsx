import { type ComponentChildren, createContext, type JSX } from "preact";
import { useContext } from "preact/hooks";
import { Loaded } from "../../../../../protocols/web/design/states";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";

interface Habits {
  /** In which its days are counted. */
  zone: string;
  /** What forms propose. A shop has none of its own: it is that of its shipping, or of its newest product. */
  currency: string;
}

async function askHabits(signal: AbortSignal): Promise<Outcome<Habits>> {
  const [shop, newest] = await Promise.all([node.state("shop/main", { signal }), node.query("SearchProducts", { sort: "createdAt", order: "desc", limit: 1 }, { signal })]);
  if (!shop.ok && shop.status !== 404) return shop;
  if (!newest.ok) return newest;
  const terms = shop.ok ? shop.value.terms : undefined;
  return { ok: true, value: { zone: terms?.seller.timeZone || "UTC", currency: (terms?.shipping[0]?.rates[0] ?? newest.value.items[0])?.price.currency ?? "USD" } };
}

const Shop = createContext<(Habits & { again: () => void }) | undefined>(undefined);
export const useShop = (): Habits & { again: () => void } => useContext(Shop)!;

export function WithShop({ children }: { children: ComponentChildren }): JSX.Element {
  const habits = useAnswer(askHabits, []);
  return <Loaded from={habits}>{(known) => <Shop.Provider value={{ ...known, again: habits.again }}>{children}</Shop.Provider>}</Loaded>;
}
