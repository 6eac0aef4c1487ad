import { useEffect, useState } from "preact/hooks";
import type { Address, Cart } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { type Answer, type Outcome, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { lines, waiting } from "../cart/cart";

/** Between two keys of a postal code. Each quote is a command, and is stored. */
const pauseMs = 500;

export const destinationOf = (address: Address.Address | undefined): Address.Destination | undefined =>
  address && { country: address.country, region: address.region, postalCode: address.postalCode };

/** The cart at today's prices, with a bill for each way to ship it. */
export async function askQuote(to: Address.Destination | undefined, coupons: readonly string[]): Promise<Outcome<Cart.State>> {
  const asked = await node.ask("cart", "askQuote", { to, coupons });
  return asked.ok ? node.state("cart") : asked;
}

/** Follows the address, the coupons and the cart; the one before stays until the next is there. */
export function useQuote(address: Address.Address | undefined, coupons: readonly string[]): Answer<Cart.State> {
  const typed = destinationOf(address), [to, setTo] = useState(typed);
  useEffect(() => {
    const pause = setTimeout(() => setTo(typed), typed?.country === to?.country ? pauseMs : 0);
    return () => clearTimeout(pause);
  }, [JSON.stringify(typed)]);
  return useAnswer(() => askQuote(to, coupons), [to, coupons, lines.value.map((one) => [one.sku, one.quantity]), waiting.value.length], true);
}
