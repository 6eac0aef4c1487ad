const minute = 60_000, hour = 60 * minute, day = 24 * hour;

export interface Range {
  label: string;
  spanMs: number;
  /** The width of a bucket, as the node reads it and in ms. Days are calendar days in the chosen time zone. */
  step: string;
  stepMs: number;
  /** The distance between labels of the time axis. */
  tickMs: number;
}

/** The first is the default. */
export const ranges = {
  "15m": { label: "15 min", spanMs: 15 * minute, step: "5s", stepMs: 5000, tickMs: 3 * minute },
  "1h": { label: "1 hour", spanMs: hour, step: "15s", stepMs: 15_000, tickMs: 15 * minute },
  "24h": { label: "24 hours", spanMs: day, step: "5m", stepMs: 5 * minute, tickMs: 6 * hour },
  "7d": { label: "7 days", spanMs: 7 * day, step: "30m", stepMs: 30 * minute, tickMs: day },
  "30d": { label: "30 days", spanMs: 30 * day, step: "2h", stepMs: 2 * hour, tickMs: 7 * day },
  "1y": { label: "1 year", spanMs: 365 * day, step: "1d", stepMs: day, tickMs: 73 * day },
} satisfies Record<string, Range>;
