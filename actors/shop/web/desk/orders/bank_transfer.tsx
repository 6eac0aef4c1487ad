// No provider reports bank transfers, so staff record them in both directions.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import type { Payment } from "../../../../../protocols/web/shared/client";
import { moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { addressOf } from "../parts/address_of";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Card } from "../../../../../protocols/web/design/admin/lists";

export function BankTransfer({ payment, onDone }: { payment: Payment.State; onDone: () => void }): JSX.Element | null {
  const { transfer, amount } = payment, entity = `payment/${payment.id}` as const;
  if (!transfer || !amount) return null;
  const owed = { minor: transfer.toRepayMinor, currency: amount.currency }, mayRecord = may("payment:refund:any");
  return (
    <div class="stack">
      <dl class="facts">
        <dt>Reference</dt><dd>{transfer.reference}</dd>
        {transfer.receivedAt ? <><dt>Received</dt><dd>{moment(transfer.receivedAt)}</dd></> : <><dt>Due by</dt><dd>{moment(payment.payBy!)}</dd></>}
        {owed.minor > 0 && <><dt>To repay</dt><dd>{money(owed)}</dd></>}
      </dl>
      {mayRecord && !transfer.receivedAt && (
        <CommandButton label="Transfer received" title="Record the bank transfer" says="The transfer is recorded." onDone={onDone}
          send={(_, how) => node.ask(entity, "receiveTransfer", { amount }, how)}>
          <p>Confirm that {money(amount)} with the reference {transfer.reference} is on your bank statement.</p>
          {payment.status !== "requested" && <p class="notice warn">The order is cancelled, so you will have to repay this amount.</p>}
        </CommandButton>
      )}
      {mayRecord && owed.minor > 0 && (
        <CommandButton label="Transfer repaid" title="Record the repayment" says="The repayment is recorded." onDone={onDone}
          send={(_, how) => node.ask(entity, "repayTransfer", { amount: owed }, how)}>
          <p>Confirm that you have transferred {money(owed)} to the customer.</p>
        </CommandButton>
      )}
    </div>
  );
}

export function TransfersToRepay(): JSX.Element | null {
  const due = useAnswer((signal) => node.query("ListTransfersToRepay", {}, { signal }), []).value;
  if (!due?.items.length) return null;
  return (
    <Card title="Bank transfers to repay">
      <ul class="plain ruled">
        {due.items.map((one) => (
          <li key={one.id} class="row apart">
            <Link href={addressOf("orders", one.orderId)}>{one.orderId}</Link>
            <span class="number">{money({ minor: one.toRepayMinor, currency: one.amount.currency })}</span>
          </li>
        ))}
      </ul>
      {due.nextCursor && <p class="muted">More appear when these are repaid.</p>}
    </Card>
  );
}
