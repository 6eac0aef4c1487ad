import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Field, submitted } from "../../design/field";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded, Refusal } from "../../design/states";
import { count } from "../../shared/format";
import { locale } from "../../shared/words";
import { entityAddress, traceAddress } from "../contracts/addresses";
import { queryOf } from "../contracts/calls";
import { type Contracts, useContracts } from "../contracts/contracts";
import { asMe, Shown } from "../contracts/shown";
import { changeAddress, useAddressPart } from "../entities/address_part";
import "../entities/entities.css";
import { Happened } from "../entities/happened";
import { counted, rounded } from "../measures";
import "./live.css";
import { type Passed, rowsMax, shownPerSecond, useFlow } from "./use_flow";

function Rows({ rows, contracts }: { rows: Passed[]; contracts: Contracts }): JSX.Element {
  const clock = new Intl.DateTimeFormat(locale.value, { hour: "2-digit", minute: "2-digit", second: "2-digit", fractionalSecondDigits: 3, hourCycle: "h23" });
  return (
    <ol class="card plain flow" aria-label="Events, newest first">
      {rows.map(({ event, leftOut }) => (
        <li key={event.eventId}>
          <time class="muted" dateTime={event.occurredAt}>{clock.format(new Date(event.occurredAt))}</time>
          <Link class="one-line" href={entityAddress(event.partitionKey)}>{event.partitionKey}</Link>
          <Happened event={event} contracts={contracts} />
          {event.traceId && <Link class="muted" href={traceAddress(event.traceId, event.occurredAt)}>trace</Link>}
          {leftOut > 0 && <p class="notice warn">{counted(leftOut, "event")} left out</p>}
        </li>
      ))}
    </ol>
  );
}

export function EventsPage(): JSX.Element {
  const type = useAddressPart("type"), entity = useAddressPart("entity"), text = useAddressPart("text"), types = type.split(/[\s,]+/).filter(Boolean);
  const [paused, pause] = useState(false), [flow, again] = useFlow({ types, entity, text: text.toLowerCase() }, paused), contracts = useContracts();
  const filter = submitted((field) => changeAddress({ type: field("type"), entity: field("entity"), text: field("text") }, false));
  const listening = flow.cursor !== undefined && !flow.problem;
  return (
    <Page
      title="Live events" about={`Events as they are committed. The newest ${rowsMax} are kept.`}
      acts={<button type="button" onClick={() => pause(!paused)}>{paused ? "Continue" : "Pause"}</button>}
    >
      <form class="filters" onSubmit={filter}>
        <Field label="Types"><input name="type" list="types" placeholder="all" key={type} defaultValue={type} autocapitalize="off" /></Field>
        <Field label="Entity"><input name="entity" placeholder="TYPE/ID" key={entity} defaultValue={entity} autocapitalize="off" /></Field>
        <Field label="Text"><input name="text" key={text} defaultValue={text} autocapitalize="off" /></Field>
        <button>Filter</button>
        <datalist id="types">{[...(contracts.value?.types.keys() ?? []), ...(contracts.value?.events.keys() ?? [])].map((one) => <option key={one}>{one}</option>)}</datalist>
      </form>
      <Refusal why={flow.problem} onAgain={again} />
      <div class="stack">
        {(paused || listening) && (
          <p class="row small muted">
            <Badge tone={paused ? "neutral" : "good"}>{paused ? "paused" : "live"}</Badge>
            {counted(flow.matched, "event")} so far · {paused ? "resumes without a gap" : `${rounded(flow.perSecond)} per second`}
          </p>
        )}
        {flow.leftOut > 0 && <p class="notice warn small">This is a sample: {count(flow.leftOut)} were left out, because more than {shownPerSecond} came in a second. A narrower filter shows all.</p>}
        <Loaded from={contracts}>
          {(known) => (flow.rows.length > 0 ? <Rows rows={flow.rows} contracts={known} /> : listening && <Empty>Nothing has happened yet.</Empty>)}
        </Loaded>
      </div>
      <Shown
        request={{ path: `/api/events/stream${queryOf({ type: types.join(), entity })}` }}
        line={asMe("events", "--follow", ...types.flatMap((one) => ["--type", one]), ...(entity ? ["--entity", entity] : []))}
      />
    </Page>
  );
}
