import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Refusal } from "../../../protocols/web/design/states";
import { type Money, money } from "../../../protocols/web/shared/format";
import type { LiveAccount } from "./ledger/accounts";
import { useFocus } from "./ledger/use_focus";
import { isUnanswered, kept, type Wish } from "./payments";
import { usePaying } from "./use_paying";

/** Whoever got no answer is likely to type the same again, and that would be another payment. */
export function EarlierPayment(): JSX.Element | null {
  const earlier = kept.peek().find(isUnanswered);
  if (!earlier) return null;
  return (
    <p class="notice warn">
      An earlier payment of {money(earlier.wish.fields.amount)} got no response and may have succeeded. This would be a second payment.{" "}
      <Link href={`/wallet/payments/${earlier.id}`}>Look at it first</Link>
    </p>
  );
}

function obstacleTo(amount: Money, { currency, available }: LiveAccount): string | undefined {
  if (amount.currency !== currency) return `It is in ${amount.currency}, and your wallet is in ${currency}.`;
  return amount.minor > available ? `You have ${money({ minor: available, currency })}, which is not enough.` : undefined;
}

interface ConfirmProps {
  wallet: LiveAccount;
  wish: Wish;
  verb: string;
  /** Whom it goes to, and what for. Empty ones are left out. */
  facts: Readonly<Record<string, string>>;
}

/** The last look before money leaves. The facts have the focus, not the button: a second Enter pays nothing. */
export function Confirm({ wallet, wish, verb, facts }: ConfirmProps): JSX.Element {
  const { busy, problem, pay } = usePaying(), summary = useFocus<HTMLDivElement>(), { amount } = wish.fields;
  const obstacle = busy ? undefined : obstacleTo(amount, wallet);
  return (
    <>
      <div class="stack" ref={summary} tabIndex={-1}>
        <p class="sum">{money(amount)}</p>
        <dl class="facts">{Object.entries(facts).map(([name, text]) => text && <><dt>{name}</dt><dd>{text}</dd></>)}</dl>
      </div>
      {!busy && <EarlierPayment />}
      <Refusal why={problem} />
      {obstacle
        ? <p class="notice bad" role="alert">{obstacle} {amount.currency === wallet.currency && <Link href="/wallet/top-up">Top up</Link>}</p>
        : <button type="button" class="primary" aria-disabled={busy} onClick={() => pay(wish)}>{verb} {money(amount)}</button>}
    </>
  );
}
