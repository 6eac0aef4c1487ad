// What has come of a command, or would.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { count } from "../../shared/format";
import { sentence } from "../../shared/words";
import { traceAddress } from "../contracts/addresses";
import { type Contracts, eventName } from "../contracts/contracts";
import { isStruct, same } from "../contracts/differences";
import type { Shape } from "../contracts/shapes";
import { Value } from "../contracts/value";
import { Happened } from "./happened";

const eventsShown = 20;

export type Trial =
  | { accepted: false; rejection: { code: string; detail: string } }
  | { accepted: true; version: number; events: { eventType: string; payload?: unknown }[]; before?: unknown; state?: unknown };

export interface Receipt {
  version: number;
  events: string[];
}

function changedMembers(before: unknown, after: unknown): [before: object, after: object] {
  const changed = (one: unknown, other: unknown) =>
    isStruct(one) && isStruct(other) ? Object.fromEntries(Object.entries(one).filter(([name, value]) => !same(value, other[name]))) : {};
  return [changed(before, after), changed(after, before)];
}

export function Tried({ trial, shape, contracts }: { trial: Trial; shape: Shape; contracts: Contracts }): JSX.Element {
  if (!trial.accepted) return <p class="notice warn">It would be rejected: <code>{trial.rejection.code}</code>. {sentence(trial.rejection.detail)}</p>;
  const { events, version } = trial, [before, after] = changedMembers(trial.before, trial.state);
  return (
    <>
      <p class="notice info">It would be accepted{events.length > 0 ? `, and make version ${count(version)}` : ", and change nothing"}. Nothing was saved.</p>
      {events.length > 0 && (
        <div>
          {events.slice(0, eventsShown).map((event, place) => <Happened key={place} event={event} contracts={contracts} />)}
          {events.length > eventsShown && <p class="small muted">And {count(events.length - eventsShown)} more.</p>}
        </div>
      )}
      {!same(before, after) && <Value of={after} before={before} shape={shape} />}
      {trial.state === undefined && <p class="small muted">You do not have permission to read the resulting state.</p>}
    </>
  );
}

export const Sent = ({ receipt, trace }: { receipt: Receipt; trace: string }): JSX.Element => (
  <p class="notice good">
    {receipt.events.length === 0 ? "Accepted, with no changes." : (
      <>Accepted: {[...new Set(receipt.events.map(eventName))].join(", ")}. It is at version {count(receipt.version)}. <Link href={traceAddress(trace)}>Follow its trace</Link></>
    )}
  </p>
);
