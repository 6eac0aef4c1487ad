// One sale after the other: fill the basket, show a code, see it paid.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useLocation, useSearch } from "wouter-preact";
import { Icon, plus } from "../../../../../protocols/web/design/icon";
import { Empty, Refusal } from "../../../../../protocols/web/design/states";
import { money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct } from "../../../../../protocols/web/shared/use_answer";
import type { LiveAccount } from "../../../../wallet/web/ledger/accounts";
import { minus, slip } from "../../../../wallet/web/ledger/icons";
import { ShownCode } from "../../../../wallet/web/ledger/shown_code";
import { useFocus } from "../../../../wallet/web/ledger/use_focus";
import { type Basket, type Item, memoOf, totalOf, withMore } from "./basket";
import { Shelf } from "./shelf";

const payableForSeconds = 600;

function Items({ basket, currency, onAdd }: { basket: Basket; currency: string; onAdd: (item: Item) => void }): JSX.Element {
  if (!basket.length) return <Empty icon={slip}>Scan a product, or type an amount.</Empty>;
  return (
    <ul class="plain till-items">
      {basket.map((one) => (
        <li key={one.key}>
          <span>{one.name}</span>
          <span>
            <button type="button" class="quiet small" aria-label={`One less: ${one.name}`} onClick={() => onAdd({ ...one, quantity: -1 })}><Icon of={minus} /></button>
            {one.quantity}
            <button type="button" class="quiet small" aria-label={`One more: ${one.name}`} onClick={() => onAdd({ ...one, quantity: 1 })}><Icon of={plus} /></button>
          </span>
          <b class="number">{money({ minor: one.minor * one.quantity, currency })}</b>
        </li>
      ))}
    </ul>
  );
}

/** Has the focus, so that Enter is enough. */
function Onward({ name, onClick }: { name: string; onClick: () => void }): JSX.Element {
  const button = useFocus<HTMLButtonElement>();
  return <button ref={button} type="button" class="primary" onClick={onClick}>{name}</button>;
}

/** Takes the focus from the button that has gone, and so comes into sight on a small screen. */
function Charge({ number, account, onEnd }: { number: string; account: LiveAccount; onEnd: (paid: boolean) => void }): JSX.Element {
  const whole = useFocus<HTMLDivElement>();
  return (
    <div ref={whole} tabIndex={-1}>
      <ShownCode number={number} account={account}>{(paid) => <Onward name={paid ? "Next sale" : "Back to the sale"} onClick={() => onEnd(paid)} />}</ShownCode>
    </div>
  );
}

export function Counter({ account }: { account: LiveAccount }): JSX.Element {
  const [basket, setBasket] = useState<Basket>([]), [lookups, setLookups] = useState(0), { busy, problem, run } = useAct();
  // The code is in the address: a reload in the middle of a payment loses nothing.
  const [here, go] = useLocation(), number = /(?:^|&)code=(\d{13})/.exec(useSearch())?.[1];
  const { currency } = account, total = { minor: totalOf(basket), currency }, ready = total.minor > 0 && lookups === 0;
  const add = (item: Item): void => setBasket((before) => withMore(before, item));

  async function charge(): Promise<void> {
    if (!ready) return;
    const fields = { account: account.id, amount: total, memo: memoOf(account.name, basket), once: true, seconds: payableForSeconds };
    const made = await run(() => node.ask("barcode", "create", fields));
    if (made) go(`${here}?code=${made.id}`, { replace: true });
  }
  function goOn(paid: boolean): void {
    if (paid) setBasket([]);
    go(here, { replace: true });
  }

  if (number) return <Charge key={number} number={number} account={account} onEnd={goOn} />;
  return (
    <div class="till-counter">
      <Shelf currency={currency} onAdd={add} onLookup={(step) => setLookups((before) => before + step)} />
      <section class="card stack" aria-labelledby="till-sale">
        <div class="row apart">
          <h2 id="till-sale">This sale</h2>
          {basket.length > 0 && <button type="button" class="quiet small" onClick={() => setBasket([])}>Clear</button>}
        </div>
        <Items basket={basket} currency={currency} onAdd={add} />
        <p class="row apart till-total" role="status">Total <span class="sum">{money(total)}</span></p>
        <Refusal why={problem} />
        <button type="button" class="primary" aria-disabled={!ready || busy} onClick={charge}>Show the code</button>
      </section>
    </div>
  );
}
