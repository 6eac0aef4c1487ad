import type { JSX } from "preact";
import { Field, submitted } from "../../design/field";
import { Loaded } from "../../design/states";
import { useAnswer } from "../../shared/use_answer";
import { call, queryOf } from "../contracts/calls";
import { asMe, Shown } from "../contracts/shown";
import { changeAddress, useAddressPart } from "../entities/address_part";

type Question = Record<"who" | "entity" | "action" | "roles" | "input", string>;

interface Ruling {
  allowed: boolean;
  code: string;
  rule: string;
  because: string;
  roles: string[];
}

function Ruled({ question }: { question: Question }): JSX.Element {
  const request = { path: `/api/access/why${queryOf(question)}` }, { who, entity, action, roles, input } = question;
  return (
    <>
      <Loaded from={useAnswer((signal) => call<Ruling>(request, { signal }), [request])}>
        {(ruling) => (
          <div class={`notice stack tight anywhere ${ruling.allowed ? "good" : "bad"}`} role="status">
            <p><strong>{ruling.allowed ? "Allowed." : `Denied: ${ruling.code}.`}</strong></p>
            {ruling.because && <p>{ruling.because}</p>}
            <p class="small">{ruling.rule && <>Decided by <code>{ruling.rule}</code> · </>}Roles: {ruling.roles.join(", ") || "none"}</p>
          </div>
        )}
      </Loaded>
      <Shown request={request} line={asMe("access", "why", who, entity, action, ...(input ? [input] : []), ...(roles ? ["--roles", roles] : []))} />
    </>
  );
}

export function Why(): JSX.Element {
  const question: Question = {
    who: useAddressPart("who"), entity: useAddressPart("entity"), action: useAddressPart("action"), roles: useAddressPart("roles"), input: useAddressPart("input"),
  };
  const ask = submitted((field) => changeAddress(Object.fromEntries(Object.keys(question).map((name) => [name, field(name)])), false));
  const input = (name: keyof Question, placeholder: string, required = true) => (
    <input key={question[name]} name={name} defaultValue={question[name]} placeholder={placeholder} required={required} autocapitalize="off" spellcheck={false} />
  );
  return (
    <section class="card stack">
      <div class="stack tight"><h2>Check permissions</h2><p class="small muted">Shows whether a request would be allowed, and which rule decides. The request is not executed.</p></div>
      <form class="filters question" onSubmit={ask}>
        <Field label="Who">{input("who", "a principal, or an e-mail address")}</Field>
        <Field label="Entity">{input("entity", "TYPE/ID")}</Field>
        <Field label="Action">{input("action", "a command, read or listen")}</Field>
        <Field label="With other roles">{input("roles", "optional", false)}</Field>
        <Field label="With fields, as JSON">{input("input", "optional", false)}</Field>
        <button class="primary">Ask</button>
      </form>
      {question.who && question.entity && question.action && <Ruled question={question} />}
    </section>
  );
}
