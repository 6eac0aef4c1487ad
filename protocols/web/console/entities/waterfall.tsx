import { Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Badge, Loaded } from "../../design/states";
import { count } from "../../shared/format";
import type { Answer } from "../../shared/use_answer";
import { entityAddress } from "../contracts/addresses";
import { counted, lasting } from "../measures";
import { type Span, type SpanRow, spanRows } from "./span_tree";

const rowsPerPage = 200, indentLevelsMax = 10;

export interface TraceSpans {
  items: Span[];
  recording: boolean;
  truncated: boolean;
  missingNodes: string[];
}

const durationText = (ms: number): string => (ms < 1 ? `${Math.round(1000 * ms)}\u00a0µs` : lasting(ms));

function SpanDetails({ span, offsetMs }: SpanRow): JSX.Element {
  const facts = { "Starts after": durationText(offsetMs), Node: span.node, Kind: span.kind, "Span ID": span.spanId, ...(span.user ? { User: span.user } : {}), ...span.attributes };
  return (
    <dl class="facts">
      {span.entity && <><dt>Entity</dt><dd><Link href={entityAddress(span.entity)}>{span.entity}</Link></dd></>}
      {Object.entries(facts).map(([name, value]) => <Fragment key={name}><dt>{name}</dt><dd>{String(value)}</dd></Fragment>)}
    </dl>
  );
}

function Result({ failed, attributes }: Span): JSX.Element | null {
  if (failed) return <Badge tone="bad">failed: {String(attributes["error.type"] ?? "error")}</Badge>;
  return "bv.rejection" in attributes ? <Badge tone="warn">rejected: {String(attributes["bv.rejection"])}</Badge> : null;
}

function SpanLine({ row, totalMs, showsNode }: { row: SpanRow; totalMs: number; showsNode: boolean }): JSX.Element {
  const [isOpen, setOpen] = useState(false), { span, depth, offsetMs, durationMs } = row;
  const share = (ms: number): string => `${totalMs > 0 ? (100 * ms) / totalMs : 0}%`;
  return (
    <li>
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>
          <span class="span-name" style={{ "--depth": String(Math.min(depth, indentLevelsMax)) }}>
            <span class="unseen">Level {depth + 1}: </span>
            {span.name} {showsNode && <span class="muted">on {span.node}</span>} <Result {...span} />
          </span>
          <span class={`span-track ${span.failed ? "bad" : "info"}`} aria-hidden="true"><b style={{ left: share(offsetMs), width: share(durationMs) }} /></span>
          <span class="number">{durationText(durationMs)}</span>
        </summary>
        {isOpen && <SpanDetails {...row} />}
      </details>
    </li>
  );
}

function SpanList({ spans }: { spans: Span[] }): JSX.Element {
  const [limit, setLimit] = useState(rowsPerPage), rows = spanRows(spans);
  const totalMs = Math.max(...rows.map((row) => row.offsetMs + row.durationMs)), nodes = new Set(spans.map((span) => span.node));
  return (
    <>
      <p class="small muted">{counted(rows.length, "span")} on {counted(nodes.size, "node")}, over {durationText(totalMs)}. Select one to see its attributes.</p>
      <div class="waterfall small">
        <div class="span-axis muted" aria-hidden="true">
          <div><span>0</span><span>{durationText(totalMs / 2)}</span><span>{durationText(totalMs)}</span></div>
        </div>
        <ol class="plain" aria-label="Spans">
          {rows.slice(0, limit).map((row) => <SpanLine key={row.span.spanId} row={row} totalMs={totalMs} showsNode={nodes.size > 1} />)}
        </ol>
      </div>
      {limit < rows.length && <div><button type="button" class="small" onClick={() => setLimit(limit + rowsPerPage)}>More of {count(rows.length)} spans</button></div>}
    </>
  );
}

const TracingOff = (): JSX.Element => (
  <p class="notice info">
    Tracing is off. Set <code>enabled = true</code> in the config's <code>[tracing]</code> table, or <code>BV_TRACING_ENABLED=true</code>, and
    restart the nodes. No collector is needed.
  </p>
);

export const Waterfall = ({ from }: { from: Answer<TraceSpans> }): JSX.Element => (
  <section class="card stack">
    <h2>Waterfall</h2>
    <Loaded from={from}>
      {({ items, recording, truncated, missingNodes }) => (
        <>
          {missingNodes.length > 0 && <p class="notice warn">Spans may be missing. No response from: {missingNodes.join(", ")}.</p>}
          {truncated && <p class="notice warn">The trace is too large. Only the earliest spans of each node are shown.</p>}
          {items.length > 0 ? <SpanList spans={items} />
            : recording ? <p class="muted">No span that you may read has this trace. It may not have been sampled, and nodes keep only recent spans.</p>
            : <TracingOff />}
        </>
      )}
    </Loaded>
  </section>
);
