// What can be told from a code's text alone (actors/wallet/contracts/barcode.capnp). Whether it is true, the node alone knows.
import type { Money } from "../../../../protocols/web/shared/format";

export interface Code {
  /** As it is sent to the node. */
  text: string;
  /** The barcode's id, of 13 digits. */
  number: string;
  /** Only a QR code says it; 0 if the payer does. */
  amount?: Money;
}

function withCheckDigit(digits: string): string {
  const sum = Array.from(digits, Number).reduce((before, digit, place) => before + digit * (place % 2 ? 3 : 1), 0);
  return digits + String((10 - (sum % 10)) % 10);
}

/** Takes what people and scanners add: spaces, dashes, small letters, a symbology's mark such as `]C1`. */
export function readCode(scanned: string): Code | undefined {
  const text = scanned.trim().replace(/^\]\w\w/, "").replace(/[\s-]/g, "").toUpperCase();
  const [, number, minor, currency] = /^BV1\.(\d{13})\.(\d{1,15})([A-Z]{3})\.\d{1,12}\.[0-9A-F]{20}$/.exec(text) ?? [];
  if (number && currency) return { text, number, amount: { minor: Number(minor), currency } };
  if (/^\d{24}$/.test(text)) return { text, number: withCheckDigit(`2${text.slice(0, 11)}`) };
  const gtin = /^0?(\d{13})$/.exec(text)?.[1];
  return gtin && withCheckDigit(gtin.slice(0, -1)) === gtin ? { text, number: gtin } : undefined;
}

export const inFours = (digits: string): string => digits.replace(/\d{4}(?=\d)/g, "$& ");

/** How the 24 digits below a shown code begin: enough to see that two people mean the same code. */
export const beginningOf = (number: string): string => inFours(number.slice(1, 9));
