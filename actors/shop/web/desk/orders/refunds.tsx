// Whether refunds have reached the customer, and what staff can do about one that has not.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { Movements, Payment } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import type { Standing } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may, me } from "../../../../../protocols/web/shared/who";
import { back } from "../../../../../protocols/web/design/admin/icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Card, List } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { StandingBadge } from "./labels";

const statusBadges: Record<Payment.Refund["status"], Standing | undefined> = {
  booked: undefined,
  owed: { words: "Requested", tone: "neutral" },
  pending: { words: "Pending", tone: "warn" },
  paid: { words: "Paid out", tone: "good" },
  failed: { words: "Failed", tone: "bad" },
  paidByHand: { words: "Paid by hand", tone: "good" },
  chargedBack: { words: "Charged back", tone: "neutral" },
};

const reasonText = (failure: string): string => failure.replaceAll("_", " ");

/** A charge has no order, and so no page. */
export const PaymentLink = ({ paymentId }: { paymentId: string }): JSX.Element =>
  paymentId.startsWith("charge@") ? <span>Charge {paymentId.slice("charge@".length)}</span> : <Link href={addressOf("orders", paymentId)}>{paymentId}</Link>;

interface FailedRefund {
  paymentId: string;
  refundId: string;
  amount: Payment.Refund["amount"];
  onDone: () => void;
}

function FailedRefundActions({ paymentId, refundId, amount, onDone }: FailedRefund): JSX.Element {
  const entity = `payment/${paymentId}` as const, common = { of: money(amount), onDone };
  return (
    <div class="row">
      <CommandButton {...common} label="Retry" class="small primary" title="Retry the refund" says="The refund is in progress."
        send={(_, options) => node.ask(entity, "retryRefund", { refundId }, options)}>
        <p class="muted">{money(amount)} is sent to the original payment method again.</p>
      </CommandButton>
      <CommandButton {...common} label="Mark as paid" class="small" title="Did you pay it in another way?" says="The refund is marked as paid."
        send={(_, options) => node.ask(entity, "settleRefund", { refundId }, options)}>
        <p class="muted">Confirm only after the customer has received {money(amount)}, for example by bank transfer.</p>
      </CommandButton>
    </div>
  );
}

export function PaymentRefunds({ payment, onDone }: { payment: Payment.State; onDone: () => void }): JSX.Element | null {
  const tracked = payment.refunds.filter((refund) => statusBadges[refund.status]), lost = payment.disputes.filter((dispute) => dispute.lostMinor > 0);
  if (!tracked.length && !lost.length) return null;
  return (
    <ul class="plain ruled" aria-label="Refunds and chargebacks">
      {tracked.map(({ id, amount, status, failure }) => (
        <li key={id} class="stack tight">
          <div class="row apart"><span>Refund of {money(amount)}</span><StandingBadge {...statusBadges[status]!} /></div>
          {status === "failed" && <p class="notice warn">The customer has not received this refund: {reasonText(failure)}.</p>}
          {status === "failed" && may("payment:refund:any") && payment.customer !== me && <FailedRefundActions paymentId={payment.id} refundId={id} amount={amount} onDone={onDone} />}
        </li>
      ))}
      {lost.map(({ id, lostMinor }) => <li key={id}>Lost in a dispute: {money({ ...payment.amount!, minor: lostMinor })}</li>)}
    </ul>
  );
}

const causeBadges: Record<Movements.WaitingRefund["cause"], Standing> = {
  providerNotResponding: { words: "Provider has not responded", tone: "neutral" },
  pendingAtProvider: { words: "Pending at the provider", tone: "warn" },
  failedAtProvider: { words: "Failed at the provider", tone: "bad" },
  shopAccountTooLow: { words: "Shop account too low", tone: "bad" },
  ledgerTransferPending: { words: "Wallet transfer pending", tone: "neutral" },
  bankTransferDue: { words: "Bank transfer due", tone: "warn" },
};

/** The node's text names API routes for the actions that have buttons here. */
function RefundAction({ refund, onDone }: { refund: Movements.WaitingRefund; onDone: () => void }): JSX.Element {
  if (refund.cause === "bankTransferDue") return <p class="small muted">Transfer the amount to the customer, then record it on the order’s page.</p>;
  if (refund.cause !== "failedAtProvider") return <p class="small muted">{refund.action}</p>;
  return (
    <div class="row apart">
      <p class="small muted">Retry it, or pay it in another way.</p>
      <div class="row"><Link href="/desk/returns/failed-refunds">Show the reason</Link><FailedRefundActions {...refund} onDone={onDone} /></div>
    </div>
  );
}

export const WaitingRefunds = ({ refunds, onDone }: { refunds: Movements.WaitingRefundPage; onDone: () => void }): JSX.Element => (
  <Card title="Waiting refunds">
    <p class="muted">These refunds have not reached the customer yet.</p>
    <ul class="plain ruled" aria-label="Waiting refunds">
      {refunds.items.map((refund) => (
        <li key={`${refund.paymentId}/${refund.refundId}`} class="stack tight">
          <div class="row">
            <PaymentLink paymentId={refund.paymentId} />
            <StandingBadge {...causeBadges[refund.cause]} />
            {refund.since && <span class="small muted">since {moment(refund.since)}</span>}
            <span class="number last">{money(refund.amount)}</span>
          </div>
          <RefundAction refund={refund} onDone={onDone} />
        </li>
      ))}
    </ul>
    {refunds.nextCursor && <p class="muted">More appear when these are paid.</p>}
  </Card>
);

export function FailedRefunds(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined;
  const failed = useAnswer((signal) => node.query("ListFailedRefunds", { cursor }, { signal }), [cursor]);
  useLive({ types: ["ecommerce.payment.refund_updated.v1"] }, 1, failed.again);
  return (
    <Page title="Failed refunds" about="The payment provider could not pay these refunds. The customers are still owed the money.">
      <Loaded from={failed}>
        {(page) => (
          <List label="Failed refunds" heads={["Order", "Failed", "Reason", "#Amount", "_Actions"]} of={page} icon={back} none="No refund has failed.">
            {({ paymentId, refundId, amount, failure, failedAt }) => (
              <tr key={`${paymentId}/${refundId}`}>
                <td><PaymentLink paymentId={paymentId} /></td>
                <td>{moment(failedAt!)}</td>
                <td>{reasonText(failure)}</td>
                <td class="number">{money(amount)}</td>
                <td><FailedRefundActions paymentId={paymentId} refundId={refundId} amount={amount} onDone={failed.again} /></td>
              </tr>
            )}
          </List>
        )}
      </Loaded>
    </Page>
  );
}
