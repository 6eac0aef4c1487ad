// What stands around lists.
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Link } from "wouter-preact";
import { Icon, lens } from "../../design/icon";
import "../../design/list.css";
import { Empty, Table } from "../../design/states";
import { count } from "../../shared/format";
import { useQuery } from "../../shared/address";

const typingPauseMs = 300;

export const some = (number: number, noun: string): string => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;

/** The one of `options` that the address names; else the first. */
export function useChoice<Key extends string>(name: string, options: Readonly<Record<Key, unknown>>): Key {
  const named = useQuery().get(name);
  return (Object.hasOwn(options, named) ? named : Object.keys(options)[0]) as Key;
}

export function Tabs({ label, name, options }: { label: string; name: string; options: Readonly<Record<string, string>> }): JSX.Element {
  const query = useQuery(), chosen = useChoice(name, options);
  return (
    <nav class="tabs no-print" aria-label={label}>
      {Object.entries(options).map(([key, text], at) => (
        <Link key={key} href={query.href({ [name]: at ? key : undefined })} aria-current={key === chosen ? "true" : undefined}>{text}</Link>
      ))}
    </nav>
  );
}

/** Writes `text` into the address. */
export function Search({ label, placeholder }: { label: string; placeholder: string }): JSX.Element {
  const query = useQuery(), text = query.get("text"), latest = useRef(query);
  const input = useRef<HTMLInputElement>(null), pause = useRef<ReturnType<typeof setTimeout>>();
  latest.current = query;
  useEffect(() => () => clearTimeout(pause.current), []);
  useEffect(() => void (input.current && pause.current === undefined && input.current.value.trim() !== text && (input.current.value = text)), [text]);
  const onInput = (): void => {
    clearTimeout(pause.current);
    pause.current = setTimeout(() => {
      pause.current = undefined;
      latest.current.go({ text: input.current?.value.trim() }, true);
    }, typingPauseMs);
  };
  return <div class="search" role="search"><Icon of={lens} /><input ref={input} type="search" aria-label={label} placeholder={placeholder} maxLength={200} onInput={onInput} /></div>;
}

/** The way back is the browser's: a cursor leads only onwards. */
export function Pager({ next }: { next: string | undefined }): JSX.Element | null {
  const query = useQuery(), further = !!query.get("cursor");
  if (!next && !further) return null;
  return (
    <nav class="row end no-print" aria-label="Pages">
      {further && <Link class="button small" href={query.href({})}>First page</Link>}
      {next && <Link class="button small" href={query.href({ cursor: next })} onClick={() => scrollTo(0, 0)}>Next page</Link>}
    </nav>
  );
}

interface ListProps<Item> {
  label: string;
  /** One that begins with # is over numbers; one that begins with _ is for screen readers alone. */
  heads: readonly (string | JSX.Element)[];
  of: { items: readonly Item[]; nextCursor?: string | undefined };
  icon: string;
  /** What is said if there is nothing. */
  none: string;
  children: (item: Item) => ComponentChildren;
}

const Head = ({ text }: { text: string }): JSX.Element =>
  text[0] === "_" ? <th><span class="unseen">{text.slice(1)}</span></th> : text[0] === "#" ? <th class="number">{text.slice(1)}</th> : <th>{text}</th>;

/** On a phone a row has no heads above it, and list.css puts these before its numbers. */
const captionsOf = (heads: ListProps<unknown>["heads"]): Record<string, string> =>
  Object.fromEntries(heads.flatMap((one, at) => (typeof one === "string" && one[0] === "#" ? [[`--caption-${at + 1}`, `"${one.slice(1)} "`]] : [])));

export const List = <Item,>({ label, heads, of, icon, none, children }: ListProps<Item>): JSX.Element => (
  <div class="list stack" style={captionsOf(heads)}>
    {of.items.length ? (
      <Table label={label}>
        <thead><tr>{heads.map((one, at) => (typeof one === "string" ? <Head key={at} text={one} /> : one))}</tr></thead>
        <tbody>{of.items.map(children)}</tbody>
      </Table>
    ) : <div class="card"><Empty icon={icon}><p>{of.nextCursor ? "Nothing so far. There may be some on the next page." : none}</p></Empty></div>}
    <Pager next={of.nextCursor} />
  </div>
);

export const Card = ({ title, acts, children }: { title: string; acts?: ComponentChildren; children: ComponentChildren }): JSX.Element => (
  <section class="card stack">
    <div class="row apart"><h2>{title}</h2>{acts}</div>
    {children}
  </section>
);

export const Figure = ({ name, value, children }: { name: string; value: string; children?: ComponentChildren }): JSX.Element => (
  <div class="card figure"><dt>{name}</dt><dd class="value">{value}</dd>{children && <dd class="row small muted">{children}</dd>}</div>
);
