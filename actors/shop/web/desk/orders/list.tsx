import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded } from "../../../../../protocols/web/design/states";
import type { OrdersByCustomer } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { orderNumber } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { tray } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { Input } from "../../../../../protocols/web/design/admin/fields";
import { List, Search, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { countryName, OrderLink, OrderStatus } from "./labels";
import { Many } from "./many";

const pageSize = 50;
const piles = { all: "All", paid: "To ship", shipped: "Shipped", delivered: "Delivered", asked: "Refund requested", refunded: "Refunded", cancelled: "Cancelled" };

/** The midnight so many days after this day begins, where the browser is. */
function midnight(day: string, later: number): Date | undefined {
  const at = new Date(`${day}T00:00`);
  at.setDate(at.getDate() + later);
  return at.getFullYear() >= 1971 && at.getFullYear() < 2200 ? at : undefined;
}

export function Orders(): JSX.Element {
  const query = useQuery(), pile = useChoice("show", piles);
  const wanted: OrdersByCustomer.ListOrders = {
    ...(pile === "asked" ? { request: "refund" } : pile !== "all" && { status: pile }),
    text: query.get("text") || undefined, from: midnight(query.get("from"), 0), until: midnight(query.get("until"), 1), cursor: query.get("cursor") || undefined, limit: pageSize,
  };
  const orders = useAnswer((signal) => node.query("ListOrders", wanted, { signal }), [wanted], true);
  useLive({ types: ["order"] }, 1, orders.again);

  const [ticked, tick] = useState<readonly string[]>([]);
  const shown = orders.value?.items ?? [], chosen = shown.filter((one) => ticked.includes(one.id));
  const all = (
    <th key="all" class="tick">
      <input type="checkbox" aria-label="Select all on this page" checked={chosen.length === shown.length} indeterminate={chosen.length > 0 && chosen.length < shown.length}
        onChange={(event) => tick(event.currentTarget.checked ? shown.map((one) => one.id) : [])} />
      <span class="unseen">Selected</span>
    </th>
  );
  return (
    <Page title="Orders">
      <div class="stack">
        <Tabs label="Which orders" name="show" options={piles} />
        <div class="filters">
          <Search label="Search orders" placeholder="Number, name, e-mail, goods, tracking code" />
          <Input type="date" label="From" name="from" value={query.get("from")} onChange={(event) => query.go({ from: event.currentTarget.value }, true)} />
          <Input type="date" label="Until" name="until" value={query.get("until")} onChange={(event) => query.go({ until: event.currentTarget.value }, true)} />
        </div>
        <Loaded from={orders}>
          {(page) => (
            <List label="Orders" heads={[all, "Order", "Status", "Placed", "Customer", "To", "#Total"]} of={page} icon={tray} none="No orders match.">
              {(one) => (
                <tr key={one.id}>
                  <td class="tick">
                    <input type="checkbox" aria-label={`Select ${orderNumber(one)}`} checked={ticked.includes(one.id)}
                      onChange={(event) => tick(event.currentTarget.checked ? [...ticked, one.id] : ticked.filter((id) => id !== one.id))} />
                  </td>
                  <td><OrderLink of={one} /></td>
                  <td><div class="row badges"><OrderStatus of={one} />{one.returnsOpen > 0 && <Badge tone="warn">Return open</Badge>}</div></td>
                  <td class="whole muted">{moment(one.placedAt!)}</td>
                  <td class="clipped" title={one.email}>{one.customerName || one.email || one.customer}</td>
                  <td>{countryName(one.country)}</td>
                  <td class="number last">{money(one.total)}</td>
                </tr>
              )}
            </List>
          )}
        </Loaded>
        <Many chosen={chosen} onDone={(failed) => { tick(failed); orders.again(); }} />
      </div>
    </Page>
  );
}
