import { useLocation } from "wouter-preact";
import type { Problem } from "../../../protocols/web/shared/client";
import { useAct } from "../../../protocols/web/shared/use_answer";
import { forget, send, type Wish, writeDown } from "./payments";
import { inOurWords } from "./standing";

/** So long a form waits for a refusal. Then it gives way to the payment's page, where nothing tempts one to pay anew. */
const patienceMs = 2000;

const offline: Problem = { ok: false, code: "offline", status: 503, detail: "There is no connection. Nothing was sent." };

export interface Paying {
  busy: boolean;
  /** It is sure that nothing was paid. */
  problem: Problem<unknown> | undefined;
  pay: (wish: Wish) => void;
}

export function usePaying(): Paying {
  const { busy, problem, run } = useAct(), [, go] = useLocation();
  const pay = (wish: Wish): void => void run<undefined>(async () => {
    if (!navigator.onLine) return offline;
    const payment = writeDown(wish);
    const refusal = await Promise.race([send(payment, "first"), new Promise<undefined>((over) => setTimeout(over, patienceMs))]);
    if (refusal) {
      forget(payment.id);
      return inOurWords(refusal);
    }
    go(`/wallet/payments/${payment.id}${wish.command === "topUp" && wish.fields.hosted ? "?pay" : ""}`, { replace: true });
    return { ok: true, value: undefined };
  });
  return { busy, problem, pay };
}
