import type { JSX } from "preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { AskOptions } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { bolt } from "../../../../../protocols/web/design/admin/icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { randomId } from "../../../../../protocols/web/shared/bytes";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Input, PriceField, skuPattern, When, Whole } from "../../../../../protocols/web/design/admin/fields";
import { List } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { useShop } from "../parts/shop";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { isOver, periodOf, Phase } from "./period";

function SaleFields(): JSX.Element {
  const { currency } = useShop();
  return (
    <>
      <Input label="SKU" name="sku" pattern={skuPattern} maxLength={64} required autofocus />
      <div class="fields">
        <PriceField label="Sale price" name="price" currency={currency} />
        <When label="From" name="from" hint="Empty: now." />
        <When label="Until" name="until" required />
        <Whole label="Units at this price" name="quota" hint="Empty: all units." max={1_000_000} />
        <Whole label="Of these, per customer" name="perCustomerMax" hint="Empty: no limit." max={1000} />
      </div>
    </>
  );
}

const schedule = (typed: Typed, how: AskOptions) =>
  node.ask(`sale/${typed.text("sku")}-${randomId()}`, "schedule", {
    sku: typed.text("sku"), price: typed.amount("price")!, from: typed.instant("from"), until: typed.instant("until")!, quota: typed.number("quota"), perCustomerMax: typed.number("perCustomerMax"),
  }, how);

export function Sales(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined, writes = may("sale:write");
  const sales = useAnswer((signal) => node.query("ListSales", { cursor }, { signal }), [cursor]);
  useLive({ types: ["sale"] }, 1, sales.again);
  const plan = writes && <CommandButton label="New sale" class="primary" title="Plan a sale" verb="Plan it" says="The sale is planned." send={schedule} onDone={sales.again}><SaleFields /></CommandButton>;
  return (
    <Page title="Sales" about="A lower price for a time. With a number of units it is a flash sale." acts={plan}>
      <Loaded from={sales}>
        {(page) => (
          <List label="Sales" heads={["SKU", "Status", "#Price", "#Sold", "When", "_Acts"]} of={page} icon={bolt} none="No sales are running or planned.">
            {({ id, plan: one, sold }) => (
              <tr key={id}>
                <th scope="row" class="whole">{one.sku}</th>
                <td><Phase of={one} spent={one.quota > 0 && sold >= one.quota && "Sold out"} /></td>
                <td class="number">{money(one.price)}</td>
                <td class="number">{one.quota ? `${count(sold)} of ${count(one.quota)}` : "No limit"}</td>
                <td class="period">{periodOf(one)}</td>
                <td class="buttons number">
                  {writes && !isOver(one) && (
                    <CommandButton label="End" of={`the sale of ${one.sku}`} class="small" title={`End the sale of ${one.sku}?`} verb="End it now" danger says="The sale has ended." onDone={sales.again}
                      send={(_, how) => node.ask(`sale/${id}`, "withdraw", {}, how)}><p class="muted">Customers who have claimed units can still buy them.</p></CommandButton>
                  )}
                </td>
              </tr>
            )}
          </List>
        )}
      </Loaded>
    </Page>
  );
}
