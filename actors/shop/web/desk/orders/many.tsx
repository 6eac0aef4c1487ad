// One act on many orders, with a result for each.
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Dialog } from "../../../../../protocols/web/design/dialog";
import { Badge, reasonOf } from "../../../../../protocols/web/design/states";
import type { OrdersByCustomer } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { orderNumber } from "../../shared/order_status";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { some } from "../../../../../protocols/web/design/admin/lists";

type Row = OrdersByCustomer.OrderRow;

const deeds = [
  { verb: "Mark as shipped", about: "All remaining items are marked as shipped, without a tracking code.", send: (id: string) => node.ask(`order/${id}`, "ship") },
  { verb: "Mark as delivered", about: "The return period starts now.", send: (id: string) => node.ask(`order/${id}`, "deliver") },
];
type Batch = { deed: (typeof deeds)[number]; orders: readonly Row[] };

/** Closing it stops before the next order. */
function Run({ deed, orders, onClose }: Batch & { onClose: (left: string[]) => void }): JSX.Element {
  const [results, setResults] = useState<readonly Outcome<unknown>[]>(), open = useRef(true);
  useEffect(() => () => void (open.current = false), []);
  const over = results?.length === orders.length, refused = results?.filter((one) => !one.ok).length ?? 0;
  const close = (): void => onClose(orders.filter((_, at) => !results?.[at]?.ok).map((one) => one.id));
  async function run(): Promise<void> {
    const told: Outcome<unknown>[] = [];
    setResults([]);
    for (const one of orders) {
      if (!open.current) return;
      told.push(await deed.send(one.id));
      setResults([...told]);
    }
  }
  return (
    <Dialog title={`${deed.verb}: ${some(orders.length, "order")}`} onClose={close}>
      <p role="status">{!results ? deed.about : over ? `${orders.length - refused} done, ${refused} rejected.` : "Working…"}</p>
      {results && (
        <ul class="plain ruled">
          {results.map((told, at) => (
            <li key={at} class="row apart">
              <span class="order-number">{orderNumber(orders[at]!)}</span>
              <Badge tone={told.ok ? "good" : "bad"}>{told.ok ? "Done" : "Rejected"}</Badge>
              {!told.ok && <p class="small muted full">{reasonOf(told)}</p>}
            </li>
          ))}
        </ul>
      )}
      <div class="row end"><button type="button" class="primary" aria-disabled={results && !over} onClick={() => (over ? close() : !results && void run())}>{over ? "Done" : deed.verb}</button></div>
    </Dialog>
  );
}

/** `onDone` is told the ids of those that it was not done to. */
export function Many({ chosen, onDone }: { chosen: readonly Row[]; onDone: (left: string[]) => void }): JSX.Element {
  const [batch, setBatch] = useState<Batch>();
  return (
    <>
      {chosen.length > 0 && (
        <div class="row selection">
          <strong>{chosen.length} selected</strong>
          {deeds.map((deed) => <button key={deed.verb} type="button" class="small" onClick={() => setBatch({ deed, orders: chosen })}>{deed.verb}</button>)}
        </div>
      )}
      {batch && <Run {...batch} onClose={(left) => { setBatch(undefined); onDone(left); }} />}
    </>
  );
}
