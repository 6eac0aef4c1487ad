// One support case, as an agent sees it: the conversation beside the order.
import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Field } from "../../../../../protocols/web/design/field";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded, Refusal } from "../../../../../protocols/web/design/states";
import type { SupportCase } from "../../../../../protocols/web/shared/client";
import { moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { orderNumber } from "../../shared/order_status";
import { useIdInPath } from "../../../../../protocols/web/shared/path_ids";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may, me } from "../../../../../protocols/web/shared/who";
import { Conversation, limitLength, Message, MessageForm, Milestone } from "../../shop/support/conversation";
import { type CaseEvent, useCase } from "../../shop/support/use_case";
import { Bill } from "../orders/bill";
import { OrderStatus } from "../orders/labels";
import { addressOf } from "../parts/address_of";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { agentName, CaseBadges, subjectOf, type Team, useTeam } from "./parts";

type Props = { state: SupportCase.State; team: Team };

const noteLengthMax = 2000;

function Entry({ event, team }: { event: CaseEvent; team: Team }): JSX.Element | null {
  const at = event.occurredAt;
  switch (event.eventType) {
    case "support.bv_case.written.v1": return <Message author="Customer" at={at} kind="other" text={event.payload.text} />;
    case "support.bv_case.answered.v1": return <Message author={`Answer by ${agentName(team, event.payload.agent)}`} at={at} kind="own" text={event.payload.text} />;
    case "support.bv_case.handed_over.v1": {
      const { by, toAgent, note } = event.payload, what = `${toAgent ? "Handed over" : "Returned to the queue"} by ${agentName(team, by)}`;
      return note ? <Message author={`${what} · only agents see this note`} at={at} kind="note" text={note} /> : <Milestone at={at}>{what}</Milestone>;
    }
    case "support.bv_case.assigned.v1": return <Milestone at={at}>Assigned to {agentName(team, event.payload.agent)}</Milestone>;
    case "support.bv_case.escalated.v1": return <Milestone at={at}>Escalated</Milestone>;
    case "support.bv_case.closed.v1": return <Milestone at={at}>Closed</Milestone>;
    case "support.bv_case.reopened.v1": return <Milestone at={at}>Reopened</Milestone>;
    default: return null;
  }
}

function HandOver({ state, team, onDone }: Props & { onDone: () => void }): JSX.Element {
  const others = team.value?.items.filter((agent) => agent.id !== state.agent && agent.id !== me) ?? [];
  return (
    <CommandButton label="Hand over" title="Hand this case over" says="The case was handed over." onDone={onDone}
      send={(typed, how) => node.ask(`bv_case/${state.id}`, "handOver", { agent: typed.text("agent"), note: typed.text("note") }, how)}>
      <Field label="To">
        <select name="agent">
          <option value="">The queue</option>
          {state.agent !== me && <option value={me}>You</option>}
          {others.map(({ id, name, available }) => <option key={id} value={id}>{name || id}{available ? "" : " (unavailable)"}</option>)}
        </select>
      </Field>
      <Field label="Note" hint="The customer does not see it."><textarea name="note" rows={3} onInput={limitLength(noteLengthMax)} /></Field>
    </CommandButton>
  );
}

const Details = ({ state, team }: Props): JSX.Element => (
  <Card title="Case">
    <dl class="facts">
      <dt>Customer</dt><dd><Link href={`/desk/orders?${new URLSearchParams({ text: state.customer })}`}>{state.email || state.customer}</Link></dd>
      <dt>Agent</dt><dd>{state.agent ? agentName(team, state.agent, "You") : "None"}</dd>
      <dt>Opened</dt><dd>{moment(state.openedAt!)}</dd>
      {state.dueAt && <><dt>Answer by</dt><dd>{moment(state.dueAt)}</dd></>}
    </dl>
  </Card>
);

function RelatedOrder({ id }: { id: string }): JSX.Element {
  const entity = `order/${id}` as const, order = useAnswer((signal) => node.state(entity, { signal }), [entity]);
  useLive({ entity }, 1, order.again);
  return (
    <Loaded from={order}>
      {(known) => (
        <>
          <Card title="Order" acts={<span class="row badges"><OrderStatus of={known} /></span>}>
            <dl class="facts">
              <dt>Number</dt><dd><Link href={addressOf("orders", id)}>{orderNumber(known)}</Link></dd>
              <dt>Placed</dt><dd>{moment(known.placedAt!)}</dd>
              {known.trackingCode && <><dt>Tracking</dt><dd>{known.trackingCode}</dd></>}
            </dl>
          </Card>
          <Bill order={known} />
        </>
      )}
    </Loaded>
  );
}

function CasePage({ id }: { id: string }): JSX.Element {
  const entity = `bv_case/${id}` as const, history = useCase(node, id), state = history.value?.state, team = useTeam(), act = useAct();
  useLive({ entity }, 2, history.again);
  useLive({ types: ["bv_support_team"] }, 1, team.again);
  const closed = state?.status === "closed";
  const send = (command: "take" | "close" | "reopen") => (): void => void act.run<unknown>(() => node.ask(entity, command)).then(history.again);
  const acts = state && (
    <>
      {!closed && !state.agent && <button type="button" class="primary" aria-disabled={act.busy} onClick={send("take")}>Take case</button>}
      {!closed && <HandOver state={state} team={team} onDone={history.again} />}
      <button type="button" aria-disabled={act.busy} onClick={send(closed ? "reopen" : "close")}>{closed ? "Reopen case" : "Close case"}</button>
    </>
  );
  return (
    <Page title={state ? subjectOf(state) : "Support case"} acts={acts} about={state && <span role="status" aria-label="Status"><CaseBadges state={state} /></span>}>
      <Refusal why={act.problem} />
      <Loaded from={history}>
        {({ state: known, events }) => (
          <div class="with-side">
            <div class="card stack loose">
              <Conversation>{events.map((event) => <Entry key={event.eventId} event={event} team={team} />)}</Conversation>
              {known.agent && known.agent !== me && <p class="notice info">This case is assigned to {agentName(team, known.agent)}. To answer it, hand it over to yourself.</p>}
              <div hidden={closed}>
                <MessageForm label="Your answer" hint={known.email ? "The customer also gets it by e-mail." : "This case has no e-mail address."}
                  send={(text, how) => node.ask(entity, "answer", { text }, how)} onSent={history.again} />
              </div>
            </div>
            <div class="stack">
              <Details state={known} team={team} />
              {known.orderId && may("order:read:any") && <RelatedOrder id={known.orderId} />}
            </div>
          </div>
        )}
      </Loaded>
    </Page>
  );
}

export function OneCase(): JSX.Element {
  const id = useIdInPath();
  return <CasePage key={id} id={id} />;
}
