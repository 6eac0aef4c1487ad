// A node keeps no history of its metrics; the tab does, for as long as it lives.
import type { Outcome } from "../../shared/use_answer";
import { pollMs } from "../../shared/pace";
import { type Metrics, type Rates, ratesBetween, readMetrics } from "./metrics";

const pointsMax = (15 * 60_000) / pollMs, recentMs = 60_000;

export interface Course {
  metrics: Metrics;
  /** Of the last minute, as far as it was seen; nothing at the first reading. */
  recent: Rates | undefined;
  /** One for each `pollMs`, up to `until`. */
  points: readonly Rates[];
  until: number;
}

let readings: Metrics[] = [], points: Rates[] = [];
/** The reading at which the last point ends. */
let charted: Metrics | undefined;

/** Counters begin at 0 when a node starts, and behind a balancer another node may answer. */
const sameProcess = (a: Metrics, b: Metrics): boolean =>
  a.of("process_start_time_seconds") === b.of("process_start_time_seconds") && a.of("bv_commands_total") <= b.of("bv_commands_total");

export async function readCourse(signal: AbortSignal): Promise<Outcome<Course>> {
  const told = await readMetrics(signal);
  if (!told.ok) return told;
  const metrics = told.value;
  if (!charted || !sameProcess(charted, metrics)) [readings, points, charted] = [[], [], metrics];
  // While nobody looked nothing was asked: that time has its average.
  const passed = Math.min(pointsMax, Math.round((metrics.at - charted.at) / pollMs));
  if (passed > 0) [points, charted] = [[...points, ...Array<Rates>(passed).fill(ratesBetween(charted, metrics))].slice(-pointsMax), metrics];
  readings = readings.filter((one) => metrics.at - one.at <= recentMs);
  const recent = readings[0] && ratesBetween(readings[0], metrics);
  readings.push(metrics);
  return { ok: true, value: { metrics, recent, points, until: Date.now() } };
}
