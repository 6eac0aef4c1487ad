// Days and hours as the shop's clock shows them. A day is written as 2026-11-30.

export const dayMs = 86_400_000, hourMs = 3_600_000;
const clocks = new Map<string, Intl.DateTimeFormat>();

/** The moment at which a clock in UTC shows what one in the zone shows `at` that. */
function onTheClock(at: number, zone: string): number {
  const numeric = "numeric";
  if (!clocks.has(zone))
    clocks.set(zone, new Intl.DateTimeFormat("en-US", { timeZone: zone, hourCycle: "h23", year: numeric, month: numeric, day: numeric, hour: numeric, minute: numeric, second: numeric }));
  const [month, day, year, ...time] = clocks.get(zone)!.format(at).match(/\d+/g)!.map(Number);
  return Date.UTC(year!, month! - 1, day, ...time) + (at % 1000);
}

/** The other way round. The second step is for when the clocks are changed between the guess and the moment. */
function whenItShows(shown: number, zone: string): number {
  const guess = shown - (onTheClock(shown, zone) - shown);
  return shown - (onTheClock(guess, zone) - guess);
}

export const dayOf = (at: number, zone: string): string => new Date(onTheClock(at, zone)).toISOString().slice(0, 10);
export const hourOf = (at: number, zone: string): number => new Date(onTheClock(at, zone)).getUTCHours();
export const daysAfter = (day: string, days: number): string => dayOf(Date.parse(day) + days * dayMs, "UTC");
export const beginningOf = (day: string, zone: string): number => whenItShows(Date.parse(day), zone);
export const weekBefore = (at: number, zone: string): number => whenItShows(onTheClock(at, zone) - 7 * dayMs, zone);
