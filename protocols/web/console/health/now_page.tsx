import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Chart } from "../../design/chart";
import { Page } from "../../design/page";
import { Loaded } from "../../design/states";
import type { SagaList } from "../../shared/client";
import { count } from "../../shared/format";
import { node } from "../../shared/node";
import { locale } from "../../shared/words";
import { Shown } from "../contracts/shown";
import { bytes, counted, lasting, rounded } from "../measures";
import { pollMs, usePolled } from "../../shared/pace";
import { type Course, readCourse } from "./course";
import { Figure } from "./figure";
import "./health.css";
import { type Trouble, troublesOf } from "./troubles";

const countedUpTo = 100;
/** The charts have room for a minute at least, so that the first points don't fill them. */
const pointsMin = 60_000 / pollMs;

const many = (page: SagaList.SagaPage): string => `${count(page.items.length)}${page.nextCursor ? "+" : ""}`;
const useSagas = (status: "running" | "parked") => usePolled((signal) => node.query("ListSagas", { status, limit: countedUpTo }, { signal, stale: true }));

const Next = ({ of }: { of: Trouble }) => (of.href ? <Link href={of.href}>{of.next}</Link> : <>{of.next}</>);

function Verdict({ troubles: [worst, ...others], sagasKnown }: { troubles: Trouble[]; sagasKnown: boolean }): JSX.Element {
  return (
    <section class={`notice verdict stack tight ${worst?.tone ?? "good"}`} aria-label="Health summary">
      <p role="status">{worst?.what ?? (sagasKnown ? "No problems found." : "The node is healthy. Saga status is unavailable.")}</p>
      {worst && <p><Next of={worst} /></p>}
      {others.length > 0 && <ul class="plain small">{others.map((one) => <li key={one.what}>{one.what} <Next of={one} /></li>)}</ul>}
    </section>
  );
}

function Charts({ points, until }: Course): JSX.Element {
  const first = until - Math.max(points.length - 1, 0) * pollMs, clock = new Intl.DateTimeFormat(locale.value, { timeStyle: "medium", hourCycle: "h23" });
  const labels = Array.from({ length: Math.max(points.length, pointsMin) }, (_, at) => clock.format(first + at * pollMs));
  const commands = [{ name: "All", values: points.map((one) => one.commands) }, { name: "Rejected", values: points.map((one) => one.rejected + one.turnedAway) }];
  return (
    <div class="columns charts">
      <section class="card stack">
        <h2>Commands per second</h2>
        <Chart title="Commands per second, over time" across="Time" labels={labels} series={commands} format={rounded} />
      </section>
      <section class="card stack">
        <h2>Response time</h2>
        <Chart title="Response time, over time" across="Time" labels={labels} series={[{ name: "p99, at most", values: points.map((one) => one.p99Ms) }]} format={lasting} />
      </section>
    </div>
  );
}

export function NowPage(): JSX.Element {
  const course = usePolled(readCourse), running = useSagas("running").value, parkedSagas = useSagas("parked"), parked = parkedSagas.value;
  const parkedInWords = !parked?.items.length ? "" : `${many(parked)} ${parked.items.length === 1 ? "saga is" : "sagas are"}`;
  return (
    <Page title="Overview" about="The node that served this page. Rates cover the last minute.">
      <Loaded from={course}>
        {({ metrics, recent }) => {
          const [slowest, lag] = metrics.each("bv_projection_lag_events").sort((a, b) => b[1] - a[1])[0] ?? ["", 0];
          return (
            <>
              <Verdict troubles={troublesOf(metrics, recent, parkedInWords)} sagasKnown={parked !== undefined} />
              <ul class="plain figures">
                <Figure name="Commands per second" href="/console/events" value={recent && rounded(recent.commands)} note={`${count(metrics.of("bv_commands_total"))} since the start`} />
                <Figure name="p99" value={recent && (recent.p99Ms ? `≤ ${lasting(recent.p99Ms)}` : "–")} note="from admission to response" />
                <Figure name="Rejections per second" value={recent && rounded(recent.rejected + recent.turnedAway)} note={`${rounded(recent?.turnedAway ?? 0)} overloaded or timed out`} />
                <Figure name="Running sagas" href="/console/sagas" value={running && many(running)} note={parked ? `${many(parked)} parked` : "not known"} />
                <Figure name="Lag" href="/console/read-models" value={counted(lag, "event")} note={lag ? `of ${slowest}` : "all read models are up to date"} />
                <Figure name="Free disk" href="/console/disk" value={bytes(metrics.of("bv_disk_free_bytes"))} note={`the node uses ${bytes(metrics.of("bv_data_folder_bytes"))}`} />
              </ul>
              <Charts {...course.value!} />
              <Shown request={{ path: "/metrics" }} />
            </>
          );
        }}
      </Loaded>
    </Page>
  );
}
