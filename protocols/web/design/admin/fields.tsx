// Fields that keep what is typed themselves; typed.ts reads them.
import type { ComponentChildren, InputHTMLAttributes, JSX } from "preact";
import { useId, useRef, useState } from "preact/hooks";
import { AmountField } from "../../design/amount_field";
import { Field } from "../../design/field";
import { cross, Icon, plus } from "../../design/icon";

export const skuPattern = "[A-Za-z0-9._\\-]+";

interface Named {
  label: string;
  name: string;
  hint?: string | undefined;
}
type InputProps = Named & Omit<InputHTMLAttributes<HTMLInputElement>, "value" | "label"> & { value?: string | number | undefined; proposals?: readonly string[] };

export function Input({ label, hint, value, proposals, ...rest }: InputProps): JSX.Element {
  const id = useId();
  return (
    <>
      <Field label={label} hint={hint}><input autocomplete="off" {...(rest as object)} list={proposals && id} defaultValue={String(value ?? "")} /></Field>
      {proposals && <datalist id={id}>{proposals.map((one) => <option key={one}>{one}</option>)}</datalist>}
    </>
  );
}

/** A whole number; 0 is shown as nothing. */
export const Whole = ({ value, ...rest }: InputProps): JSX.Element => <Input type="number" min={0} {...rest} value={value || ""} />;

/** In the browser's time zone, like all times that the desk shows. */
export function When({ value, ...rest }: Named & { value?: string | undefined; required?: boolean }): JSX.Element {
  const at = new Date(value ?? 0), onTheClock = new Date(at.getTime() - at.getTimezoneOffset() * 60_000);
  return <Input type="datetime-local" max="2200-01-01T00:00" {...rest} value={value && onTheClock.toISOString().slice(0, 16)} />;
}

interface SelectProps<Key extends string> extends Named {
  options: Readonly<Record<Key, string>>;
  value?: Key | undefined;
  onChoose?: (key: Key) => void;
}

export const Select = <Key extends string>({ label, name, hint, options, value, onChoose }: SelectProps<Key>): JSX.Element => (
  <Field label={label} hint={hint}>
    <select name={name} onChange={(event) => onChoose?.(event.currentTarget.value as Key)}>
      {Object.entries<string>(options).map(([key, text]) => <option key={key} value={key} selected={key === value}>{text}</option>)}
    </select>
  </Field>
);

export const Check = ({ label, name, value, checked = false }: Named & { value?: string; checked?: boolean | undefined }): JSX.Element => (
  <label class="choice"><input type="checkbox" name={name} value={value ?? "yes"} defaultChecked={checked} />{label}</label>
);

export const currencies = (also: string): Record<string, string> =>
  Object.fromEntries([...Intl.supportedValuesOf("currency"), also].map((code) => [code, code]));

interface PriceProps extends Named {
  currency: string;
  minor?: number | undefined;
  /** More amounts in the currency that is chosen. */
  children?: (currency: string) => ComponentChildren;
}

export function PriceField({ currency, children, ...amount }: PriceProps): JSX.Element {
  const [chosen, choose] = useState(currency);
  return (
    <>
      <AmountField {...amount} currency={chosen} required />
      <Select label="Currency" name={`${amount.name}.currency`} options={currencies(currency)} value={chosen} onChoose={choose} />
      {children?.(chosen)}
    </>
  );
}

interface RowsProps<Row> {
  name: string;
  /** Of one row: "tax rate". */
  noun: string;
  rows: readonly (Row | undefined)[];
  max: number;
  /** `prefix` goes before the names of its fields. A new row is undefined. */
  children: (prefix: string, row: Row | undefined) => ComponentChildren;
}

/** A list in a form, to which rows are added and from which they are taken. */
export function Rows<Row>({ name, noun, rows, max, children }: RowsProps<Row>): JSX.Element {
  const [shown, show] = useState(() => rows.map((row, key) => ({ row, key })));
  const nextKey = useRef(rows.length), adder = useRef<HTMLButtonElement>(null);
  const remove = (key: number): void => {
    show(shown.filter((one) => one.key !== key));
    adder.current?.focus();
  };
  return (
    <div class="stack">
      {shown.map(({ row, key }, at) => (
        <div key={key} class="one-of-rows" role="group" aria-label={`${noun} ${at + 1}`}>
          <input type="hidden" name={name} value={key} />
          <div class="fields">{children(`${name}.${key}.`, row)}</div>
          <button type="button" class="quiet square" aria-label={`Remove ${noun} ${at + 1}`} onClick={() => remove(key)}><Icon of={cross} /></button>
        </div>
      ))}
      <div>
        <button ref={adder} type="button" class="small" aria-disabled={shown.length >= max}
          onClick={() => shown.length < max && show([...shown, { row: undefined, key: nextKey.current++ }])}>
          <Icon of={plus} />Add {noun}
        </button>
      </div>
    </div>
  );
}
