import type { JSX } from "preact";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Badge, Loaded, Table } from "../../design/states";
import { count } from "../../shared/format";
import type { Outcome } from "../../shared/use_answer";
import { call } from "../contracts/calls";
import { Shown } from "../contracts/shown";
import { usePolled } from "../../shared/pace";
import { type Overview, overviewRequest } from "./cluster";
import { type Metrics, readMetrics } from "./metrics";
import { StoppedReadModels } from "./stopped_read_models";

interface Seen {
  metrics: Metrics;
  /** Of the whole log, while something is rebuilt and the visitor may know. */
  events?: number;
}

async function read(signal: AbortSignal): Promise<Outcome<Seen>> {
  const metrics = await readMetrics(signal);
  if (!metrics.ok) return metrics;
  const log = metrics.value.of("bv_projection_rebuilding") > 0 ? await call<Overview>(overviewRequest, { signal }) : undefined;
  return { ok: true, value: { metrics: metrics.value, ...(log?.ok && { events: log.value.shards.reduce((sum, one) => sum + one.lastOffset, 0) }) } };
}

function State({ name, metrics, events }: Seen & { name: string }): JSX.Element {
  if (metrics.of("bv_projection_failed", name)) return <Badge tone="bad">stopped</Badge>;
  if (!metrics.of("bv_projection_rebuilding", name)) return metrics.of("bv_projection_lag_events", name) ? <Badge tone="info">catching up</Badge> : <Badge tone="good">up to date</Badge>;
  const passed = metrics.of("bv_projection_rebuilt_events", name);
  return (
    <div class="row">
      <Badge tone="warn">rebuilding</Badge>
      {events !== undefined && <progress aria-label={`Rebuild of ${name}`} value={passed} max={events} />}
      {count(passed)}{events !== undefined && ` of ${count(events)}`} events. The previous table, if there is one, serves queries meanwhile.
    </div>
  );
}

function Tables(seen: Seen): JSX.Element {
  const { metrics } = seen, urgency = (name: string) => 2 * metrics.of("bv_projection_failed", name) + metrics.of("bv_projection_rebuilding", name);
  return (
    <>
      {metrics.of("bv_projection_failed") > 0 && <StoppedReadModels />}
      <div class="list" style={{ "--caption-3": '"Behind "' }}>
        <Table label="Read models and their lag">
          <thead><tr><th>Read model</th><th>State</th><th class="number">Events behind</th></tr></thead>
          <tbody>
            {metrics.each("bv_projection_lag_events").sort(([a], [b]) => urgency(b) - urgency(a)).map(([name, lag]) => (
              <tr key={name}><th scope="row">{name}</th><td><State name={name} {...seen} /></td><td class="number">{count(lag)}</td></tr>
            ))}
          </tbody>
        </Table>
      </div>
      <section class="stack">
        <h2>Other log consumers</h2>
        <div class="list" style={{ "--caption-2": '"Retries "', "--caption-3": '"Behind "' }}>
          <Table label="Subscriptions">
            <thead><tr><th>Subscription</th><th class="number">Retries</th><th class="number">Events behind</th></tr></thead>
            <tbody>
              {metrics.each("bv_subscription_lag_events").map(([name, lag]) => (
                <tr key={name}><th scope="row">{name}</th><td class="number">{count(metrics.of("bv_subscription_retries_total", name))}</td><td class="number">{count(lag)}</td></tr>
              ))}
            </tbody>
          </Table>
        </div>
      </section>
      <Shown request={{ path: "/metrics" }} />
    </>
  );
}

export const ReadModelsPage = (): JSX.Element => (
  <Page title="Read models" about="This node's read models. A read model is rebuilt from the first event when its handlers change.">
    <Loaded from={usePolled(read)}>{(seen) => <Tables {...seen} />}</Loaded>
  </Page>
);
