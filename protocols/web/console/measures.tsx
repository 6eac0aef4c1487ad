// Times, sizes and numbers of things, as operators say them.
import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { count } from "../shared/format";
import { locale } from "../shared/words";

/** To the second. */
export const now = signal(Date.now());
setInterval(() => document.hidden || (now.value = Date.now()), 1000);

export const counted = (many: number, one: string, several = `${one}s`): string => `${count(many)} ${many === 1 ? one : several}`;

/** With three digits at most, but all that are before the point. */
export const rounded = (value: number): string => value.toLocaleString(locale.value, { maximumFractionDigits: value < 10 ? 1 : 0 });

type Units = readonly (readonly [name: string, size: number])[];
const times: Units = [["ms", 1], ["s", 1000], ["min", 60_000], ["h", 3_600_000], ["d", 86_400_000]];
const sizes: Units = [["B", 1], ["kB", 1e3], ["MB", 1e6], ["GB", 1e9], ["TB", 1e12]];

function inUnits(value: number, units: Units): string {
  const [name, size] = units.findLast(([, one]) => value >= one) ?? units[0]!;
  return `${rounded(value / size)}\u00a0${name}`;
}

export const lasting = (ms: number): string => inUnits(ms, times);
export const bytes = (size: number): string => inUnits(size, sizes);

/** "3 s ago", "in 2 min"; it keeps itself true. */
export function When({ at }: { at: string | undefined }): JSX.Element | null {
  if (!at) return null;
  const ms = 1000 * Math.round((Date.parse(at) - Math.max(now.value, Date.now())) / 1000);
  return <time dateTime={at} title={at}>{ms === 0 ? "now" : ms > 0 ? `in ${lasting(ms)}` : `${lasting(-ms)} ago`}</time>;
}
