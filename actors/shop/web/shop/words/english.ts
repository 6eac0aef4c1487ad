/** Refusals whose own words are for programmers. Those that name a limit are shown as the node says them. */
export const english = {
  product_unknown: "This product is not sold any more.",
  product_unavailable: "We don't have that many in stock.",
  cart_checking_out: "Your cart is being checked out.",
  claim_needed: "A product in your cart is in a flash sale. Claim it on its page first.",
  price_changed: "The total has changed. Please look at it again before you order.",
  not_shipped_there: "We can't ship this order to that address.",
  coupon_unknown: "We don't know this code, or it is not valid now.",
  coupon_unfit: "This code does not apply to your cart.",
  coupon_used_up: "This code has been used up.",
  sold_out: "Not enough are left. Some may come back in a few minutes.",
  order_transition: "The order has moved on, and this is no longer possible.",
  not_found: "We could not find that.",
  not_yours: "This belongs to somebody else.",
};
