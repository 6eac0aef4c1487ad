// Short times for lists of messages and posts.
import { locale } from "./words";

const minuteMs = 60_000, hourMs = 60 * minuteMs, dayMs = 24 * hourMs;

export const clock = (at: string): string => new Date(at).toLocaleTimeString(locale.value, { timeStyle: "short" });
export const sameDay = (first: string | number, second: string | number): boolean => new Date(first).toDateString() === new Date(second).toDateString();

/** "now", "5 min", "3 h", "Mar 4", or a date with its year. */
export function age(at: string): string {
  const date = new Date(at), ageMs = Date.now() - date.getTime();
  if (ageMs < minuteMs) return "now";
  if (ageMs < hourMs) return `${Math.floor(ageMs / minuteMs)} min`;
  if (ageMs < dayMs) return `${Math.floor(ageMs / hourMs)} h`;
  return date.toLocaleDateString(locale.value, { month: "short", day: "numeric", year: date.getFullYear() === new Date().getFullYear() ? undefined : "numeric" });
}
