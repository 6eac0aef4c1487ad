import type { Offers } from "../../../../../protocols/web/shared/client";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { reader } from "../asking";

/** The most that one page has. Beyond, a product still has its sale's price, but no countdown and no way to claim it. */
const productsMax = 200;

/** Those that run or are planned, the earliest first. A shop works without: if they can't be had, there are none. */
export async function askSales(signal: AbortSignal): Promise<Outcome<Offers.SaleRow[]>> {
  const told = await reader().query("ListSales", { limit: productsMax }, { signal });
  const toCome = told.ok ? told.value.items.filter((one) => timeOf(one.plan.until) > Date.now()) : [];
  return { ok: true, value: toCome.sort((one, other) => timeOf(one.plan.from) - timeOf(other.plan.from)) };
}

export const timeOf = (at: string | undefined): number => (at ? Date.parse(at) : 0);
