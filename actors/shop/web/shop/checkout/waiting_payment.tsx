// An order's payment while it waits: for the customer on the provider's page or by bank transfer, or for the shop.
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { Client, Order, Payment } from "../../../../../protocols/web/shared/client";
import { day, moment, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { type Answer, useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { reader } from "../asking";

const pollMs = 500;

/** Reads the payment until it says how to pay, or has ended. It polls because the payment, and so its stream, does not exist at first. */
export function useWaitingPayment(orderId: string | undefined, link?: Client): Answer<Payment.State | undefined> {
  const payment = useAnswer<Payment.State | undefined>(async (signal) => (orderId ? (link ?? reader()).state(`payment/${orderId}`, { signal }) : { ok: true, value: undefined }), [orderId, link]);
  const { value, problem } = payment, forbidden = problem?.status === 401 || problem?.status === 403;
  const unknown = Boolean(orderId) && !forbidden && (!value || (value.status === "requested" && !value.redirectUrl && !value.transfer));
  useEffect(() => {
    const timer = unknown ? setInterval(payment.again, pollMs) : undefined;
    return () => clearInterval(timer);
  }, [unknown]);
  return payment;
}

function BankDetails({ payment, transfer: { account, reference } }: { payment: Payment.State; transfer: Payment.Transfer }): JSX.Element {
  const rows = [[t("Amount"), payment.amount && money(payment.amount)], [t("Reference"), reference], [t("Account holder"), account.holder],
    [t("IBAN or account number"), account.number], [t("BIC or bank code"), account.bankCode], [t("Bank"), account.bankName]];
  return (
    <>
      <p>{t("Please transfer the amount before {day}, with the reference. We ship your order when it has arrived.", { day: day(payment.payBy ?? 0) })}</p>
      <dl class="columns particulars bank-details">{rows.map(([name, value]) => value && <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}</dl>
    </>
  );
}

/** `returned`: the provider has sent the customer back after a payment, which the node has yet to confirm. `link`: the read-only client of an e-mailed link. */
export function WaitingPayment({ order, returned, link }: { order: Order.State; returned: boolean; link?: Client | undefined }): JSX.Element | null {
  const means = order.particulars?.means, waits = order.status === "pending" && order.request === "none" && (means?.hosted || means?.provider === "bankTransfer");
  const { value: payment, problem, again } = useWaitingPayment(waits ? order.id : undefined, link), act = useAct();
  const held = order.status === "confirmed" && order.request === "none";
  if (!waits && !held) return null;
  const confirming = waits && returned && means?.hosted;
  return (
    <section class="card stack">
      <h2>{confirming || held ? t("Confirming your payment") : t("Waiting for payment")}</h2>
      {problem?.status !== 404 && <Refusal why={problem} onAgain={again} />}
      {confirming && <p>{t("This usually takes a few seconds. You do not need to pay again.")}</p>}
      {held && <p>{t("This can take a while. Your items are reserved, and you do not need to pay again.")}</p>}
      {payment?.transfer && <BankDetails payment={payment} transfer={payment.transfer} />}
      {!confirming && payment?.redirectUrl && <p>{t("Your items are reserved until {time}. Nothing has been charged yet.", { time: moment(payment.payBy ?? 0) })}</p>}
      <Refusal why={act.problem} />
      <div class="row no-print">
        {payment?.redirectUrl && <a class={confirming ? "button" : "button primary"} href={payment.redirectUrl}>{t("Continue to payment")}</a>}
        {!link && <button type="button" aria-disabled={act.busy} onClick={() => void act.run(() => node.ask(`order/${order.id}`, "requestCancellation", {}))}>{t("Cancel order")}</button>}
      </div>
    </section>
  );
}
