// From the click to the order. The cart is locked while its order is made, so its stream tells when that has ended, one way or the other.
// A card payment on the provider's page keeps it locked, and the customer goes there as soon as the page exists.
import { useEffect, useRef, useState } from "preact/hooks";
import { useLocation } from "wouter-preact";
import type { Cart, Problem } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { start } from "../../../../../protocols/web/shared/who";
import { hasPaymentPage } from "../../../../shared/web/payment_page";
import { readCart, told } from "../cart/cart";
import { useWaitingPayment } from "./waiting_payment";

const rereadMs = 300;
const randomId = (): string => `web-${Array.from(crypto.getRandomValues(new Uint32Array(4)), (part) => part.toString(36)).join("")}`;
/** With a placement key, the order, its payment and its checkout share a shard. */
const freshId = (id = randomId()): string => (start.placementKeys ? `${id}!at=${id.slice(-4)}` : id);

export interface Placing {
  busy: boolean;
  /** Why the node has made no order. */
  problem: Problem<unknown> | undefined;
  /** Why the order that it has made came to nothing. The cart is then as it was. */
  failure: string | undefined;
  place: (wish: Cart.Checkout) => Promise<void>;
}

export function usePlacing(onPlaced: () => void): Placing {
  const [, navigate] = useLocation(), act = useAct(), locked = told.value?.checkingOut;
  const [awaited, setAwaited] = useState<string>(), [failure, setFailure] = useState<string>();
  // It changes only when its order is known to have failed: whatever became of an answer, trying again makes no second order.
  const orderId = useRef(freshId());

  // Also one that another tab has begun, or this one before it was reloaded.
  useEffect(() => void (locked && setAwaited(locked)), [locked]);

  const redirectUrl = useWaitingPayment(hasPaymentPage && locked ? locked : undefined).value?.redirectUrl;
  useEffect(() => {
    if (!redirectUrl) return;
    // The browser's Back button then leads to the order. So does a checkout that another tab began.
    navigate(`/shop/orders/${locked}`, { replace: true });
    if (locked === orderId.current) location.assign(redirectUrl);
  }, [redirectUrl]);

  const ended = awaited && !locked ? awaited : undefined;
  const outcome = useAnswer(async (signal) => (ended ? node.state(`order/${ended}`, { signal }) : { ok: true as const, value: undefined }), [ended]);
  useEffect(() => {
    const order = outcome.value;
    // A failed checkout can unlock the cart just before it cancels the order. Only a bank transfer stays unpaid, and an order
    // that is held for review, which empties the cart.
    const isHeld = order?.status === "confirmed" && told.value?.lines.length === 0;
    if (order && !isHeld && ["pending", "confirmed"].includes(order.status) && order.particulars?.means?.provider !== "bankTransfer") {
      const timer = setTimeout(outcome.again, rereadMs);
      return () => clearTimeout(timer);
    }
    if (order && order.status !== "cancelled") {
      onPlaced();
      navigate(`/shop/orders/${order.id}?thanks`, { replace: true });
    } else if (order || outcome.problem) {
      if (order) orderId.current = freshId();
      setFailure(order?.reason);
      setAwaited(undefined);
    }
    return undefined;
  }, [outcome.value, outcome.problem]);

  async function place(wish: Cart.Checkout): Promise<void> {
    if (awaited) return;
    setFailure(undefined);
    await act.run(async () => {
      const id = orderId.current, answer = await node.ask("cart", "checkout", { ...wish, orderId: id });
      if (answer.ok || answer.unsure || answer.code === "order_exists") {
        await readCart();
        setAwaited(id);
      }
      return answer;
    });
  }
  const busy = act.busy || Boolean(awaited || locked);
  return { busy, problem: busy || failure ? undefined : act.problem, failure, place };
}
