// Amounts and times, as the visitor writes them.
import { locale } from "./words";

export interface Money {
  minor: number;
  currency: string;
}

const currencyFormats = new Map<string, Intl.NumberFormat>();

function formatOf(currency: string): Intl.NumberFormat {
  const key = `${locale.value} ${currency}`;
  if (!currencyFormats.has(key)) currencyFormats.set(key, new Intl.NumberFormat(locale.value, { style: "currency", currency }));
  return currencyFormats.get(key)!;
}

/** 2 for euros, 0 for yen. */
export const decimalsOf = (currency: string): number => formatOf(currency).resolvedOptions().maximumFractionDigits ?? 2;

export const money = ({ minor, currency }: Money): string => formatOf(currency).format(minor / 10 ** decimalsOf(currency));
export const count = (value: number): string => value.toLocaleString(locale.value);
export const day = (at: string | number): string => new Date(at).toLocaleDateString(locale.value, { dateStyle: "medium" });
export const moment = (at: string | number): string => new Date(at).toLocaleString(locale.value, { dateStyle: "medium", timeStyle: "short" });
