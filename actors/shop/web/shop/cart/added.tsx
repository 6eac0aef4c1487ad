import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Dialog } from "../../../../../protocols/web/design/dialog";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { Browse } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { reachable } from "../../../../../protocols/web/shared/node";
import { t } from "../../../../../protocols/web/shared/words";
import { lines, refused, told, waiting } from "./cart";
import { Goods, sumOf } from "./goods";

/** What becomes of the change with this key. */
export function Added({ change, article, onClose }: { change: string; article: Browse.Article; onClose: () => void }): JSX.Element {
  const why = refused.value?.change.key === change ? refused.value.why : undefined, waits = waiting.value.some((one) => one.key === change);
  const line = lines.value.find((one) => one.sku === article.sku);
  return (
    <Dialog title={t("Your cart")} onClose={onClose}>
      <div role="status" data-tells-refusals>
        {!why && (!waits ? <p class="notice good">{t("Added to your cart.")}</p>
          : told.value?.checkingOut ? <p class="notice info">{t("Saved. It goes into your cart when your open order is paid or cancelled.")} <Link href={`/shop/orders/${told.value.checkingOut}`}>{t("Show the order")}</Link></p>
          : reachable.value ? <p class="notice neutral">{t("Adding…")}</p> : <p class="notice warn">{t("Saved. It goes into your cart when you are online again.")}</p>)}
      </div>
      <Refusal why={why} />
      {line && <ul class="goods plain"><Goods line={line} /></ul>}
      {told.value && lines.value.length > 0 && <p class="row apart total"><span>{t("Subtotal")}</span><span class="price">{money(sumOf(lines.value))}</span></p>}
      <div class="pair">
        <button type="button" onClick={onClose}>{t("Keep shopping")}</button>
        <Link class="button primary" href="/shop/cart" autofocus>{t("View cart")}</Link>
      </div>
    </Dialog>
  );
}
