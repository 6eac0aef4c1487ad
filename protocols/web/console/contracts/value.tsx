// Any value of a contract, with what has changed in it.
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { count, money, type Money } from "../../shared/format";
import { locale } from "../../shared/words";
import { entityAddress } from "./addresses";
import "./contracts.css";
import { isStruct, type Pair, paired, same } from "./differences";
import type { Shape } from "./shapes";

/** Of a list at first, and with each click: so many from its start, and so many that have changed. */
const elementsShown = 20;

const isMoney = (value: unknown): value is Money =>
  isStruct(value) && Object.keys(value).length === 2 && typeof value["minor"] === "number" && typeof value["currency"] === "string" && /^[A-Z]{3}$/.test(value["currency"]);

export const isEmpty = (value: unknown): boolean => value === undefined || value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);

/** Whether it is shown as one piece of text. */
export const isSimple = (value: unknown): boolean => typeof value !== "object" || isEmpty(value) || isMoney(value);

export const exactly = (at: string): string => new Date(at).toLocaleString(locale.value, { dateStyle: "medium", timeStyle: "medium" });

/** In one line, without what is empty. */
export function brief(value: unknown): string {
  if (isMoney(value)) return money(value);
  if (Array.isArray(value)) return value.every(isSimple) ? value.slice(0, elementsShown).map(brief).join(", ") : `[${count(value.length)}]`;
  if (!isStruct(value)) return String(value);
  return Object.entries(value).filter(([, one]) => !isEmpty(one)).map(([name, one]) => `${name} ${isStruct(one) && !isSimple(one) ? "{…}" : brief(one)}`).join(" · ");
}

function Simple({ value, shape }: { value: unknown; shape: Shape | undefined }): JSX.Element {
  if (isEmpty(value)) return <span class="muted">none</span>;
  if (shape?.kind === "instant") return <time dateTime={String(value)} title={String(value)}>{exactly(String(value))}</time>;
  return shape?.refers ? <Link href={entityAddress(`${shape.refers}/${String(value)}`)}>{String(value)}</Link> : <>{brief(value)}</>;
}

const Removed = ({ children }: { children: ComponentChildren }) => <del><span class="unseen">was </span>{children}</del>;
const Added = ({ children }: { children: ComponentChildren }) => <ins><span class="unseen">now </span>{children}</ins>;

function List({ pairs, shape }: { pairs: Pair[]; shape: Shape | undefined }): JSX.Element {
  const [room, setRoom] = useState(elementsShown);
  let changes = 0;
  const shown = pairs.map((pair, place) => ({ pair, place })).filter(({ pair, place }) => (!same(...pair) && changes++ < room) || place < room);
  return (
    <div class="stack tight">
      <ol class={pairs.every((pair) => pair.every(isSimple)) ? "plain words" : "plain elements"}>
        {shown.map(({ pair, place }) => <li key={place}><Changed pair={pair} shape={shape} /></li>)}
      </ol>
      {shown.length < pairs.length && <div><button type="button" class="small" onClick={() => setRoom(room * 4)}>More of {count(pairs.length)}</button></div>}
    </div>
  );
}

function Struct({ before, after, shape }: { before: Record<string, unknown>; after: Record<string, unknown>; shape: Shape | undefined }): JSX.Element {
  const known = shape?.members ?? [], place = (name: string) => known.findIndex((one) => one.name === name);
  const names = Object.keys({ ...before, ...after }).sort((a, b) => place(a) - place(b));
  return (
    <dl class="members">
      {names.map((name) => (
        <div key={name} class={isSimple(before[name]) && isSimple(after[name]) ? undefined : "nested"}>
          <dt title={known[place(name)]?.shape.doc}>{name}</dt>
          <dd><Changed pair={[before[name], after[name]]} shape={known[place(name)]?.shape} /></dd>
        </div>
      ))}
    </dl>
  );
}

function Changed({ pair: [before, after], shape }: { pair: Pair; shape: Shape | undefined }): JSX.Element {
  if (Array.isArray(before) && Array.isArray(after) && before.length + after.length > 0) return <List pairs={paired(before, after)} shape={shape?.element} />;
  if (isStruct(before) && isStruct(after) && !isSimple(before) && !isSimple(after)) return <Struct before={before} after={after} shape={shape} />;
  if (same(before, after)) return <Simple value={after} shape={shape} />;
  return (
    <>
      {!isEmpty(before) && <Removed><Value of={before} shape={shape} /></Removed>}{" "}
      {after !== undefined && <Added><Value of={after} shape={shape} /></Added>}
    </>
  );
}

/** `before`: what it was; the differences are marked. Without a `shape` times are texts, and ids no links. */
export const Value = ({ of, before = of, shape }: { of: unknown; before?: unknown; shape?: Shape | undefined }): JSX.Element => (
  <Changed pair={[before, of]} shape={shape} />
);
