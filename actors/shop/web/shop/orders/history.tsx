import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Icon } from "../../../../../protocols/web/design/icon";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Empty, Loaded } from "../../../../../protocols/web/design/states";
import type { OrdersByCustomer } from "../../../../../protocols/web/shared/client";
import { day, money } from "../../../../../protocols/web/shared/format";
import { orderNumber, orderStanding } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { loggedIn, loginAddress, may } from "../../../../../protocols/web/shared/who";
import { t } from "../../../../../protocols/web/shared/words";
import { reader, useEntityEvents } from "../asking";
import { arrow, parcel } from "../icons";
import { unrecognized } from "../shopper";
import "../cart/cart.css";
import "./orders.css";

const pageSize = 20;
type Row = OrdersByCustomer.OrderRow;

function OrderRow({ order }: { order: Row }): JSX.Element {
  const { words, tone } = orderStanding(order);
  return (
    <li>
      <Link class="card" href={`/shop/orders/${order.id}`}>
        <span class="stack tight">
          <b>{t("Order {number}", { number: orderNumber(order) })}</b>
          <span class="small muted">{order.placedAt && day(order.placedAt)} · {order.lineCount === 1 ? t("1 product") : t("{count} products", { count: order.lineCount })}</span>
        </span>
        <span class="row"><Badge tone={tone}>{words}</Badge><b class="price">{money(order.total)}</b><Icon of={arrow} /></span>
      </Link>
    </li>
  );
}

const isUnderWay = (order: Row): boolean => !["delivered", "cancelled", "refunded"].includes(order.status) || order.request !== "none" || order.returnsOpen > 0;

function Orders(): JSX.Element {
  const [cursors, setCursors] = useState<readonly string[]>([]), cursor = cursors.at(-1);
  const page = useAnswer((signal) => reader().query("MyOrders", { limit: pageSize, cursor }, { signal }), [cursor], true);
  // A customer's stream is about one order, which he names.
  const newest = page.value?.items.find(isUnderWay);
  useEntityEvents(newest && `order/${newest.id}`, page.again);
  return (
    <Loaded from={page}>
      {({ items, nextCursor }) => items.length === 0 && !cursor
        ? <Empty icon={parcel}>{t("You have not ordered anything yet.")}<Link class="button primary" href="/shop">{t("Show all products")}</Link></Empty>
        : (
          <>
            <ul class="history plain">{items.map((one) => <OrderRow key={one.id} order={one} />)}</ul>
            {(cursor || nextCursor) && (
              <div class="row apart">
                <button type="button" aria-disabled={!cursor} onClick={() => setCursors(cursors.slice(0, -1))}>{t("Newer")}</button>
                <button type="button" aria-disabled={!nextCursor} onClick={() => nextCursor && nextCursor !== cursor && setCursors([...cursors, nextCursor])}>{t("Older")}</button>
              </div>
            )}
          </>
        )}
    </Loaded>
  );
}

export const NoOrdersHere = (): JSX.Element => unrecognized
  ? <Empty icon={parcel}>{t("Your orders show when you are online again.")}</Empty>
  : <Empty icon={parcel}>{t("Log in to see your orders.")}<a class="button primary" href={loginAddress()}>{t("Log in")}</a></Empty>;

export const History = (): JSX.Element => (
  <div class="narrower narrowest">
    <Page title={t("Your orders")} about={!loggedIn && may("order:read") && t("As a guest you see them in this browser for 30 days. Log in to keep them in your account.")}>
      {may("order:read") ? <Orders /> : <NoOrdersHere />}
    </Page>
  </div>
);
