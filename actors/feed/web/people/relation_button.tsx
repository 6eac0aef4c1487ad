import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { reasonOf } from "../../../../protocols/web/design/states";
import { toast } from "../../../../protocols/web/design/toasts";
import { node } from "../../../../protocols/web/shared/node";
import { type Outcome, useAct } from "../../../../protocols/web/shared/use_answer";
import { forgetTimeline } from "../home/timeline";
import { myEntity, type Person } from "../types";

export type Relation = "following" | "muted" | "blocked";

const labels: Record<Relation, [set: string, lift: string]> = { following: ["Follow", "Unfollow"], muted: ["Mute", "Unmute"], blocked: ["Block", "Unblock"] };

export async function setRelation(user: string, relation: Relation, value: boolean): Promise<Outcome<unknown>> {
  const outcome = await {
    following: () => node.ask(myEntity, "follow", { users: [user], following: value }),
    muted: () => node.ask(myEntity, "mute", { user, muted: value }),
    blocked: () => node.ask(myEntity, "block", { user, blocked: value }),
  }[relation]();
  if (outcome.ok) forgetTimeline();
  return outcome;
}

/** Shows the new value until `person` is loaded again. */
export function RelationButton({ person, relation, onChanged }: { person: Person; relation: Relation; onChanged?: () => void }): JSX.Element {
  const [changed, setChanged] = useState<{ of: Person; value: boolean }>(), action = useAct();
  const value = changed?.of === person ? changed.value : person[relation], label = labels[relation][value ? 1 : 0];
  async function toggle(): Promise<Outcome<unknown>> {
    const outcome = await setRelation(person.id, relation, !value);
    if (!outcome.ok) toast(reasonOf(outcome));
    else setChanged({ of: person, value: !value });
    onChanged?.();
    return outcome;
  }
  return (
    <button type="button" class={relation === "following" && !value ? "small primary" : "small"} aria-label={`${label} ${person.name}`} onClick={() => void action.run(toggle)}>{label}</button>
  );
}
