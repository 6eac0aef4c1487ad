import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { Order, Payment } from "../../../../../protocols/web/shared/client";
import { moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useIdInPath } from "../../../../../protocols/web/shared/path_ids";
import { orderNumber } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may, me } from "../../../../../protocols/web/shared/who";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { FraudCheck } from "../review/assessment";
import { CasesOfOrder } from "../support/parts";
import { Acts } from "./acts";
import { BankTransfer } from "./bank_transfer";
import { Bill } from "./bill";
import { Papers } from "./invoices";
import { OrderStatus, Postal } from "./labels";
import { Notes } from "./notes";
import { PaymentRefunds } from "./refunds";
import { Comebacks } from "./returns";
import { inWords } from "./units";

const paymentWords: Record<Payment.State["status"], string> = {
  unrequested: "Not requested", requested: "Requested", authorized: "Authorized", captured: "Captured", refunded: "Refunded", declined: "Declined", voided: "Released", timedOut: "Timed out",
};

const methodWords = { card: "Card", wallet: "Wallet", bankTransfer: "Bank transfer" };

function PaymentFacts({ order }: { order: Order.State }): JSX.Element {
  const payment = useAnswer((signal) => node.state(`payment/${order.paymentId}`, { signal }), [order.paymentId, order.status, order.refunds.length], true);
  useLive({ entity: `payment/${order.paymentId}` }, 1, payment.again);
  if (payment.problem?.status === 404) return <p class="muted">{order.total.minor > 0 && order.status !== "cancelled" ? "The payment is in progress." : "No payment was requested."}</p>;
  return (
    <Loaded from={payment}>
      {(known) => (
        <>
          <dl class="facts">
            <dt>By</dt><dd>{methodWords[known.means?.provider ?? "card"]}</dd>
            <dt>Money</dt><dd>{paymentWords[known.status]}</dd>
            {known.authorizationCode && <><dt>Code</dt><dd>{known.authorizationCode}</dd></>}
            {known.reason && <><dt>Reason</dt><dd>{known.reason}</dd></>}
            {known.declineCause && <><dt>Cause</dt><dd>{known.declineCause}</dd></>}
          </dl>
          <BankTransfer payment={known} onDone={payment.again} />
          <PaymentRefunds payment={known} onDone={payment.again} />
        </>
      )}
    </Loaded>
  );
}

function Customer({ order }: { order: Order.State }): JSX.Element {
  const who = order.particulars?.parties;
  // The list also knows the account's address, if the checkout gave none.
  const row = useAnswer((signal) => node.query("ListOrders", { text: order.id, limit: 1 }, { signal }), [order.id]).value?.items[0];
  const name = (who?.billTo ?? who?.shipTo)?.name, email = who?.email || row?.email;
  return (
    <Card title="Customer">
      <div>
        {name && email && <p>{email}</p>}
        <Link href={`/desk/orders?${new URLSearchParams({ text: order.customer })}`}>{name || email || order.customer}</Link>
      </div>
      {who?.shipTo && <div class="stack tight"><h3>Ship to</h3><Postal to={who.shipTo} /></div>}
      {who?.billTo && <div class="stack tight"><h3>Bill to</h3><Postal to={who.billTo} /></div>}
    </Card>
  );
}

const Parcels = ({ order }: { order: Order.State }): JSX.Element => (
  <Card title="Parcels">
    <ul class="plain ruled">
      {order.parcels.map((one) => (
        <li key={one.id}>
          <strong>{inWords(order, one.lines)}</strong>
          <p class="small muted">{[moment(one.sentAt!), one.carrier, one.trackingCode, one.returnId && "in exchange"].filter(Boolean).join(" · ")}</p>
        </li>
      ))}
      {!order.parcels.length && <li>Sent as a whole: {order.trackingCode}</li>}
    </ul>
  </Card>
);

function whatIsUp(order: Order.State): string | undefined {
  if (order.disputes.length) return "Its payment is disputed. Meanwhile nothing is sent or refunded.";
  if (order.granted) return "A refund is in progress.";
  if (order.request === "refund") return "The customer has requested a refund.";
  if (order.reason) return `Reason: ${order.reason}`;
  return order.customer === me ? "This order is your own: another staff member must decide on its refunds and returns." : undefined;
}

export function OneOrder(): JSX.Element {
  const id = useIdInPath(), entity = `order/${id}` as const;
  const answer = useAnswer((signal) => node.state(entity, { signal }), [entity]), order = answer.value;
  useLive({ entity }, 1, answer.again);
  return (
    <Page title={order ? `Order ${orderNumber(order)}` : "Order"} acts={order && <Acts order={order} onDone={answer.again} />}
      about={order && <div class="row"><span class="row badges" role="status"><OrderStatus of={order} /></span>{moment(order.placedAt!)}</div>}>
      <Loaded from={answer}>
        {(known) => (
          <div class="with-side">
            <div class="stack">
              {whatIsUp(known) && <p class="notice warn">{whatIsUp(known)}</p>}
              <Bill order={known} />
              {known.returns.length > 0 && <Card title="Returns"><Comebacks order={known} onDone={answer.again} /></Card>}
              {(known.parcels.length > 0 || known.trackingCode) && <Parcels order={known} />}
              <Notes orderId={id} />
            </div>
            <div class="stack">
              {may("bv_fraud:read:any") && <FraudCheck orderId={id} status={known.status} />}
              <Customer order={known} />
              {may("bv_support:answer:any") && <CasesOfOrder orderId={id} />}
              {may("payment:read:any") && <Card title="Payment" acts={known.invoiced && may("invoice:read:any") && <Papers order={known} />}><PaymentFacts order={known} /></Card>}
            </div>
          </div>
        )}
      </Loaded>
    </Page>
  );
}
