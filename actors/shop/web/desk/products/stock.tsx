import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded } from "../../../../../protocols/web/design/states";
import { count } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { shelves } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Input, Whole } from "../../../../../protocols/web/design/admin/fields";
import { List, some, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";

const unitsMax = 1_000_000, urgentHours = 72;
const piles = { all: "All", low: "To reorder", soon: "Running out" };

export function StockActs({ sku, onDone }: { sku: string; onDone: () => void }): JSX.Element | null {
  const entity = `inventory/${sku}` as const, common = { of: sku, class: "small", onDone };
  if (!may("inventory:write")) return null;
  return (
    <>
      <CommandButton {...common} label="Receive" title={`Receive stock: ${sku}`} says="The stock is updated."
        send={(typed, how) => node.ask(entity, "receive", { quantity: typed.number("quantity"), reference: typed.maybe("reference") }, how)}>
        <div class="fields"><Whole label="Units" name="quantity" min={1} max={unitsMax} required autofocus /><Input label="Delivery note" name="reference" maxLength={200} /></div>
      </CommandButton>
      <CommandButton {...common} label="Correct" title={`Correct the count: ${sku}`} says="The count is corrected."
        send={(typed, how) => node.ask(entity, "adjust", { delta: typed.number("delta"), reason: typed.text("reason") }, how)}>
        <Whole label="Difference" name="delta" hint="-2 takes two units away." min={-unitsMax} max={unitsMax} required autofocus />
        <Input label="Reason" name="reason" maxLength={200} required />
      </CommandButton>
    </>
  );
}

export function TrackingSwitch({ sku, untracked, onDone }: { sku: string; untracked: boolean; onDone: () => void }): JSX.Element | null {
  if (!may("inventory:write")) return null;
  const label = untracked ? "Track stock" : "Stop tracking", change = { delta: 0, reason: label, tracking: untracked ? "tracked" : "untracked" };
  return (
    <CommandButton class="small" label={label} title={`${label}: ${sku}`} says="The tracking is changed." onDone={onDone} send={(_, how) => node.ask(`inventory/${sku}`, "adjust", change, how)}>
      <p class="muted">{untracked ? "The product is sold out when no units are available. Correct the count afterwards." : "The product never sells out, whatever its count is."}</p>
    </CommandButton>
  );
}

function Shelf({ lowOnly }: { lowOnly: boolean }): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined;
  const stock = useAnswer((signal) => node.query("ListStock", { lowOnly, cursor }, { signal }), [lowOnly, cursor]);
  useLive({ types: ["inventory"] }, 1, stock.again);
  return (
    <Loaded from={stock}>
      {(page) => (
        <List label="Stock" heads={["Product", "SKU", "#Available", "#Reserved", "#Sold", "_Acts"]} of={page} icon={shelves} none={lowOnly ? "Nothing has to be reordered." : "There is no stock yet."}>
          {(one) => (
            <tr key={one.sku}>
              <td class="roomy">{one.onSale && may("product:write") ? <Link href={addressOf("products", one.productId)}>{one.name}</Link> : one.name} <span class="muted">{one.onSale ? one.variant : "not in the catalogue"}</span></td>
              <td class="whole muted">{one.sku}</td>
              <td class="number">{one.untracked && <Badge>Untracked</Badge>}{one.low && <Badge tone={one.available ? "warn" : "bad"}>{one.available ? "Low" : "Sold out"}</Badge>} {count(one.available)}</td>
              <td class="number">{count(one.reserved)}</td>
              <td class="number">{count(one.sold)}</td>
              <td class="buttons"><div class="row end"><StockActs sku={one.sku} onDone={stock.again} /></div></td>
            </tr>
          )}
        </List>
      )}
    </Loaded>
  );
}

const lasts = (hours: number): string => (hours < 48 ? some(hours, "hour") : some(Math.floor(hours / 24), "day"));

function RunningOut(): JSX.Element {
  const short = useAnswer((signal) => node.query("RunningOut", { limit: 200 }, { signal }), []);
  useLive({ types: ["inventory"] }, 1, short.again);
  return (
    <Loaded from={short}>
      {(page) => (
        <List label="Running out" heads={["Product", "SKU", "Lasts", "#Available", "#Sold in 14 days", "_Acts"]} of={page} icon={shelves} none="At the pace of the last 14 days, everything lasts for the next 14.">
          {(one) => (
            <tr key={one.sku}>
              <td class="roomy">{one.name}</td>
              <td class="whole muted">{one.sku}</td>
              <td><Badge tone={one.hoursLeft < urgentHours ? "bad" : "warn"}>{one.available ? lasts(one.hoursLeft) : "Sold out"}</Badge></td>
              <td class="number">{count(one.available)}</td>
              <td class="number">{count(one.sold)}</td>
              <td class="buttons"><div class="row end"><StockActs sku={one.sku} onDone={short.again} /></div></td>
            </tr>
          )}
        </List>
      )}
    </Loaded>
  );
}

export function Stock(): JSX.Element {
  const pile = useChoice("show", piles);
  return (
    <Page title="Stock">
      <div class="stack"><Tabs label="Which stock" name="show" options={piles} />{pile === "soon" ? <RunningOut /> : <Shelf lowOnly={pile === "low"} />}</div>
    </Page>
  );
}
