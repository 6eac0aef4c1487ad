import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { Link } from "wouter-preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Empty, reasonOf, Refusal } from "../../../../../protocols/web/design/states";
import { toast } from "../../../../../protocols/web/design/toasts";
import type { Line } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { reachable } from "../../../../../protocols/web/shared/node";
import { t } from "../../../../../protocols/web/shared/words";
import { Promises } from "../catalogue/promises";
import { arrow, bag } from "../icons";
import { Recommended } from "../recommendations/recommended";
import { lines, readCart, refused, setQuantity, told, unread, waiting } from "./cart";
import { Goods, sumOf } from "./goods";
import { Stepper } from "./stepper";
import "./cart.css";

function CartLine({ line, onRemoved }: { line: Line.Line; onRemoved: () => void }): JSX.Element {
  function remove(): void {
    setQuantity(line, 0);
    toast(t("{name} is removed.", { name: line.name }));
    onRemoved();
  }
  return (
    <Goods line={line}>
      <div class="row acts">
        <Stepper name={t("Quantity of {name}", { name: line.name })} value={line.quantity} onChange={(quantity) => setQuantity(line, quantity)} />
        <button type="button" class="quiet small" aria-label={t("Remove {name}", { name: line.name })} onClick={remove}>{t("Remove")}</button>
        {!reachable.value && waiting.value.some((one) => one.line.sku === line.sku) && <Badge tone="warn">{t("Waiting to be sent")}</Badge>}
      </div>
    </Goods>
  );
}

const Summary = (): JSX.Element => (
  <section class="card stack summary" aria-label={t("Summary")}>
    <p class="row apart total" aria-live="polite" aria-atomic="true"><span>{t("Subtotal")}</span><span class="price">{money(sumOf(lines.value))}</span></p>
    <p class="small muted">{t("Shipping and coupons follow at checkout.")}</p>
    {reachable.value ? <Link class="button primary large" href="/shop/checkout">{t("Check out")}<Icon of={arrow} /></Link>
      : <p class="notice warn">{t("Checking out needs a connection. Your changes are saved, and are sent when you are back.")}</p>}
    <Promises currency={sumOf(lines.value).currency} />
  </section>
);

export const EmptyCart = (): JSX.Element => <Empty icon={bag}>{t("Your cart is empty.")}<Link class="button primary" href="/shop">{t("Show all products")}</Link></Empty>;

export function LeftOutNotice(): JSX.Element | null {
  const items = told.value?.leftOut?.map((line) => `${line.quantity} × ${line.name}`).join(", ");
  return items ? <p class="notice warn" role="status">{t("These items from before you logged in could not be added to your cart: {items}", { items })}</p> : null;
}

function Troubles(): JSX.Element {
  const { change, why } = refused.value ?? {}, unknown = !told.value && unread.value;
  return (
    <>
      {why && (why.status === 401 ? <Refusal why={why} /> : <p class="notice bad" role="alert">{change?.line.name}: {reasonOf(why)}</p>)}
      {unknown && (unknown.status === 0 ? <p class="notice info">{t("What was in your cart before shows when you are online again.")}</p> : <Refusal why={unknown} onAgain={() => void readCart()} />)}
      {told.value?.checkingOut && <p class="notice info">{t("cart_checking_out")} <Link href={`/shop/orders/${told.value.checkingOut}`}>{t("Show the order")}</Link></p>}
      <LeftOutNotice />
    </>
  );
}

export function CartView(): JSX.Element {
  const view = useRef<HTMLDivElement>(null);
  return (
    <div ref={view} class="narrower" data-tells-refusals>
      <Page title={t("Your cart")}>
        <Troubles />
        {!told.value && !unread.value ? <p class="loading" role="status">{t("Loading…")}</p> : lines.value.length === 0 ? told.value && <EmptyCart /> : (
          <div class="beside">
            <ul class="goods roomy plain" aria-label={t("Products")}>
              {lines.value.map((line) => <CartLine key={line.sku} line={line} onRemoved={() => view.current?.querySelector("h1")?.focus()} />)}
            </ul>
            <Summary />
          </div>
        )}
        {told.value && <Recommended skus={lines.value.map((line) => line.sku)} />}
      </Page>
    </div>
  );
}
