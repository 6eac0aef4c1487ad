import { amountOf } from "../../design/amount_field";
import type { Money } from "../../shared/format";

/** What a form holds, by the names of its fields. The browser has checked each of them. */
export interface Typed {
  text: (name: string) => string;
  /** Undefined if it is empty. */
  maybe: (name: string) => string | undefined;
  /** 0 if it is empty. */
  number: (name: string) => number;
  checked: (name: string) => boolean;
  all: (name: string) => string[];
  /** What stands between commas. */
  list: (name: string) => string[];
  instant: (name: string) => string | undefined;
  /** Without a currency: that of the `PriceField`. */
  amount: (name: string, currency?: string) => Money | undefined;
  file: (name: string) => File;
  /** Of `Rows`. */
  rows: (name: string) => Typed[];
}

function typedUnder(data: FormData, prefix: string): Typed {
  const all = (name: string): string[] => data.getAll(prefix + name).map((value) => String(value).trim());
  const text = (name: string): string => all(name)[0] ?? "";
  return {
    text,
    all,
    maybe: (name) => text(name) || undefined,
    number: (name) => Number(text(name)),
    checked: (name) => data.has(prefix + name),
    list: (name) => text(name).split(",").map((one) => one.trim()).filter(Boolean),
    instant: (name) => (text(name) ? new Date(text(name)).toISOString() : undefined),
    amount: (name, currency = text(`${name}.currency`)) => amountOf(text(name), currency),
    file: (name) => data.get(prefix + name) as File,
    rows: (name) => all(name).map((key) => typedUnder(data, `${prefix}${name}.${key}.`)),
  };
}

export const typedIn = (form: HTMLFormElement): Typed => typedUnder(new FormData(form), "");
