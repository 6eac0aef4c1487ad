// What an operator does to one saga or to many: a count before, and a result for each after.
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Dialog } from "../../design/dialog";
import { Field } from "../../design/field";
import { Badge, Loaded, reasonOf } from "../../design/states";
import { count } from "../../shared/format";
import { node } from "../../shared/node";
import { type Outcome, useAnswer } from "../../shared/use_answer";
import { may } from "../../shared/who";
import { entityPath } from "../contracts/addresses";
import { asMe, Shown } from "../contracts/shown";
import { counted } from "../measures";
import { sagaAddress } from "./addresses";
import type { State } from "./matching";

const reason = { name: "reason", label: "Reason", required: true, maxLength: 200 } as const;
const call = { name: "call", label: "Call of the step, from 1 (by default, the one that failed)", type: "number", min: 1, max: 1000 } as const;

const acts = {
  redrive: { verb: "Redrive", does: "The saga resumes at the step where it stopped.", fields: [] },
  skip: { verb: "Skip compensation", does: "The failed compensation is skipped, and the saga resumes with the remaining ones.", fields: [reason, call] },
  supply: {
    verb: "Supply a result", does: "The saga resumes as if its failed call had succeeded with this result.",
    fields: [{ name: "result", label: "Result, as JSON", required: false }, reason, call],
  },
  compensate: { verb: "Compensate", does: "Completed steps are compensated, and the saga ends.", fields: [reason] },
  discard: {
    verb: "Discard", does: "The saga is abandoned permanently, without compensation. Use this after fixing its effects manually.",
    fields: [reason],
  },
  cancel: {
    verb: "Cancel", does: "Completed steps are compensated, unless the saga is past its point of no return.",
    fields: [{ name: "reason", label: "Reason", required: false, maxLength: 200 }],
  },
  receive: {
    verb: "Signal", does: "It keeps the signal until a step awaits it.",
    fields: [{ name: "name", label: "Name", required: true, maxLength: 64 }, { name: "payload", label: "Payload", required: false, maxLength: 65_536 }],
  },
} as const;

export type Command = keyof typeof acts;
type Fields = Record<string, string>;
type Sent = Record<string, string | number>;

const toSend = ({ call: position, ...texts }: Fields): Sent => (position ? { ...texts, call: Number(position) } : texts);

export const verbOf = (command: Command): string => acts[command].verb;
/** Before its object: "Supply a result to 3 sagas". */
export const verbFor = (command: Command): string => verbOf(command) + (command === "supply" ? " to" : command === "skip" ? " in" : "");

/** Those that the visitor may send to sagas in this state. */
export function commandsFor(state: State | undefined): Command[] {
  if (!may("saga:manage")) return [];
  if (state === "parked") return ["redrive", "skip", "supply", "compensate", "discard"];
  return state === "running" || state === "retrying" ? ["cancel", "receive"] : [];
}

export interface Chosen {
  ids: string[];
  /** More match than are taken at a time. */
  more?: boolean;
}

export interface Wish {
  command: Command;
  /** Asked once: what was counted is what is acted on. */
  choose: (signal: AbortSignal) => Promise<Outcome<Chosen>>;
  fields?: Fields;
}

export const these = (ids: string[]): Wish["choose"] => () => Promise.resolve({ ok: true, value: { ids } });

const send = node.ask as (entity: string, command: Command, fields: Sent, how: { signal: AbortSignal }) => Promise<Outcome<unknown>>;

/** Sends them one after the other, for as long as it is shown. */
function Results({ command, fields, ids }: { command: Command; fields: Sent; ids: string[] }): JSX.Element {
  const [results, setResults] = useState<Outcome<unknown>[]>([]), summary = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    const shown = new AbortController(), { signal } = shown;
    const sendAll = async (): Promise<void> => {
      for (const id of ids) {
        const told = await send(`saga/${id}`, command, fields, { signal });
        setResults((before) => [...before, told]);
      }
    };
    summary.current?.focus();
    sendAll().catch((fault: unknown) => { if (!signal.aborted) throw fault; });
    return () => shown.abort();
  }, []);
  const refused = results.filter((one) => !one.ok).length, busy = results.length < ids.length;
  return (
    <>
      <p ref={summary} tabIndex={-1} role="status" aria-busy={busy} class={`notice ${busy ? "info" : refused ? "warn" : "good"}`}>
        {busy ? `${count(results.length)} of ${count(ids.length)} are sent. Closing this stops the rest.` : `${count(ids.length - refused)} of ${count(ids.length)} accepted.`}
      </p>
      <ul class="plain divided small">
        {results.map((told, at) => ({ told, id: ids[at]! })).sort((a, b) => Number(a.told.ok) - Number(b.told.ok)).map(({ told, id }) => (
          <li key={id}>
            <div class="row apart"><Link href={sagaAddress(id)}>{id}</Link><Badge tone={told.ok ? "good" : "bad"}>{told.ok ? "accepted" : String(told.code)}</Badge></div>
            {!told.ok && <p class="muted">{reasonOf(told)}</p>}
          </li>
        ))}
      </ul>
    </>
  );
}

function Act({ wish: { command, fields: given }, chosen }: { wish: Wish; chosen: Chosen }): JSX.Element {
  const [fields, setFields] = useState<Fields>(given ?? {}), [confirmed, setConfirmed] = useState<string[]>();
  const { ids, more } = chosen, act = acts[command], entity = `saga/${ids[0]}`, body = JSON.stringify(toSend(fields));
  if (confirmed) return <Results command={command} fields={toSend(fields)} ids={confirmed} />;
  if (ids.length === 0) return <p>No saga matches any longer.</p>;
  return (
    <form class="stack" onSubmit={(submit) => (submit.preventDefault(), setConfirmed(ids))}>
      <div class="anywhere"><p><strong>{ids.length === 1 ? ids[0] : `Each of ${count(ids.length)} sagas`}</strong></p><p class="muted">{act.does}</p></div>
      {more && <p class="notice warn small">Older ones may match too. Do this again when these are done.</p>}
      {act.fields.map(({ name, label, ...limits }) => (
        <Field key={name} label={label}>
          <input {...limits} value={fields[name] ?? ""} onInput={(typed) => setFields({ ...fields, [name]: typed.currentTarget.value })} />
        </Field>
      ))}
      <Shown
        label={ids.length === 1 ? "From a terminal" : "From a terminal, for the first"}
        request={{ method: "POST", path: `${entityPath(entity)}/${command}`, body }} line={asMe("ask", entity, command, body)}
      />
      <button class="primary">{verbFor(command)} {counted(ids.length, "saga")}</button>
    </form>
  );
}

export function ActDialog({ wish, onClose }: { wish: Wish; onClose: () => void }): JSX.Element {
  return (
    <Dialog title={verbOf(wish.command)} onClose={onClose}>
      <Loaded from={useAnswer(wish.choose, [])}>{(chosen) => <Act wish={wish} chosen={chosen} />}</Loaded>
    </Dialog>
  );
}
