import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Link, useLocation, useSearch } from "wouter-preact";
import { Icon } from "../../../protocols/web/design/icon";
import { Page } from "../../../protocols/web/design/page";
import { Loaded, Refusal } from "../../../protocols/web/design/states";
import type { Intent } from "../../../protocols/web/shared/client";
import { moment, type Money, money } from "../../../protocols/web/shared/format";
import { node } from "../../../protocols/web/shared/node";
import { useAnswer } from "../../../protocols/web/shared/use_answer";
import { useEvents } from "../../../protocols/web/shared/use_events";
import { nameOf } from "./ledger/accounts";
import { attempts, forget, isUnanswered, type Kept, kept, note, send } from "./payments";
import { hasEnded, type Standing, standingOf, standingOfKept } from "./standing";

/** One element for all that can be known of a payment, so that a screen reader hears each change. */
function Told({ amount, about, standing: { tone, icon, title, detail } }: { amount: Money; about: string[]; standing: Standing }): JSX.Element {
  return (
    <div class={`card outcome ${tone}`}>
      <span class="disc"><Icon of={icon} /></span>
      <div class="stack tight">
        <p class="sum">{money(amount)}</p>
        <div class="muted">{about.map((line) => line && <p key={line}>{line}</p>)}</div>
      </div>
      <div role="status"><b>{title}</b><p>{detail}</p></div>
    </div>
  );
}

function about({ purpose, to, memo, askedAt, refunded, amount }: Intent.State): string[] {
  const when = askedAt ? moment(askedAt) : "";
  if (purpose === "topUp") return [when];
  return [`to ${nameOf(to)}`, memo, when, refunded ? `${money({ ...amount, minor: refunded })} refunded` : ""];
}

function Unanswered({ payment }: { payment: Kept }): JSX.Element | null {
  const attempt = attempts.value[payment.id];
  if (attempt === "sending") return null;
  return (
    <>
      {!attempt?.unsure && <Refusal why={attempt} />}
      <button type="button" class="primary" onClick={() => send(payment, "again")}>Try again</button>
      <Link class="button" href="/wallet" onClick={() => forget(payment.id)}>Stop trying</Link>
      <p class="small muted">Stopping does not cancel the payment. If it succeeded, it appears in your statement.</p>
    </>
  );
}

export function Payment({ id }: { id: string }): JSX.Element {
  const own = kept.value.find((one) => one.id === id), sending = attempts.value[id] === "sending";
  const intent = useAnswer((signal) => node.state(`intent/${id}`, { signal }), [id, sending], true);
  const known = intent.value?.id === id ? intent.value : undefined;
  useEvents(known && !hasEnded(known) ? { entity: `intent/${id}` } : undefined, intent.again);

  const ended = known ? hasEnded(known) : own?.refusal !== undefined;
  useEffect(() => (ended ? () => forget(id) : undefined), [id, ended]);
  useEffect(() => void (known && note(id, { accepted: true })), [id, !known]);

  const [, navigate] = useLocation(), flags = new URLSearchParams(useSearch()), redirectUrl = ended ? undefined : known?.redirectUrl;
  useEffect(() => {
    if (!redirectUrl || !flags.has("pay")) return;
    // Without the flag, the browser's Back button does not lead to the provider again.
    navigate(`/wallet/payments/${id}`, { replace: true });
    location.assign(redirectUrl);
  }, [redirectUrl]);

  const told = known ? <Told amount={known.amount} about={about(known)} standing={standingOf(known, flags.has("thanks"))} />
    : own && <Told amount={own.wish.fields.amount} about={own.wish.command === "send" ? [`to ${own.wish.fields.to}`] : []} standing={standingOfKept(own, sending)} />;
  return (
    <Page title="Payment">
      <div class="stack">
        {told ?? <Loaded from={intent}>{() => null}</Loaded>}
        {(known || own?.accepted) && <Refusal why={intent.problem} onAgain={intent.again} />}
        {redirectUrl && <a class={flags.has("thanks") ? "button" : "button primary"} href={redirectUrl}>Continue to payment</a>}
        {!known && own && isUnanswered(own) ? <Unanswered payment={own} /> : <Link class={ended ? "button primary" : "button"} href="/wallet">Back to the wallet</Link>}
      </div>
    </Page>
  );
}
