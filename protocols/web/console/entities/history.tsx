import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Empty, Loaded } from "../../design/states";
import { count } from "../../shared/format";
import type { Answer } from "../../shared/use_answer";
import { traceAddress } from "../contracts/addresses";
import type { Call } from "../contracts/calls";
import type { Contracts } from "../contracts/contracts";
import { asMe, Shown } from "../contracts/shown";
import { exactly } from "../contracts/value";
import { changeAddress } from "./address_part";
import { Happened, senderOf, type Versioned } from "./happened";

export const eventsShown = 30;

export interface Newest {
  items: Versioned[];
  version: number;
  olderDropped: boolean;
  nextBefore?: number;
}

interface HistoryProps {
  entity: string;
  from: Answer<Newest>;
  request: Call;
  /** Whose state is looked at. */
  version: number | undefined;
  /** Without `before`: the newest. */
  onPage: (before: number | undefined) => void;
  contracts: Contracts;
}

function Events({ page, version, onPage, contracts }: HistoryProps & { page: Newest }): JSX.Element {
  const top = page.items[0]?.version, newer = top !== undefined && top + eventsShown < page.version ? top + eventsShown + 1 : undefined;
  const atNewest = top === page.version || (top === undefined && page.olderDropped);
  const show = (wanted: number) => (clicked: JSX.TargetedMouseEvent<HTMLElement>) => {
    changeAddress({ version: String(wanted) });
    clicked.currentTarget.closest(".entity")?.querySelector(".versions")?.scrollIntoView({ block: "nearest" });
  };
  return (
    <>
      <ol class="plain event-lines">
        {page.items.map((one) => (
          <li key={one.version}>
            <button type="button" class={one.version === version ? "small primary" : "small"} aria-label={`State at version ${count(one.version)}`} onClick={show(one.version)}>{count(one.version)}</button>
            <div>
              <Happened event={one.event} contracts={contracts} />
              <p class="small muted">
                {exactly(one.event.occurredAt)}{senderOf(one)}
                {one.event.traceId && <> · <Link href={traceAddress(one.event.traceId, one.event.occurredAt)}>trace {one.event.traceId.slice(0, 8)}</Link></>}
              </p>
            </div>
          </li>
        ))}
      </ol>
      {page.olderDropped && <p class="notice small">Retention has dropped the older events.</p>}
      {(page.nextBefore || !atNewest) && (
        <div class="row">
          <button type="button" class="small" disabled={atNewest} onClick={() => onPage(newer)}>Newer</button>
          <button type="button" class="small" disabled={!page.nextBefore} onClick={() => onPage(page.nextBefore)}>Older</button>
        </div>
      )}
    </>
  );
}

export const History = (props: HistoryProps): JSX.Element => (
  <section class="card stack">
    <h2>History</h2>
    {props.from.problem?.code === "not_found" ? <Empty>No events yet.</Empty> : <Loaded from={props.from}>{(page) => <Events {...props} page={page} />}</Loaded>}
    <Shown request={props.request} line={asMe("events", "--entity", props.entity)} />
  </section>
);
