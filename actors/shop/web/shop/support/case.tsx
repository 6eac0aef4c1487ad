// One support case, as its customer sees it.
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Refusal } from "../../../../../protocols/web/design/states";
import { connect } from "../../../../../protocols/web/shared/client";
import { node, request } from "../../../../../protocols/web/shared/node";
import { type Answer, useAct } from "../../../../../protocols/web/shared/use_answer";
import { t } from "../../../../../protocols/web/shared/words";
import { reader, useEntityEvents } from "../asking";
import { Conversation, Message, MessageForm, Milestone } from "./conversation";
import { CaseStatus } from "./status";
import { type CaseEvent, type CaseHistory, useCase } from "./use_case";
import "../cart/cart.css";
import "../orders/orders.css";

function Entry({ event }: { event: CaseEvent }): JSX.Element | null {
  const at = event.occurredAt;
  switch (event.eventType) {
    case "support.bv_case.written.v1": return <Message author={t("You")} at={at} kind="own" text={event.payload.text} />;
    case "support.bv_case.answered.v1": return <Message author={t("Support")} at={at} kind="other" text={event.payload.text} />;
    case "support.bv_case.closed.v1": return <Milestone at={at}>{t("Closed")}</Milestone>;
    case "support.bv_case.reopened.v1": return <Milestone at={at}>{t("Reopened")}</Milestone>;
    default: return null;
  }
}

/** `readOnly`: the visitor followed the link in an e-mail. */
function CasePage({ from, readOnly }: { from: Answer<CaseHistory>; readOnly: boolean }): JSX.Element {
  const act = useAct();
  const trouble = readOnly && from.problem?.status === 401 ? <p class="notice bad" role="alert">{t("This link is incomplete or has expired.")}</p> : <Refusal why={from.problem} onAgain={from.again} />;
  if (!from.value) return from.problem ? <Page title={t("Support")}>{trouble}</Page> : <p class="loading" role="status">{t("Loading…")}</p>;

  const { state, events } = from.value, entity = `bv_case/${state.id}` as const, closed = state.status === "closed";
  const toggle = (): void => void act.run<unknown>(() => (closed ? node.ask(entity, "reopen") : node.ask(entity, "close"))).then(from.again);
  const about = (
    <div class="row">
      <span role="status" aria-label={t("Status")}><CaseStatus state={state} /></span>
      {state.orderId && !readOnly && <Link href={`/shop/orders/${encodeURIComponent(state.orderId)}`}>{t("Your order")}</Link>}
    </div>
  );
  return (
    <Page title={state.subject || t("Support")} about={about} acts={!readOnly && <button type="button" aria-disabled={act.busy} onClick={toggle}>{closed ? t("Reopen case") : t("Close case")}</button>}>
      {trouble}
      <Refusal why={act.problem} />
      <div class="card stack loose">
        <Conversation>{events.map((event) => <Entry key={event.eventId} event={event} />)}</Conversation>
        {readOnly ? <p class="notice info">{t("To reply, use the browser or the account that you opened this case with.")}</p> : (
          // Hidden and not removed, so that a draft is kept if an agent closes the case.
          <div hidden={closed}><MessageForm label={t("Your message")} send={(text, options) => node.ask(entity, "write", { text }, options)} onSent={from.again} /></div>
        )}
      </div>
      <p><Link href="/shop/support">{t("All your cases")}</Link></p>
    </Page>
  );
}

function Linked({ id, token }: { id: string; token: string }): JSX.Element {
  return <CasePage from={useCase(useMemo(() => connect({ fetch: request, token }), [token]), id)} readOnly />;
}

/** The visitor's own session comes first, because it can also write. */
export function CaseView({ id }: { id: string }): JSX.Element {
  const token = new URLSearchParams(location.hash.slice(1)).get("access"), own = useCase(reader(), id);
  const denied = [401, 403].includes(own.problem?.status ?? 0);
  useEntityEvents(denied ? undefined : `bv_case/${id}`, own.again);
  return <div class="narrower narrowest">{token && denied ? <Linked id={id} token={token} /> : <CasePage from={own} readOnly={false} />}</div>;
}
