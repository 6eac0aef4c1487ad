// A saga's timeline, newest first. All its texts come from users and services, and are shown as text.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Badge, type Tone } from "../../design/states";
import { parseExactly, type SagaTimeline } from "../../shared/client";
import { count } from "../../shared/format";
import { entityAddress } from "../contracts/addresses";
import { brief, exactly, isEmpty, isSimple, Value } from "../contracts/value";
import { counted, lasting, When } from "../measures";
import { sagaAddress } from "./addresses";

type Attempt = SagaTimeline.BvSagaAttempt;
type Call = SagaTimeline.BvSagaCall;
type Entry = SagaTimeline.BvSagaEntry;
type Wait = SagaTimeline.BvSagaWait;

const kinds: Record<Entry["kind"], [label: string, tone: Tone]> = {
  started: ["started", "info"], attemptFailed: ["attempt failed", "warn"], stepCompleted: ["step completed", "good"], stepFailed: ["step failed", "bad"],
  compensationStarted: ["compensation started", "bad"], stepCompensated: ["step compensated", "neutral"], signalReceived: ["signal received", "info"],
  sagaEnded: ["other saga ended", "info"], continued: ["continued", "info"], returned: ["returned", "good"], parked: ["parked", "bad"], redriven: ["redriven", "info"],
  discarded: ["discarded", "neutral"], completed: ["completed", "good"], compensated: ["compensated", "neutral"], cancelled: ["cancelled", "neutral"],
  delayed: ["delayed", "warn"], restarted: ["restarted", "info"], childRestarted: ["child restarted", "warn"], compensationPlanned: ["compensation planned", "neutral"],
  compensationSkipped: ["compensation skipped", "warn"], resultSupplied: ["result supplied", "info"], compensationRequested: ["compensation requested", "warn"],
  statusPublished: ["status published", "info"],
};

const dataLabels: Partial<Record<Entry["kind"], string>> = { started: "Input", continued: "Input", restarted: "Input", returned: "Output", resultSupplied: "Result", statusPublished: "Status" };

/** `entity` is TYPE/ID. */
export function EntityLink({ entity }: { entity: string }): JSX.Element {
  return <Link href={entity.startsWith("saga/") ? sagaAddress(entity.slice("saga/".length)) : entityAddress(entity)}>{entity}</Link>;
}

export function parsed(json: string): unknown {
  try {
    return parseExactly(json) ?? json;
  } catch {
    return json;
  }
}

/** One line, which opens to the whole value. */
function Payload({ label, json }: { label: string; json: string | undefined }): JSX.Element | null {
  const [open, setOpen] = useState(false), value = json === undefined ? undefined : parsed(json);
  if (isEmpty(value)) return null;
  return (
    <details class="payload" onToggle={(toggled) => setOpen(toggled.currentTarget.open)}>
      <summary>{label} {!open && <span class="muted">{brief(value)}</span>}</summary>
      {open && (isSimple(value) ? <p>{brief(value)}</p> : <Value of={value} />)}
    </details>
  );
}

const Fault = ({ fault }: { fault: { code: string; message: string } }): JSX.Element => <p class="fault"><code>{fault.code}</code> {fault.message}</p>;

function CallLine({ call, showsFault }: { call: Call; showsFault: boolean }): JSX.Element {
  const isEntity = call.kind === "command" || call.kind === "state" || call.kind.startsWith("saga");
  return (
    <li>
      {call.kind && <p><span class="muted">{call.kind.replace("_", " ")}</span> {isEntity && call.target ? <EntityLink entity={call.target} /> : call.target} {call.action && <code>{call.action}</code>}</p>}
      <Payload label="Request" json={call.request} />
      <Payload label="Response" json={call.response} />
      {showsFault && call.fault && <Fault fault={call.fault} />}
      {call.omitted && <p class="muted">Not shown: {call.omitted}</p>}
    </li>
  );
}

export function Calls({ attempt: { calls, moreCalls } }: { attempt: Attempt }): JSX.Element | null {
  if (calls.length === 0) return null;
  return (
    <ul class="plain calls">
      {calls.map((call, index) => <CallLine key={index} call={call} showsFault={calls.length > 1} />)}
      {moreCalls > 0 && <li class="muted">and {counted(moreCalls, "more call")}</li>}
    </ul>
  );
}

export const titleOf = (attempt: Attempt): string => `${attempt.compensation ? "compensation of " : ""}${attempt.step}`;

function EntryLine({ entry }: { entry: Entry }): JSX.Element {
  const { attempt, at = "" } = entry, [label, tone] = kinds[entry.kind], tookMs = Date.parse(at) - Date.parse(attempt?.startedAt ?? "");
  const facts = [
    attempt && (attempt.number > 1 || entry.kind === "attemptFailed") && `attempt ${count(attempt.number)}`,
    tookMs >= 0 && `took ${lasting(tookMs)}`,
    entry.retryAt && `retry after ${lasting(Date.parse(entry.retryAt) - Date.parse(at))}`,
    entry.iteration > 0 && `iteration ${count(entry.iteration)}`,
    attempt?.source,
    entry.by && `by ${entry.by}`,
  ];
  return (
    <li class={`entry-${tone}`}>
      <p><Badge tone={tone}>{label}</Badge> {attempt && <strong>{titleOf(attempt)}</strong>} {entry.name && <code>{entry.name}</code>}</p>
      <p class="muted"><time dateTime={at} title={at}>{exactly(at)}</time>{facts.filter(Boolean).map((fact) => ` · ${String(fact)}`)}</p>
      {entry.fault && <Fault fault={entry.fault} />}
      {attempt && <Calls attempt={attempt} />}
      <Payload label={dataLabels[entry.kind] ?? "Payload"} json={entry.data} />
    </li>
  );
}

export const Timeline = ({ entries }: { entries: Entry[] }): JSX.Element => (
  <ol class="plain timeline">{entries.map((entry) => <EntryLine key={entry.version} entry={entry} />)}</ol>
);

export function WaitText({ wait: { kind, name = "", until } }: { wait: Wait }): JSX.Element {
  const limit = until && <span class="muted">, ends <When at={until} /></span>;
  switch (kind) {
    case "signal": return <>The signal <code>{name}</code>{limit}</>;
    case "saga": return <>The saga <Link href={sagaAddress(name)}>{name}</Link>{limit}</>;
    case "response": return <>A response{limit}</>;
    case "time": return <>{exactly(until ?? "")} <span class="muted">(<When at={until} />)</span></>;
    case "retry": return <>The next attempt, <When at={until} /></>;
    case "operatorAction": return <>An operator to redrive or discard it</>;
  }
}
