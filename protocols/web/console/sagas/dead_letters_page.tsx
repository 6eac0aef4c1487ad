import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { tick } from "../../design/icon";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded } from "../../design/states";
import { count } from "../../shared/format";
import { useAnswer } from "../../shared/use_answer";
import { useEvents } from "../../shared/use_events";
import { queryOf } from "../contracts/calls";
import { asMe, Shown } from "../contracts/shown";
import { counted, When } from "../measures";
import { usePaced } from "../../shared/pace";
import { ActDialog, commandsFor, these, verbOf, type Wish } from "./acts";
import { sagaAddress } from "./addresses";
import { errorOf, grouped, listSagas, type Row } from "./matching";

/** Three reads, after each change. */
const listedMax = 300, namedMax = 5;
const repairs = ["skip", "supply", "compensate"] as const;
const changes = ["parked", "redriven", "discarded"].map((name) => `sagas.saga.${name}.v1`);

/** `rows`: the oldest first. */
function Reason({ rows, onWish }: { rows: Row[]; onWish: (wish: Wish) => void }): JSX.Element {
  const oldest = rows[0]!, ids = rows.map((one) => one.id), error = errorOf(oldest), several = rows.length > 1;
  return (
    <section class="card stack">
      <div class="stack tight">
        <div class="row apart"><h2 class="anywhere">{oldest.definition}{oldest.step && `: ${oldest.step}`}</h2><Badge tone="bad">{counted(rows.length, "saga")}</Badge></div>
        <p class="anywhere">{error}</p>
      </div>
      <ul class="plain divided small">
        {rows.slice(0, namedMax).map((one) => (
          <li key={one.id} class="row apart"><Link href={sagaAddress(one.id)}>{one.id}</Link><span class="muted">parked <When at={one.updatedAt} /></span></li>
        ))}
        {rows.length > namedMax && (
          <li><Link href={`/console/sagas${queryOf({ state: "parked", definition: oldest.definition, error })}`}>{count(rows.length - namedMax)} more</Link></li>
        )}
      </ul>
      {commandsFor("parked").length > 0 && (
        <div class="row">
          <button type="button" class="primary" onClick={() => onWish({ command: "redrive", choose: these([oldest.id]) })}>{several ? "Redrive the oldest" : "Redrive"}</button>
          {several && <button type="button" onClick={() => onWish({ command: "redrive", choose: these(ids) })}>Redrive all</button>}
          {repairs.map((command) => <button key={command} type="button" onClick={() => onWish({ command, choose: these(ids) })}>{verbOf(command)}</button>)}
          <button type="button" class="danger" onClick={() => onWish({ command: "discard", choose: these(ids) })}>{several ? "Discard all" : "Discard"}</button>
        </div>
      )}
    </section>
  );
}

export function DeadLettersPage(): JSX.Element {
  const parked = useAnswer((signal) => listSagas({ state: "parked", definition: "" }, listedMax, signal), []), [wish, setWish] = useState<Wish>();
  useEvents({ types: changes }, usePaced(parked.again));
  return (
    <Page title="Dead letters" about="Parked sagas, grouped by error. Redrive one first: it is parked again if the cause remains.">
      <Loaded from={parked}>
        {({ rows, more }) => (
          <div class="stack">
            {more && <p class="notice warn">These are the newest {count(rows.length)}; there are more.</p>}
            {rows.length === 0 && <Empty icon={tick}>No sagas are parked.</Empty>}
            {grouped(rows.toReversed(), (one) => `${one.definition} ${one.step} ${errorOf(one)}`).map(([key, of]) => <Reason key={key} rows={of} onWish={setWish} />)}
          </div>
        )}
      </Loaded>
      <Shown request={{ path: "/api/deadletters" }} line={asMe("deadletters", "list")} />
      {wish && <ActDialog wish={wish} onClose={() => setWish(undefined)} />}
    </Page>
  );
}
