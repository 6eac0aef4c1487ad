import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Field } from "../../design/field";
import { Empty, Refusal } from "../../design/states";
import { useAct } from "../../shared/use_answer";
import { may } from "../../shared/who";
import { entityPath } from "../contracts/addresses";
import { call, type Called } from "../contracts/calls";
import type { Command, Contracts, EntityType } from "../contracts/contracts";
import { same } from "../contracts/differences";
import { blank, hasPlace, jsonOf } from "../contracts/drafts";
import { Fields } from "../contracts/form";
import { asMe, Shown } from "../contracts/shown";
import { changeAddress, useAddressPart } from "./address_part";
import { type Receipt, Sent, type Trial, Tried } from "./outcomes";

interface CommandsProps {
  entity: string;
  type: EntityType;
  contracts: Contracts;
  onSent: () => void;
}

const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join("-");

function CommandForm({ entity, type, contracts, onSent, command }: CommandsProps & { command: Command }): JSX.Element {
  const { name, fields } = command, act = useAct(), form = useRef<HTMLFormElement>(null);
  const [draft, setDraft] = useState(() => blank(fields)), [written, setWritten] = useState<string>();
  const body = written ?? jsonOf(fields, draft) ?? "{}", examples = blank(fields, true);
  const send = { method: "POST", path: `${entityPath(entity)}/${name}`, body }, tryOut = { ...send, path: `${send.path}/try` };
  // What came of it is shown for as long as the form says the same.
  const [last, setLast] = useState<{ body: string; trial?: Trial | undefined; sent?: { receipt: Receipt; trace: string } | undefined }>();
  const outcome = last?.body === body ? last : undefined, problem = outcome && act.problem;
  const placed = written === undefined && hasPlace(fields, draft, problem?.path ?? "");
  useEffect(() => form.current?.querySelector<HTMLElement>("[aria-invalid], .group > * > .wrong")?.focus(), [problem]);

  // Whoever has got no answer and sends the same again means the same command.
  const unanswered = useRef<{ body: string; key: string }>();
  async function sendOnce(): Promise<Called<{ receipt: Receipt; trace: string }>> {
    if (unanswered.current?.body !== body) unanswered.current = { body, key: newKey() };
    const told = await call<Receipt>(send, { key: unanswered.current.key });
    if (told.ok || (told.status > 0 && told.status < 429)) unanswered.current = undefined;
    if (!told.ok) return told;
    onSent();
    return { ...told, value: { receipt: told.value, trace: told.headers.get("traceparent")?.split("-")[1] ?? "" } };
  }
  const doTry = async () => setLast({ body, trial: await act.run(() => call<Trial>(tryOut)) });
  const doSend = async () => setLast({ body, sent: await act.run(sendOnce) });

  // Enter tries: what changes something takes a click of its own.
  return (
    <form ref={form} class="stack" noValidate onSubmit={(event) => (event.preventDefault(), void doTry())}>
      {written === undefined ? fields.members.length > 0 && <Fields shape={fields} draft={draft} onChange={setDraft} wrong={problem} /> : (
        <Field label="Fields as JSON"><textarea class="json" rows={6} spellcheck={false} value={written} onInput={(event) => setWritten(event.currentTarget.value)} /></Field>
      )}
      <div class="row apart">
        <div class="row">
          <button aria-disabled={act.busy}>Try</button>
          <button type="button" class="primary" aria-disabled={act.busy} onClick={() => void doSend()}>Send</button>
        </div>
        <div>
          {written === undefined && !same(examples, blank(fields)) && <button type="button" class="quiet small" onClick={() => setDraft(examples)}>Example</button>}
          {fields.members.length > 0 && <button type="button" class="quiet small" onClick={() => setWritten(written === undefined ? body : undefined)}>{written === undefined ? "As JSON" : "As a form"}</button>}
        </div>
      </div>
      {problem && !placed && <Refusal why={problem.path ? { ...problem, detail: `at ${problem.path}: ${problem.detail}` } : problem} />}
      <div class="stack outcome" role="status">
        {outcome?.trial && <Tried trial={outcome.trial} shape={type.state} contracts={contracts} />}
        {outcome?.sent && <Sent {...outcome.sent} />}
      </div>
      <div>
        <Shown label="Try from a terminal" request={tryOut} line={asMe("ask", entity, name, body, "--try")} />
        <Shown label="Send from a terminal" request={send} line={asMe("ask", entity, name, body)} />
      </div>
    </form>
  );
}

export function Commands(props: CommandsProps): JSX.Element {
  const offered = props.type.commands.filter((one) => !one.sagasOnly), named = useAddressPart("command");
  const command = offered.find((one) => one.name === named) ?? offered.find((one) => may(one.scope)) ?? offered[0];
  return (
    <section class="card stack commands">
      <h2>Command</h2>
      {!command ? <Empty>This entity has only internal commands.</Empty> : (
        <>
          <Field label="Name" hint={command.doc}>
            <select value={command.name} onInput={(event) => changeAddress({ command: event.currentTarget.value })}>
              {offered.map(({ name }) => <option key={name}>{name}</option>)}
            </select>
          </Field>
          {!may(command.scope) && <p class="notice warn small">Requires the scope <code>{command.scope}</code>, which your roles do not grant.</p>}
          <CommandForm key={command.name} {...props} command={command} />
        </>
      )}
    </section>
  );
}
