import type { JSX } from "preact";
import { moment } from "../../../protocols/web/shared/format";
import { locale } from "../../../protocols/web/shared/words";

const units = [["day", 86_400], ["hour", 3600], ["minute", 60], ["second", 1]] as const;

/** Keeps the digits that a sensor sends, and rounds those that averaging adds. */
export function reading(value: number, digits = 10): string {
  const extreme = value !== 0 && (Math.abs(value) >= 1e12 || Math.abs(value) < 1e-6);
  const whole = Math.floor(Math.log10(Math.abs(value) || 1)) + 1;
  return (value + 0).toLocaleString(locale.value, extreme ? { notation: "scientific" } : { maximumSignificantDigits: Math.max(digits, whole) });
}

/** In the largest unit that divides it: "90 seconds", "2 hours". */
export function span(seconds: number): string {
  const [unit, size] = units.find(([, length]) => seconds >= length && seconds % length === 0) ?? units[3];
  return (seconds / size).toLocaleString(locale.value, { style: "unit", unit, unitDisplay: "long" });
}

/** Not updated by itself: use it in views that poll. */
export function Ago({ at }: { at: string }): JSX.Element {
  const seconds = (Date.now() - Date.parse(at)) / 1000, [unit, size] = units.find(([, length]) => Math.abs(seconds) >= length) ?? units[3];
  const text = Math.abs(seconds) < 10 ? "just now" : new Intl.RelativeTimeFormat(locale.value).format(-Math.trunc(seconds / size), unit);
  return <time class="whole" dateTime={at} title={moment(at)}>{text}</time>;
}
