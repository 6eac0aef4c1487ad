// One series over time: its mean as a line, its minimum and maximum as a band, and thresholds as dashed lines.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Table } from "../../../../protocols/web/design/states";
import { count } from "../../../../protocols/web/shared/format";
import { locale } from "../../../../protocols/web/shared/words";
import { reading } from "../format";
import { type Bucket, splitAtGaps, timeTicks, valueTicks } from "./geometry";

export interface Threshold {
  label: string;
  value: number;
}

export interface TimeWindow {
  from: number;
  until: number;
  stepMs: number;
  tickMs: number;
  timeZone: string;
}

interface ChartProps {
  name: string;
  buckets: readonly Bucket[];
  thresholds: readonly Threshold[];
  window: TimeWindow;
}

const dayMs = 86_400_000, meanDigits = 4;

function bucketTimes({ stepMs, timeZone }: TimeWindow): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat(locale.value, { timeZone, dateStyle: "medium", timeStyle: stepMs >= dayMs ? undefined : stepMs >= 60_000 ? "short" : "medium" });
}

/** With two digits of the spread between minimum and maximum. */
function meanOf({ min, max, mean }: Bucket): string {
  return min === max ? reading(min) : reading(mean, Math.min(12, Math.max(meanDigits, 2 + Math.ceil(Math.log10(Math.abs(mean) / (max - min))))));
}

/** Rendered only while it is open, because a live chart would update hundreds of rows. */
function BucketTable({ name, buckets, window }: Omit<ChartProps, "thresholds">): JSX.Element {
  const [open, setOpen] = useState(false), times = bucketTimes(window);
  return (
    <details class="small" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>As a table</summary>
      {open && (
        <Table label={`Values of ${name}`}>
          <thead><tr><th>Time</th>{["Mean", "Minimum", "Maximum", "Points"].map((head) => <th key={head} class="number">{head}</th>)}</tr></thead>
          <tbody>
            {buckets.toReversed().map((bucket) => (
              <tr key={bucket.at}>
                <th scope="row" class="whole">{times.format(bucket.at)}</th>
                {[meanOf(bucket), reading(bucket.min), reading(bucket.max), count(bucket.count)].map((text, column) => <td key={column} class="number">{text}</td>)}
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </details>
  );
}

function TimeLabels({ window: { from, until, tickMs, timeZone } }: { window: TimeWindow }): JSX.Element {
  const format = new Intl.DateTimeFormat(locale.value, tickMs >= dayMs ? { timeZone, month: "short", day: "numeric" } : { timeZone, timeStyle: "short" });
  const labels = timeTicks(from, until, tickMs, timeZone).map((at) => ({ at, share: (100 * (at - from)) / (until - from) }));
  return <div class="times">{labels.filter(({ share }) => share > 3 && share < 95).map(({ at, share }) => <span key={at} style={{ left: `${share}%` }}>{format.format(at)}</span>)}</div>;
}

export function TimeChart({ name, buckets, thresholds, window }: ChartProps): JSX.Element {
  const [pointer, setPointer] = useState<number>(), { from, until, stepMs } = window;
  const low = Math.min(...buckets.map(({ min }) => min)), high = Math.max(...buckets.map(({ max }) => max));
  const ticks = valueTicks(Math.min(low, ...thresholds.map(({ value }) => value)), Math.max(high, ...thresholds.map(({ value }) => value)));
  const bottom = ticks[0]!, top = ticks.at(-1)!;
  const x = ({ at }: Bucket): number => Math.min(100, Math.max(0, (100 * (at + stepMs / 2 - from)) / (until - from)));
  const y = (value: number): number => (100 * (top / 2 - value / 2)) / (top / 2 - bottom / 2) || 0;
  const points = (run: Bucket[], key: "min" | "max" | "mean"): string => run.map((bucket) => `${x(bucket).toFixed(2)},${y(bucket[key]).toFixed(2)}`).join(" ");
  const runs = splitAtGaps(buckets, stepMs), nearest = pointer === undefined ? undefined : buckets.reduce((best, one) => (Math.abs(x(one) - pointer) < Math.abs(x(best) - pointer) ? one : best));
  const track = (event: JSX.TargetedPointerEvent<SVGSVGElement>): void => {
    const box = event.currentTarget.getBoundingClientRect();
    setPointer((100 * (event.clientX - box.left)) / box.width);
  };
  return (
    <figure class="time-chart stack tight" aria-label={`Chart of ${name}`}>
      <p class="readout small muted">
        {nearest ? <>{bucketTimes(window).format(nearest.at)}: <strong>{meanOf(nearest)}</strong>{nearest.min < nearest.max && ` (${reading(nearest.min)} to ${reading(nearest.max)})`}</>
          : `Minimum ${reading(low)}, maximum ${reading(high)}`}
      </p>
      <div class="plot" aria-hidden="true">
        <div class="values">{ticks.toReversed().map((value, index) => <span key={index}>{reading(value, 12)}</span>)}</div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" onPointerMove={track} onPointerDown={track} onPointerLeave={() => setPointer(undefined)}>
          <path class="grid" d={ticks.map((value) => `M0 ${y(value)}H100`).join("")} />
          <path class="band" d={runs.map((run) => `M${points(run, "max")} ${points(run.toReversed(), "min")}z`).join("")} />
          {thresholds.map(({ value }, index) => <path key={index} class="threshold" d={`M0 ${y(value)}H100`} />)}
          {runs.map((run) => <path key={run[0]!.at} class={run.length > 1 ? "line" : "line single"} d={`M${points(run, "mean")}h0`} />)}
          {nearest && <><path class="grid" d={`M${x(nearest)} 0V100`} /><path class="line marker" d={`M${points([nearest], "mean")}h0`} /></>}
        </svg>
        <TimeLabels window={window} />
      </div>
      {thresholds.length > 0 && <ul class="plain small muted">{thresholds.map(({ label }, index) => <li key={index} class="threshold-key">{label}</li>)}</ul>}
      <BucketTable name={name} buckets={buckets} window={window} />
    </figure>
  );
}
