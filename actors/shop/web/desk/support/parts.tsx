import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Badge, Loaded } from "../../../../../protocols/web/design/states";
import type { BvSupportView, SupportCase } from "../../../../../protocols/web/shared/client";
import { day } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { type Answer, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { me } from "../../../../../protocols/web/shared/who";
import { addressOf } from "../parts/address_of";
import { Card } from "../../../../../protocols/web/design/admin/lists";

export type Team = Answer<BvSupportView.BvAgents>;

export const useTeam = (): Team => useAnswer((signal) => node.query("ListBvAgents", {}, { signal }), []);

/** A staff member can take a case without having joined the team, and then has no name. */
export const agentName = (team: Team, id: string, self = "you"): string => (id === me ? self : team.value?.items.find((agent) => agent.id === id)?.name || id);

/** The subject is empty after the customer was erased. */
export const subjectOf = (state: SupportCase.State): string => state.subject || "Removed";

export const CaseLink = ({ state }: { state: SupportCase.State }): JSX.Element => <Link href={addressOf("support", state.id)} dir="auto">{subjectOf(state)}</Link>;

export const CaseBadges = ({ state }: { state: SupportCase.State }): JSX.Element => (
  <span class="row badges">
    {state.escalated && <Badge tone="bad">Escalated</Badge>}
    {state.status === "closed" ? <Badge>Closed</Badge>
      : !state.agent ? <Badge tone="warn">Waiting</Badge>
      : state.waitingSince ? <Badge tone="info">Needs an answer</Badge> : <Badge tone="good">Answered</Badge>}
  </span>
);

/** For the order page. */
export function CasesOfOrder({ orderId }: { orderId: string }): JSX.Element | null {
  const page = useAnswer((signal) => node.query("ListBvCases", { orderId }, { signal }), [orderId]);
  if (!page.value?.items.length && !page.problem) return null;
  return (
    <Card title="Support cases">
      <Loaded from={page}>
        {({ items }) => (
          <ul class="plain ruled">
            {items.map((state) => (
              <li key={state.id}><CaseLink state={state} /><p class="row small muted"><CaseBadges state={state} />{day(state.updatedAt!)}</p></li>
            ))}
          </ul>
        )}
      </Loaded>
    </Card>
  );
}
