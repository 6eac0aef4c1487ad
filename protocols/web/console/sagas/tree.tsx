// A run's place among its relatives. The children of a child are read when it is opened.
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Loaded, Refusal } from "../../design/states";
import type { Saga } from "../../shared/client";
import { node } from "../../shared/node";
import { usePaced } from "../../shared/pace";
import { useAnswer } from "../../shared/use_answer";
import { useEvents } from "../../shared/use_events";
import { usePages } from "../../shared/use_pages";
import { counted } from "../measures";
import { sagaAddress } from "./addresses";
import { StateBadge } from "./state_badge";

type Run = Pick<Saga.State, "status" | "restarts">;

const statusChanges = ["started", "restarted", "compensation_began", "completed", "compensated", "parked", "redriven", "discarded"]
  .map((name) => `sagas.saga.${name}.v1`);

const Status = ({ run }: { run: Run }): JSX.Element => (
  <><StateBadge saga={run} />{run.restarts > 0 && <span class="muted">{counted(run.restarts, "restart")}</span>}</>
);

/** `changes` grows whenever the status of any run has changed. */
function useOnChange(changes: number, again: () => void): void {
  const seen = useRef(changes);
  useEffect(() => {
    if (seen.current !== changes) again();
    seen.current = changes;
  }, [changes]);
}

function useChildren(parent: string, changes: number) {
  const pages = usePages((cursor, signal) => node.query("ListSagas", { parent, ...(cursor && { cursor }) }, { signal }), (page) => page.items, [parent]);
  useOnChange(changes, pages.again);
  return pages;
}

function Child({ id, run, changes }: { id: string; run: Run; changes: number }): JSX.Element {
  const [open, setOpen] = useState(false);
  return (
    <li>
      <div class="row">
        <Link href={sagaAddress(id)}>{id}</Link><Status run={run} />
        <button type="button" class="small" aria-expanded={open} aria-label={`Children of ${id}`} onClick={() => setOpen(!open)}>Children</button>
      </div>
      {open && <Grandchildren parent={id} changes={changes} />}
    </li>
  );
}

const Children = ({ pages, changes }: { pages: ReturnType<typeof useChildren>; changes: number }): JSX.Element => (
  <ul class="plain">
    {pages.value?.items.map((row) => <Child key={row.id} id={row.id} run={row} changes={changes} />)}
    {pages.more && <li><button type="button" class="small" onClick={pages.more}>Older children</button></li>}
  </ul>
);

function Grandchildren({ parent, changes }: { parent: string; changes: number }): JSX.Element {
  const pages = useChildren(parent, changes);
  return <Loaded from={pages}>{({ items }) => (items.length > 0 ? <Children pages={pages} changes={changes} /> : <p class="muted">It has no children.</p>)}</Loaded>;
}

function Parent({ id, changes }: { id: string; changes: number }): JSX.Element {
  const parent = useAnswer((signal) => node.state(`saga/${id}`, { signal }), [id]);
  useOnChange(changes, parent.again);
  return <div class="row"><Link href={sagaAddress(id)}>{id}</Link>{parent.value && <Status run={parent.value} />}</div>;
}

/** Shows nothing for a run without a parent and without children. */
export function Tree({ id, saga }: { id: string; saga: Saga.State }): JSX.Element {
  const [changes, setChanges] = useState(0), pages = useChildren(id, changes);
  useEvents({ types: statusChanges }, usePaced(() => setChanges((before) => before + 1)));
  const hasChildren = Boolean(pages.value?.items.length);
  if (!saga.parent && !hasChildren) return <Refusal why={pages.problem} onAgain={pages.again} />;
  const own = <li><div class="row"><strong>{id}</strong><Status run={saga} /></div>{hasChildren && <Children pages={pages} changes={changes} />}</li>;
  return (
    <section class="card stack run-tree">
      <h2>Parent and children</h2>
      <ul class="plain">{saga.parent ? <li><Parent id={saga.parent} changes={changes} /><ul class="plain">{own}</ul></li> : own}</ul>
    </section>
  );
}
