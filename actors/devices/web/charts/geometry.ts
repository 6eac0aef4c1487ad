// The calculations of a time chart. Times are in ms since 1970.

export interface Bucket {
  at: number;
  count: number;
  min: number;
  max: number;
  mean: number;
}

const gapFactor = 3, neighbours = 3;
const median = (values: number[]): number => [...values].sort((a, b) => a - b)[(values.length - 1) >> 1] ?? 0;

/**
 * Splits the buckets where readings are missing. A device may send less often than once per bucket and may change its
 * interval, so a distance is a gap only if it is much longer than the usual distances both before and after it.
 */
export function splitAtGaps(buckets: readonly Bucket[], stepMs: number): Bucket[][] {
  const distances = buckets.slice(1).map((bucket, index) => bucket.at - buckets[index]!.at), runs: Bucket[][] = [];
  buckets.forEach((bucket, index) => {
    const before = distances.slice(Math.max(0, index - 1 - neighbours), Math.max(0, index - 1)), after = distances.slice(index, index + neighbours);
    // With several readings per bucket, one empty bucket is a gap.
    const dense = index > 0 && Math.min(bucket.count, buckets[index - 1]!.count) >= gapFactor;
    const limit = dense ? 1.5 * stepMs : gapFactor * Math.max(stepMs, median(before), median(after));
    if (index === 0 || distances[index - 1]! > limit) runs.push([]);
    runs.at(-1)!.push(bucket);
  });
  return runs;
}

/** Two to seven round values that enclose `low` and `high`, ascending. */
export function valueTicks(low: number, high: number): number[] {
  // Dividing first avoids an overflow near the largest double.
  const rough = Math.max(high / 4 - low / 4, Math.abs(high) * 1e-9) || 1;
  const flat = high === low, wanted = flat ? Math.abs(high) / 20 || 1 : rough;
  const power = 10 ** Math.floor(Math.log10(wanted)), step = [1, 2, 2.5, 5, 10].map((factor) => factor * power).find((size) => size >= wanted) ?? wanted;
  const first = Math.floor(low / step) - Number(flat && low !== 0), last = Math.ceil(high / step) + Number(flat);
  return Array.from({ length: Math.min(last - first + 1, 7) }, (_, index) => Number(((first + index) * step).toPrecision(12)));
}

/** Returns a function that gives a zone's offset from UTC at a time. */
function offsetsOf(timeZone: string): (at: number) => number {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  return (at) => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(at)) ?? [];
    return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  };
}

/** The times in the range at which the zone's clock shows a multiple of `everyMs`. */
export function timeTicks(from: number, until: number, everyMs: number, timeZone: string): number[] {
  const offsetAt = offsetsOf(timeZone), ticks: number[] = [];
  // The offset may change within the range, so each candidate is checked against the offset at its own time.
  for (const offset of new Set([from, (from + until) / 2, until].map(offsetAt)))
    for (let at = Math.ceil((from + offset) / everyMs) * everyMs - offset; at <= until; at += everyMs) if (offsetAt(at) === offset) ticks.push(at);
  return ticks.sort((a, b) => a - b);
}
