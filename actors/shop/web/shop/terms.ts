import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Shop } from "../../../../protocols/web/shared/client";
import type { Answer, Outcome } from "../../../../protocols/web/shared/use_answer";
import { reader } from "./asking";

/** A shop need not have any. */
export async function askTerms(signal: AbortSignal): Promise<Outcome<Shop.State>> {
  const told = await reader().state("shop/main", { signal });
  return !told.ok && told.status === 404 ? { ok: true, value: {} } : told;
}

/** The frame asks, once for all views. */
export const KnownTerms = createContext<Answer<Shop.State>>(undefined!);
export const useTerms = (): Answer<Shop.State> => useContext(KnownTerms);
