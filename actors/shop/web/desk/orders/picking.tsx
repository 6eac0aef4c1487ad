import type { JSX } from "preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded } from "../../../../../protocols/web/design/states";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { list } from "../icons";
import { List, some, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { OrderLink, Postal } from "./labels";

const rounds = { "20": "20 parcels", "50": "50 parcels", "500": "500 parcels" };

/** It does not follow events: a list must not change in the hand of who picks by it. */
export function Picking(): JSX.Element {
  const limit = Number(useChoice("parcels", rounds));
  const picking = useAnswer((signal) => node.query("PickingList", { limit }, { signal }), [limit]), known = picking.value;
  const units = known?.picks.reduce((sum, one) => sum + one.quantity, 0) ?? 0;
  return (
    <Page title="Picking list" about={known && `${some(units, "unit")} for ${some(known.packets.length, "parcel")}, the oldest first.${known.packets.length === limit ? " More may be waiting." : ""}`}
      acts={<><Tabs label="At most" name="parcels" options={rounds} /><button type="button" onClick={picking.again}>Refresh</button><button type="button" class="primary" onClick={() => print()}>Print</button></>}>
      <Loaded from={picking}>
        {({ picks, packets }) => (
          <>
            <List label="Items to pick" heads={["_Picked", "#Units", "SKU", "Product"]} of={{ items: picks }} icon={list} none="Nothing is waiting to be sent.">
              {(one) => (
                <tr key={one.sku}>
                  <td class="tick"><input type="checkbox" aria-label={`Picked ${one.sku}`} /></td>
                  <td class="number tick"><strong>{one.quantity}</strong></td>
                  <td class="whole">{one.sku}</td>
                  <td class="roomy">{one.name}</td>
                </tr>
              )}
            </List>
            <div class="packets">
              {packets.map((one) => (
                <section key={`${one.orderId}/${one.returnId}`} class="card stack">
                  <div class="row apart"><h2><OrderLink of={{ id: one.orderId, number: one.number }} /></h2>{(one.returnId || one.method) && <Badge>{one.returnId ? "Exchange" : one.method}</Badge>}</div>
                  {one.to && <Postal to={one.to} />}
                  <hr />
                  <ul class="plain">{one.lines.map((line) => <li key={line.sku}><strong>{line.quantity} ×</strong> {line.sku}</li>)}</ul>
                </section>
              ))}
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}
