// The support team: the agents with their load, your own availability, and the deadline.
import type { JSX } from "preact";
import { Field } from "../../../../../protocols/web/design/field";
import { Badge, Loaded, Refusal } from "../../../../../protocols/web/design/states";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct } from "../../../../../protocols/web/shared/use_answer";
import { may, me, start } from "../../../../../protocols/web/shared/who";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Card, some } from "../../../../../protocols/web/design/admin/lists";
import type { Team } from "./parts";

const entity = "bv_support_team/main", deadlineMinutesMax = 7 * 24 * 60;

export function Availability({ team }: { team: Team }): JSX.Element | null {
  const own = team.value?.items.find((agent) => agent.id === me), act = useAct();
  if (!team.value) return null;
  if (!own)
    return (
      <CommandButton label="Become available" class="primary" title="Join the support team" says="Waiting and new cases are now assigned to you." onDone={team.again}
        send={(typed, how) => node.ask(entity, "setAvailability", { name: typed.text("name"), available: true }, how)}>
        <Field label="Your name" hint="Other agents see it. Customers do not."><input name="name" defaultValue={start.believesNames ? me : ""} required maxLength={60} autofocus /></Field>
      </CommandButton>
    );
  const toggle = (): void => void act.run(() => node.ask(entity, "setAvailability", { name: own.name, available: !own.available })).then(team.again);
  return (
    <>
      <Refusal why={act.problem} />
      <button type="button" class={own.available ? undefined : "primary"} aria-disabled={act.busy} onClick={toggle}>{own.available ? "Become unavailable" : "Become available"}</button>
    </>
  );
}

const inWords = (seconds: number): string => (seconds % 3600 === 0 ? some(seconds / 3600, "hour") : seconds % 60 === 0 ? some(seconds / 60, "minute") : some(seconds, "second"));

function Deadline({ seconds, onDone }: { seconds: number; onDone: () => void }): JSX.Element {
  const change = (
    <CommandButton label="Change" of="the deadline" class="small" title="Change the deadline" verb="Save" says="The deadline is saved." onDone={onDone}
      send={(typed, how) => node.ask(entity, "setDeadline", { answerWithinSeconds: typed.number("minutes") * 60 }, how)}>
      <Field label="Minutes" hint="Cases that are already waiting keep their deadline.">
        <input name="minutes" type="number" min={1} max={deadlineMinutesMax} defaultValue={String(Math.ceil(seconds / 60))} required autofocus />
      </Field>
    </CommandButton>
  );
  return (
    <Card title="Deadline" acts={may("shop:write") && change}>
      <p>A case that waits {inWords(seconds)} for an answer is escalated.</p>
      <p class="small muted">It returns to the front of the queue, its agent becomes unavailable, and the address that is notified of orders gets an e-mail.</p>
    </Card>
  );
}

export const TeamCards = ({ team }: { team: Team }): JSX.Element => (
  <Loaded from={team}>
    {({ items, answerWithinSeconds }) => (
      <>
        <Card title="Team">
          {!items.some((agent) => agent.available) && <p class="muted">No agent is available. New cases wait in the queue.</p>}
          <ul class="plain ruled">
            {items.map(({ id, name, available, cases }) => (
              <li key={id} class="item">
                <div>
                  <strong>{name || id}{id === me && " (you)"}</strong>
                  <p class="row small muted"><Badge tone={available ? "good" : "neutral"}>{available ? "Available" : "Unavailable"}</Badge>{some(cases, "case")}</p>
                </div>
                <CommandButton label="Remove" of={name || id} class="small quiet" title="Remove this agent?" danger says="The agent is removed." onDone={team.again}
                  send={(_, how) => node.ask(entity, "removeAgent", { agent: id }, how)}>
                  <p>{name || id} gets no new cases until they join again, and keeps their current cases.</p>
                </CommandButton>
              </li>
            ))}
          </ul>
        </Card>
        <Deadline seconds={answerWithinSeconds} onDone={team.again} />
      </>
    )}
  </Loaded>
);
