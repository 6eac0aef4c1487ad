import type { JSX } from "preact";
import { Badge } from "../../../../protocols/web/design/states";
import type { AlertRule } from "../../../../protocols/web/shared/client";
import { reading, span } from "../format";

export const kinds: Record<AlertRule.Condition["kind"], string> = {
  above: "is above", below: "is below", equal: "equals", notEqual: "does not equal", silent: "is silent", anomaly: "is unusual",
};
export const severities: Record<AlertRule.Definition["severity"], string> = { warning: "Warning", critical: "Critical", info: "Info" };
const tones = { warning: "warn", critical: "bad", info: "info" } as const;

export const Severity = ({ of }: { of: AlertRule.Definition["severity"] }): JSX.Element => <Badge tone={tones[of]}>{severities[of]}</Badge>;

function describeCondition({ kind, series, value, silentSeconds }: AlertRule.Condition): string {
  if (kind === "silent") return `${series || "the device"} is silent for ${span(silentSeconds)}`;
  return `${series} ${kinds[kind]}${kind === "anomaly" ? "" : ` ${reading(value ?? NaN)}`}`;
}

/** "temperature is above 8 or door equals 1, for 5 minutes" */
export const describeRule = (rule: AlertRule.Definition): string =>
  rule.conditions.map(describeCondition).join(rule.match === "any" ? " or " : " and ") + (rule.raiseAfterSeconds ? `, for ${span(rule.raiseAfterSeconds)}` : "");
