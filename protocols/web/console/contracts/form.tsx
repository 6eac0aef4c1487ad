// The fields of any struct of a contract.
import type { JSX } from "preact";
import { useId } from "preact/hooks";
import { Field } from "../../design/field";
import { cross, Icon, plus } from "../../design/icon";
import { sentence } from "../../shared/words";
import "./contracts.css";
import { blank, type Draft, type Drafts } from "./drafts";
import { limitsOf, type Shape } from "./shapes";

export interface FieldsProps {
  shape: Shape;
  draft: Draft;
  onChange: (draft: Draft) => void;
  /** What the node has said: shown at the field of its `path`. */
  wrong?: { path?: string; detail: string } | undefined;
  /** Of this struct, as the node writes it: lines[3]. */
  path?: string;
}

interface InputProps extends FieldsProps {
  path: string;
  label: string;
  required: boolean;
}

const hintOf = (shape: Shape, required: boolean): string =>
  [required ? "" : "Optional.", shape.doc ?? "", limitsOf(shape) && sentence(limitsOf(shape)), shape.kind === "bytes" ? "In base64." : ""].filter(Boolean).join(" ");

const faultAt = ({ wrong, path }: InputProps): string | undefined => (wrong?.path === path ? sentence(wrong.detail) : undefined);

function Single(props: InputProps): JSX.Element {
  const { shape, draft, onChange, label, required } = props;
  const typed = { value: (draft as string | undefined) ?? "", onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value) };
  const choices = shape.kind === "boolean" ? ["true", "false"] : shape.choices;
  const placeholder = shape.example === undefined ? undefined : String(shape.example);
  return (
    <Field label={label} hint={hintOf(shape, required)} wrong={faultAt(props)}>
      {choices.length > 0 ? <select {...typed}><option value="">(not set)</option>{choices.map((one) => <option key={one}>{one}</option>)}</select>
        : shape.kind === "instant" ? <input type="datetime-local" step={1} {...typed} />
        : shape.kind === "text" && (shape.max ?? 0) > 500 ? <textarea rows={2} placeholder={placeholder} {...typed} />
        : <input placeholder={placeholder} autocomplete="off" autocapitalize="off" spellcheck={false} inputMode={shape.kind === "integer" && (shape.min ?? -1) >= 0 ? "numeric" : undefined} {...typed} />}
    </Field>
  );
}

function Elements({ shape, draft, onChange, wrong, path, label }: InputProps): JSX.Element {
  const all = (draft as Draft[] | undefined) ?? [], element = shape.element!;
  return (
    <>
      {all.map((one, place) => (
        <div class="element" key={place}>
          <Input shape={element} draft={one} onChange={(changed) => onChange(all.with(place, changed))} wrong={wrong} path={`${path}[${place}]`} label={`${label} ${place + 1}`} required />
          <button type="button" class="quiet square" aria-label={`Remove ${label} ${place + 1}`} onClick={() => onChange(all.length > 1 ? all.toSpliced(place, 1) : undefined)}><Icon of={cross} /></button>
        </div>
      ))}
      <div><button type="button" class="small" disabled={all.length >= (shape.max ?? Infinity)} onClick={() => onChange([...all, blank(element)])}><Icon of={plus} />Add to {label}</button></div>
    </>
  );
}

function OneMember({ shape, draft, onChange, wrong, path, label }: InputProps): JSX.Element {
  const given = (draft ?? {}) as Drafts, chosen = shape.members.find((one) => one.name in given);
  const choose = (name: string): void => {
    const member = shape.members.find((one) => one.name === name);
    onChange(member && { [name]: blank(member.shape) });
  };
  return (
    <>
      <select aria-label={`Kind of ${label}`} value={chosen?.name ?? ""} onInput={(event) => choose(event.currentTarget.value)}>
        <option value="">(not set)</option>{shape.members.map((one) => <option key={one.name}>{one.name}</option>)}
      </select>
      {chosen && <Fields shape={{ ...shape, members: [chosen] }} draft={draft} onChange={onChange} wrong={wrong} path={path} />}
    </>
  );
}

function Struct(props: InputProps): JSX.Element {
  const { shape, draft, onChange, label, required } = props, given = draft !== undefined;
  return (
    <>
      {given && <Fields {...props} />}
      {!(given && required) && (
        <div><button type="button" class="small" onClick={() => onChange(given ? undefined : blank(shape))}><Icon of={given ? cross : plus} />{given ? "Omit" : "Set"} {label}</button></div>
      )}
    </>
  );
}

function Input(props: InputProps): JSX.Element {
  const id = useId(), { kind } = props.shape, fault = faultAt(props), note = fault ?? hintOf(props.shape, props.required);
  const Parts = kind === "list" ? Elements : kind === "union" ? OneMember : kind === "struct" ? Struct : undefined;
  if (!Parts) return <Single {...props} />;
  return (
    <fieldset class="group" aria-describedby={note ? id : undefined}>
      <legend>{props.label}</legend>
      <div class="stack tight">
        {note && <p id={id} class={fault ? "wrong" : "muted"} tabIndex={-1}>{note}</p>}
        <Parts {...props} />
      </div>
    </fieldset>
  );
}

export function Fields({ shape, draft, onChange, wrong, path = "" }: FieldsProps): JSX.Element {
  const given = (draft ?? {}) as Drafts;
  return (
    <div class="fields">
      {shape.members.map(({ name, required, shape: of }) => (
        <Input key={name} shape={of} draft={given[name]} onChange={(changed) => onChange({ ...given, [name]: changed })} wrong={wrong} path={path ? `${path}.${name}` : name} label={name} required={required} />
      ))}
    </div>
  );
}
