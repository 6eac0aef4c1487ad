import { memoSizeMax } from "../../../../wallet/web/ledger/fields";

export interface Item {
  /** A product's SKU; what was typed as an amount has that amount, which no SKU can be. */
  key: string;
  name: string;
  minor: number;
  quantity: number;
}

export type Basket = readonly Item[];

/** With `item.quantity` more of it, or fewer; a line of none is gone. */
export function withMore(basket: Basket, item: Item): Basket {
  if (!basket.some((one) => one.key === item.key)) return [...basket, item];
  return basket.map((one) => (one.key === item.key ? { ...item, quantity: one.quantity + item.quantity } : one)).filter((one) => one.quantity > 0);
}

export const totalOf = (basket: Basket): number => basket.reduce((sum, one) => sum + one.minor * one.quantity, 0);

export const typedAmount = (minor: number): Item => ({ key: `#${minor}`, name: "Amount", minor, quantity: 1 });

/** The line on both statements. It begins with the merchant's name, which most payers can't look up. */
export function memoOf(merchant: string, basket: Basket): string {
  const products = basket.filter((one) => !one.key.startsWith("#")).map((one) => (one.quantity > 1 ? `${one.quantity} × ${one.name}` : one.name));
  const letters = Array.from(products.length ? `${merchant}: ${products.join(", ")}` : merchant);
  return letters.length <= memoSizeMax ? letters.join("") : `${letters.slice(0, memoSizeMax - 1).join("")}…`;
}
