import { t } from "../../../../../protocols/web/shared/words";

/** Why an order came to nothing, for its customer. A `reason` is a code, or what somebody has written. */
export function failureOf(reason: string): string {
  switch (reason) {
    case "cancelled_by_customer": case "cancelled_by_staff": return t("This order is cancelled.");
    case "payment_declined": return t("The payment was declined.");
    case "payment_abandoned": return t("The payment was not completed in time.");
    case "insufficient_funds": return t("There is not enough in your wallet.");
    case "wallet_unknown": case "currency_mixed": case "above_limit": case "too_many_transfers": case "approval_needed": return t("Your wallet could not pay for this order.");
    case "out_of_stock": return t("Somebody was quicker: a product has just sold out.");
    case "claim_expired": return t("Your claim has run out. Claim the product again on its page.");
    case "coupon_used_up": return t("coupon_used_up");
    default: return t("The order could not be completed.");
  }
}
