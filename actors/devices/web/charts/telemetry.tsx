import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Field } from "../../../../protocols/web/design/field";
import { Empty, Loaded } from "../../../../protocols/web/design/states";
import { useQuery } from "../../../../protocols/web/shared/address";
import { Card, Tabs, useChoice } from "../../../../protocols/web/design/admin/lists";
import type { Fleet, Series } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { start } from "../../../../protocols/web/shared/who";
import { Ago, reading } from "../format";
import { pulse } from "../icons";
import { can } from "../permissions";
import { pollMs, usePolling } from "../../../../protocols/web/shared/refresh";
import type { Bucket } from "./geometry";
import { type Range, ranges } from "./ranges";
import { type Threshold, TimeChart, type TimeWindow } from "./time_chart";

/** With one read per chart and poll, four charts stay within a principal's 100 reads per minute. */
const chartsMax = 4, refreshMsMax = 60_000;
const rangeLabels = Object.fromEntries(Object.entries(ranges).map(([key, { label }]) => [key, label]));
const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone;

function thresholdsOf(series: string, rules: Fleet.BvAlertRulesPage | undefined): Threshold[] {
  return (rules?.items ?? []).flatMap(({ definition }) => definition.conditions
    .filter((condition) => condition.series === series && (condition.kind === "above" || condition.kind === "below"))
    .map(({ kind, value }) => ({ value: Number(value), label: `${definition.name}: ${kind} ${reading(Number(value))}` })));
}

async function readBuckets(device: string, series: string, range: Range, timeZone: string, signal: AbortSignal): Promise<Outcome<{ buckets: Bucket[]; window: TimeWindow }>> {
  // Whole steps, so that the first bucket does not change with each refresh.
  const until = Math.ceil(Date.now() / range.stepMs) * range.stepMs, from = until - range.spanMs;
  const outcome = await node.query("ReadSeriesBuckets", { device, series, from: new Date(from), until: new Date(until), step: range.step, timeZone }, { signal });
  if (!outcome.ok) return outcome;
  const buckets = outcome.value.items.map(({ at, count, min, max, mean }) =>
    ({ at: Date.parse(at ?? ""), count: Number(count), min: Number(min), max: Number(max), mean: Number(mean ?? max) }));
  return { ok: true, value: { buckets, window: { from, until, stepMs: range.stepMs, tickMs: range.tickMs, timeZone } } };
}

function SeriesChart({ device, series, range, timeZone, thresholds }: { device: string; series: string; range: Range; timeZone: string; thresholds: Threshold[] }): JSX.Element {
  const chart = useAnswer((signal) => readBuckets(device, series, range, timeZone, signal), [device, series, range, timeZone], true);
  usePolling(chart, Math.min(Math.max(pollMs, range.stepMs / 10), refreshMsMax));
  return (
    <Card title={series}>
      <Loaded from={chart}>
        {({ buckets, window }) => (buckets.length ? <TimeChart name={series} buckets={buckets} window={window} thresholds={thresholds} /> : <Empty icon={pulse}><p>There are no points in this range.</p></Empty>)}
      </Loaded>
    </Card>
  );
}

function NoTelemetry({ device }: { device: string }): JSX.Element {
  const credential = start.believesNames ? "X-User-Id: me" : "Authorization: Bearer TOKEN", path = encodeURIComponent(device).replaceAll("'", "%27");
  return (
    <div class="card">
      <Empty icon={pulse}>
        <p>This device has not sent any telemetry. To send a point:</p>
        <pre>{`curl -H '${credential}' --json '{"temperature": 21.5}' \\\n  ${location.origin}/api/bv/telemetry/devices/${path}`}</pre>
      </Empty>
    </div>
  );
}

/** The series in the address; by default the first ones, preferring those with thresholds. */
function useShownSeries(all: Series.TelemetrySeries[], rules: Fleet.BvAlertRulesPage | undefined): [shown: string[], toggle: (name: string) => void] {
  const query = useQuery(), names = all.map(({ name }) => name), chosen = query.get("series");
  const watched = (name: string): number => Number(thresholdsOf(name, rules).length > 0);
  // A series name cannot contain a line feed. One alone stands for no series.
  const shown = (chosen ? chosen.split("\n").filter((name) => names.includes(name)) : names.toSorted((a, b) => watched(b) - watched(a))).slice(0, chartsMax);
  const toggle = (name: string): void => {
    const next = shown.includes(name) ? shown.filter((other) => other !== name) : [...shown, name].slice(-chartsMax);
    query.go({ series: next.join("\n") || "\n" }, true);
  };
  return [shown, toggle];
}

function Charts({ device, series, rules }: { device: string; series: Series.TelemetrySeries[]; rules: Fleet.BvAlertRulesPage | undefined }): JSX.Element {
  const query = useQuery(), range = ranges[useChoice("range", ranges)], [shown, toggle] = useShownSeries(series, rules);
  const zones = useMemo(() => [...new Set([browserZone, "UTC", ...Intl.supportedValuesOf("timeZone")])], []);
  const timeZone = zones.includes(query.get("zone")) ? query.get("zone") : browserZone;
  return (
    <>
      <div class="series-choice" role="group" aria-label={`Latest values. Select up to ${chartsMax} series for the charts.`}>
        {series.map(({ name, latest }) => (
          <button key={name} type="button" aria-pressed={shown.includes(name)} onClick={() => toggle(name)}>
            <span class="small muted">{name}</span>
            <span class="value">{latest ? latest.text ?? latest.integer ?? reading(Number(latest.value)) : "–"}</span>
            <span class="small muted">{latest?.at ? <Ago at={latest.at} /> : "expired"}</span>
          </button>
        ))}
      </div>
      <div class="filters">
        <Tabs label="Range" name="range" options={rangeLabels} />
        <Field label="Time zone">
          <select value={timeZone} onChange={(event) => query.go({ zone: event.currentTarget.value }, true)}>{zones.map((zone) => <option key={zone} value={zone}>{zone}</option>)}</select>
        </Field>
      </div>
      <div class="columns charts">
        {shown.map((name) => <SeriesChart key={name} device={device} series={name} range={range} timeZone={timeZone} thresholds={thresholdsOf(name, rules)} />)}
      </div>
      {!shown.length && <div class="card"><Empty icon={pulse}><p>Select a series above to see its chart.</p></Empty></div>}
    </>
  );
}

export function Telemetry({ device }: { device: string }): JSX.Element {
  const series = useAnswer((signal) => node.query("ListDeviceSeries", { device }, { signal }), [device]);
  const rules = useAnswer(async (signal) => (can.readAlerts ? node.query("ListBvAlertRules", { device, limit: 200 }, { signal }) : { ok: true, value: undefined }), [device]);
  usePolling(series, pollMs);
  usePolling(rules, refreshMsMax);
  return <Loaded from={series}>{({ items }) => (items.length ? <Charts device={device} series={items} rules={rules.value} /> : <NoTelemetry device={device} />)}</Loaded>;
}
