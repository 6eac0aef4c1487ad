// Whether refunds have reached the customer, and what staff can do about one that failed.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { Payment } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import type { Standing } from "../../shared/order_status";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may, me } from "../../../../../protocols/web/shared/who";
import { back } from "../../../../../protocols/web/design/admin/icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { List } from "../../../../../protocols/web/design/admin/lists";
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
                <td><Link href={addressOf("orders", paymentId)}>{paymentId}</Link></td>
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
