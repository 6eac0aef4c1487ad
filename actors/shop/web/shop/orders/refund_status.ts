// An order lists a refund as soon as it is owed. Only the payment knows whether it has reached the customer.
import { useEffect } from "preact/hooks";
import type { Client, Order, Payment } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { reader } from "../asking";

const pollMs = 2000;
const chargeBackPrefix = "charged-back~";

function describeRefund(refund: Order.Refund, payment: Payment.State | undefined): string {
  const amount = money({ ...refund.amount, minor: Math.abs(refund.amount.minor) });
  if (refund.amount.minor < 0) return t("Chargeback of {amount} reversed", { amount });
  const status = refund.id.startsWith(chargeBackPrefix) ? "chargedBack" : payment?.refunds.find((entry) => entry.id === refund.id)?.status;
  if (status === undefined) return t("Refund of {amount}", { amount });
  if (status === "chargedBack") return t("{amount} charged back by your bank", { amount });
  if (status === "failed") return t("The refund of {amount} failed. We still owe you this amount.", { amount });
  const unpaid = status === "owed" || status === "pending" || (status === "booked" && payment?.transfer !== undefined);
  return unpaid ? t("Refund of {amount} in progress", { amount }) : t("{amount} refunded", { amount });
}

/** If the payment cannot be read, the descriptions do not say whether a refund is paid. */
export function useRefundDescriptions(order: Order.State, link: Client | undefined): (refund: Order.Refund) => string {
  const id = order.refunds.length > 0 ? order.paymentId : undefined;
  const payment = useAnswer<Payment.State | undefined>(async (signal) => (id ? (link ?? reader()).state(`payment/${id}`, { signal }) : { ok: true, value: undefined }), [id, order.refunds.length], true);
  // The page's only stream follows the order, and a provider usually responds within seconds.
  const awaitsProvider = Boolean(payment.value?.refunds.some((refund) => refund.status === "owed"));
  useEffect(() => {
    const timer = awaitsProvider ? setInterval(payment.again, pollMs) : undefined;
    return () => clearInterval(timer);
  }, [awaitsProvider]);
  return (refund) => describeRefund(refund, payment.value);
}
