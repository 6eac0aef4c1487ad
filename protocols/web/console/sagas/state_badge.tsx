import type { JSX } from "preact";
import { Badge, type Tone } from "../../design/states";
import { count } from "../../shared/format";
import { When } from "../measures";
import { type Row, type State, stateOf } from "./matching";

const tones: Record<State, Tone> = {
  running: "info", retrying: "warn", compensating: "warn", parked: "bad", completed: "good", compensated: "neutral", cancelled: "neutral", discarded: "neutral",
};

export function StateBadge({ saga }: { saga: Pick<Row, "status" | "retry"> }): JSX.Element {
  const { retry, status } = saga, state = stateOf(saga);
  return (
    <>
      <Badge tone={tones[state]}>{state}</Badge>
      {retry && <span class="small muted"> {status === "compensating" && "compensation, "}{count(retry.failedAttempts)}×, next <When at={retry.retryAt} /></span>}
    </>
  );
}
