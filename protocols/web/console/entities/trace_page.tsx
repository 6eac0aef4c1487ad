import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { lens } from "../../design/icon";
import { Page } from "../../design/page";
import { Empty, Loaded } from "../../design/states";
import { count } from "../../shared/format";
import { useAnswer } from "../../shared/use_answer";
import { entityAddress } from "../contracts/addresses";
import { call, queryOf } from "../contracts/calls";
import type { Contracts } from "../contracts/contracts";
import { Shown } from "../contracts/shown";
import { exactly } from "../contracts/value";
import { changeAddress, useAddressPart } from "./address_part";
import { Happened, senderOf, type Versioned } from "./happened";
import { millisecondsOf } from "./span_tree";
import { type TraceSpans, Waterfall } from "./waterfall";

const lanesMax = 30, eventsShown = 200;

interface Trace {
  items: Versioned[];
  searchedFrom?: string | undefined;
  searchedUntil?: string | undefined;
}

const timeOf = ({ event }: Versioned): number => millisecondsOf(event.occurredAt);

function span(ms: number): string {
  const [size, unit] = ms < 1000 ? [1, "ms"] : ms < 120_000 ? [1000, "s"] : ms < 7_200_000 ? [60_000, "min"] : [3_600_000, "h"];
  return `${(ms / size).toFixed(1)} ${unit}`;
}

/** Each further search begins where one has ended, so together they have no gap. */
function joined(known: Trace | undefined, more: Trace): Trace {
  if (!known) return more;
  const items = [...new Map([...known.items, ...more.items].map((one) => [one.event.eventId, one])).values()];
  const outer = (a: string | undefined, b: string | undefined, sign: number) => a && b && (sign * (millisecondsOf(a) - millisecondsOf(b)) > 0 ? a : b);
  return {
    items: items.sort((a, b) => timeOf(a) - timeOf(b)),
    searchedFrom: outer(known.searchedFrom, more.searchedFrom, -1), searchedUntil: outer(known.searchedUntil, more.searchedUntil, 1),
  };
}

function Lanes({ items }: { items: Versioned[] }): JSX.Element {
  const begin = timeOf(items[0]!), took = timeOf(items.at(-1)!) - begin, share = (one: Versioned) => (took ? (100 * (timeOf(one) - begin)) / took : 0);
  const lanes = new Map<string, number[]>();
  for (const one of items) lanes.set(one.event.partitionKey, [...(lanes.get(one.event.partitionKey) ?? []), share(one)]);
  return (
    <section class="card stack">
      <div class="row apart">
        <h2>Timeline</h2>
        <p class="small muted">{count(items.length)} {items.length === 1 ? "event" : "events"} of {count(lanes.size)} {lanes.size === 1 ? "entity" : "entities"}, from {exactly(items[0]!.event.occurredAt)}</p>
      </div>
      <ul class="plain lanes small">
        {[...lanes].slice(0, lanesMax).map(([entity, shares]) => (
          <li key={entity}>
            <Link href={entityAddress(entity)} title={entity}>{entity}</Link>
            <div class="lane" aria-hidden="true">
              <b style={{ left: `${shares[0]}%`, right: `${100 - shares.at(-1)!}%` }} />
              {[...new Set(shares)].map((at) => <i key={at} style={{ left: `${at}%` }} />)}
            </div>
          </li>
        ))}
        <li aria-hidden="true"><span /><div class="row apart muted"><span>0</span><span>{span(took)}</span></div></li>
      </ul>
      {lanes.size > lanesMax && <p class="small muted">The first {lanesMax} entities are shown.</p>}
    </section>
  );
}

function Events({ items, contracts }: { items: Versioned[]; contracts: Contracts }): JSX.Element {
  const [room, setRoom] = useState(eventsShown), begin = timeOf(items[0]!);
  return (
    <section class="card stack">
      <h2>Events</h2>
      <ol class="plain event-lines timed">
        {items.slice(0, room).map((one) => (
          <li key={one.event.eventId}>
            <span class="small muted number">+{span(timeOf(one) - begin)}</span>
            <div>
              <Happened event={one.event} contracts={contracts} />
              <p class="small muted"><Link href={entityAddress(one.event.partitionKey, one.version)}>{one.event.partitionKey}</Link> · version {count(one.version)}{senderOf(one)}</p>
            </div>
          </li>
        ))}
      </ol>
      {room < items.length && <div><button type="button" class="small" onClick={() => setRoom(room + eventsShown)}>More of {count(items.length)}</button></div>}
    </section>
  );
}

const Searched = ({ searchedFrom: from, searchedUntil: until }: Trace): JSX.Element | null => !from && !until ? null : (
  <div class="notice info row apart">
    <p>The log was searched from {from ? exactly(from) : "its start"} to {until ? exactly(until) : "its end"}. There may be more outside of that.</p>
    <div class="row">
      {from && <button type="button" class="small" onClick={() => changeAddress({ near: from })}>Search earlier</button>}
      {until && <button type="button" class="small" onClick={() => changeAddress({ near: until })}>Search later</button>}
    </div>
  </div>
);

export function TracePage({ id, contracts }: { id: string; contracts: Contracts }): JSX.Element {
  const request = { path: `/api/traces/${encodeURIComponent(id)}${queryOf({ near: useAddressPart("near"), times: "exact" })}` }, known = useRef<Trace>();
  const trace = useAnswer<Trace>(async (signal) => {
    const told = await call<Trace>(request, { signal });
    return told.ok ? { ok: true, value: (known.current = joined(known.current, told.value)) } : told;
  }, [request], true);
  const spansRequest = { path: `/api/bv/traces/${encodeURIComponent(id)}/spans` };
  const spans = useAnswer<TraceSpans>((signal) => call<TraceSpans>(spansRequest, { signal }), [spansRequest]);
  function searchAgain(): void {
    trace.again();
    spans.again();
  }
  return (
    <Page title="Trace" about={<code class="trace-id">{id}</code>} acts={<button type="button" onClick={searchAgain}>Search again</button>}>
      <div class="stack">
        {(!trace.problem || spans.value) && <Waterfall from={spans} />}
        <Loaded from={trace}>
          {(found) => (
            <>
              <Searched {...found} />
              {found.items.length === 0 ? <div class="card"><Empty icon={lens}>No event that you may read has this trace.</Empty></div>
                : <><Lanes items={found.items} /><Events items={found.items} contracts={contracts} /></>}
            </>
          )}
        </Loaded>
        <Shown request={request} />
        <Shown request={spansRequest} label="Spans from a terminal" />
      </div>
    </Page>
  );
}
