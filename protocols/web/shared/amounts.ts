// Amounts as people type them, whatever their browser's language is: 12,50 and 12.5, 1.234,50 and 1 234.50 €.

/** More would not be exact as a number. */
const digitsMax = 15;

const decimalMarkOf = (locale: string): string => ((1.5).toLocaleString(locale).includes(",") ? "," : ".");

/** Digits without anything between them, or in groups of three (in India of two, before the last) with one kind of mark. */
const whole = /^(\d*|[1-9]\d{0,2}([., '’])(\d{3}\2)*\d{3}|[1-9]\d?(,\d\d)+,\d{3})$/;

/**
 * The minor units of an amount with up to so many `decimals`; undefined if it is none, or is negative. Only 1.234 and 1,234 can
 * mean two things. There the locale's decimal mark is never taken for a thousand: a 0 too many behind 12.50 is refused, not paid.
 */
export function parseAmount(text: string, decimals: number, locale: string): number | undefined {
  const bare = text.normalize("NFKC").trim().replace(/^\p{Sc} ?| ?[\p{Sc}円]$/u, "");
  const [, before = "", mark = "", after = ""] = /^(.*)([.,])(\d*)$/.exec(bare) ?? [];
  const groups = !mark || before.includes(mark) || (after.length === 3 && mark !== decimalMarkOf(locale) && whole.test(bare));
  const [units, fraction] = groups ? [bare, ""] : [before, after];
  if (!whole.test(units) || fraction.length > decimals || !(units + fraction)) return undefined;
  const digits = units.replace(/\D/g, "") + fraction.padEnd(decimals, "0");
  return digits.length <= digitsMax ? Number(digits) : undefined;
}

/** For an input: no sign of a currency, no groups. */
export function typeAmount(minor: number, decimals: number, locale: string): string {
  const digits = String(minor).padStart(decimals + 1, "0");
  return decimals ? digits.slice(0, -decimals) + decimalMarkOf(locale) + digits.slice(-decimals) : digits;
}
