import type { JSX } from "preact";
import { Badge, type Tone } from "../../design/states";
import { counted, When } from "../measures";
import type { Summary } from "./connectors";

const tones: Record<Summary["status"], Tone> = { active: "good", paused: "warn", undeclared: "warn", failing: "bad", disabled: "bad" };

export const Status = ({ of: { status, replaying } }: { of: Summary }): JSX.Element => (
  <><Badge tone={tones[status]}>{status}</Badge>{replaying && <> <Badge tone="info">replaying</Badge></>}</>
);

export function Lag({ of: { lagEvents, oldestPendingAt } }: { of: Summary }): JSX.Element | null {
  if (lagEvents === undefined) return null;
  if (lagEvents === 0) return <>none</>;
  return <>{counted(lagEvents, "event")}{oldestPendingAt && <span class="muted">, from <When at={oldestPendingAt} /></span>}</>;
}
