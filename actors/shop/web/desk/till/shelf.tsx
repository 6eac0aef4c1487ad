// The ways into the basket: a hand scanner, the camera, a search, an amount.
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Dialog } from "../../../../../protocols/web/design/dialog";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Icon, plus } from "../../../../../protocols/web/design/icon";
import { Loaded, reasonOf } from "../../../../../protocols/web/design/states";
import type { Browse } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { sourcesOf } from "../../shared/pictures";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { Camera } from "../../../../wallet/web/ledger/camera";
import { AmountField, amountOf } from "../../../../wallet/web/ledger/fields";
import { viewfinder } from "../../../../wallet/web/ledger/icons";
import { type Item, typedAmount } from "./basket";

/** A scanner has typed its code and Enter before this is over, and so causes no search. */
const typingPauseMs = 250;
const tilesMax = 12, missesMax = 5;

const itemOf = ({ sku, name, options, price }: Browse.Article): Item =>
  ({ key: sku, name: [name, ...options.map((one) => one.value)].join(" · "), minor: price.minor, quantity: 1 });

function Tiles({ words, currency, onAdd }: { words: string; currency: string; onAdd: (item: Item) => void }): JSX.Element {
  const [text, setText] = useState(words);
  useEffect(() => {
    const pause = setTimeout(() => setText(words.trim()), typingPauseMs);
    return () => clearTimeout(pause);
  }, [words]);
  const found = useAnswer((signal) => node.query("SearchCatalogue", { text: text || undefined, currency, limit: tilesMax }, { signal }), [text, currency], true);
  return (
    <Loaded from={found}>
      {({ items }) => !items.length ? <p class="muted">{text ? `No product matches “${text}”.` : `The catalogue has no products in ${currency}.`}</p> : (
        <ul class="plain till-tiles" aria-label="Products">
          {items.map((one) => (
            <li key={one.sku}>
              <button type="button" onClick={() => onAdd(itemOf(one))}>
                {one.pictures[0] && <img sizes="48px" {...sourcesOf(one.pictures[0])} alt="" />}
                <span>{itemOf(one).name} <span class="muted">{money(one.price)}</span></span>
              </button>
            </li>
          ))}
        </ul>
      )}
    </Loaded>
  );
}

/** A scanner types wherever the focus is, and its Enter would press the button that was used last. */
function useKeysFor(input: { current: HTMLInputElement | null }): void {
  useEffect(() => {
    const steer = ({ key, target, ctrlKey, metaKey, altKey }: KeyboardEvent): void => {
      const typing = (target as Element).closest("dialog, select, textarea, input:not([type=checkbox])");
      if (!/^\S$/.test(key) || typing || ctrlKey || metaKey || altKey) return;
      input.current?.focus();
      input.current?.select(); // what was searched for before is no part of the code
    };
    addEventListener("keydown", steer);
    return () => removeEventListener("keydown", steer);
  }, []);
}

interface ShelfProps {
  currency: string;
  onAdd: (item: Item) => void;
  /** A scanned code is being looked up (1), or no longer (-1). */
  onLookup: (step: 1 | -1) => void;
}

export function Shelf({ currency, onAdd, onLookup }: ShelfProps): JSX.Element {
  const input = useRef<HTMLInputElement>(null), [words, setWords] = useState(""), [filming, setFilming] = useState(false);
  // They stay until somebody has seen them: who scans looks at the goods.
  const [misses, setMisses] = useState<readonly string[]>([]);
  useKeysFor(input);

  /** Many may be under way: the next scan does not wait for this one. */
  async function lookUp(scanned: string): Promise<void> {
    const sku = scanned.replace(/^\]\w\w/, "");
    onLookup(1);
    const found = /^(?!\.+$)[\w.-]{1,64}$/.test(sku) ? await node.query("GetArticle", { sku, currency }) : undefined;
    onLookup(-1);
    if (found?.ok) return onAdd(itemOf(found.value.article));
    const why = !found || found.status === 404 ? `No product in ${currency} has this code.` : reasonOf(found);
    setMisses((before) => [...before, `“${sku}” was not added. ${why}`].slice(-missesMax));
  }

  const scan = submitted((field, form) => {
    if (field("product")) void lookUp(field("product"));
    form.reset();
    setWords("");
  });
  const addAmount = submitted((field, form) => {
    const amount = amountOf(field("amount"), currency);
    if (amount) onAdd(typedAmount(amount.minor));
    form.reset();
    input.current?.focus();
  });

  return (
    <section class="card stack till-shelf" aria-label="Add to the sale">
      <div class="till-entries">
        <form onSubmit={scan}>
          <Field label="Scan or search">
            <input ref={input} name="product" maxLength={200} autocomplete="off" autocapitalize="off" spellcheck={false} onInput={(event) => setWords(event.currentTarget.value)} />
          </Field>
          <button type="button" class="square" aria-label="Scan with the camera" onClick={() => setFilming(true)}><Icon of={viewfinder} /></button>
        </form>
        <form onSubmit={addAmount}>
          <AmountField currency={currency} />
          <button class="square" aria-label="Add the amount"><Icon of={plus} /></button>
        </form>
      </div>
      {misses.length > 0 && (
        <div class="notice bad row apart" role="alert">
          <div class="till-misses">{misses.map((miss, place) => <p key={place}>{miss}</p>)}</div>
          <button type="button" class="small" onClick={() => setMisses([])}>Seen</button>
        </div>
      )}
      <Tiles words={words} currency={currency} onAdd={onAdd} />
      {filming && <Dialog title="Scan a product" onClose={() => setFilming(false)}><Camera onRead={(text) => (setFilming(false), void lookUp(text))} /></Dialog>}
    </section>
  );
}
