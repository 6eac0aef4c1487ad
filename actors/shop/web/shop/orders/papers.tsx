import type { JSX } from "preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { Client, Order } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct } from "../../../../../protocols/web/shared/use_answer";
import { start } from "../../../../../protocols/web/shared/who";
import { t } from "../../../../../protocols/web/shared/words";
import { sheet } from "../icons";

/** Long enough for the browser to have begun saving it. */
const fileLifeMs = 60_000;

/** The order's invoice, or the credit note of one of its refunds. A plain link can send neither a user name nor the token of `link`, so then it is saved as a file. */
export function Paper({ order, refundId, link }: { order: Order.State; refundId?: string; link?: Client | undefined }): JSX.Element {
  const act = useAct(), name = refundId ? t("Credit note") : t("Invoice"), names = refundId ? "button small" : "button";
  async function save(): Promise<void> {
    const file = await act.run(() => (link ?? node).query("MyInvoice", { orderId: order.id, refundId }));
    if (!file) return;
    const href = URL.createObjectURL(file);
    Object.assign(document.createElement("a"), { href, download: `${name} ${order.number}.html` }).click();
    setTimeout(() => URL.revokeObjectURL(href), fileLifeMs);
  }
  if (start.believesNames || link) return <><button type="button" class={names} onClick={() => void save()}><Icon of={sheet} />{name}</button><Refusal why={act.problem} /></>;
  return <a class={names} href={`/api/orders/${order.id}/invoice${refundId ? `?refundId=${encodeURIComponent(refundId)}` : ""}`} target="_blank"><Icon of={sheet} />{name}</a>;
}
