import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useLocation } from "wouter-preact";
import { Page } from "../../../../protocols/web/design/page";
import { Loaded } from "../../../../protocols/web/design/states";
import { useQuery } from "../../../../protocols/web/shared/address";
import { CommandButton, CommandForm } from "../../../../protocols/web/design/admin/command";
import { Input, Rows, Select } from "../../../../protocols/web/design/admin/fields";
import { Card } from "../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../protocols/web/design/admin/typed";
import type { AlertRule } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import { useIdInPath } from "../../../../protocols/web/shared/path_ids";
import { useAnswer } from "../../../../protocols/web/shared/use_answer";
import { groupOptions, useGroups } from "../fleet/groups";
import { kinds, severities } from "./conditions";

type Rule = AlertRule.Definition;
const secondsMax = 31_622_400, conditionsMax = 8, recipientsMax = 10;

function typedRule(typed: Typed): AlertRule.Definition_Input {
  const target = typed.text("target");
  return {
    name: typed.text("name"),
    device: typed.text("scope") === "device" ? target : "",
    group: typed.text("scope") === "group" ? target : "",
    conditions: typed.rows("condition").map((row) => ({
      kind: row.text("kind") as AlertRule.Condition["kind"], series: row.text("series"), value: row.number("value"), silentSeconds: row.number("silentSeconds"),
    })),
    match: typed.text("match") as Rule["match"],
    raiseAfterSeconds: typed.number("raiseAfterSeconds"),
    clearAfterSeconds: typed.number("clearAfterSeconds"),
    severity: typed.text("severity") as Rule["severity"],
    notify: typed.rows("recipient").map((row) => ({ user: row.text("user"), email: row.text("email") })),
  };
}

function ConditionFields({ prefix, of, proposals }: { prefix: string; of: AlertRule.Condition | undefined; proposals: string[] }): JSX.Element {
  const [kind, setKind] = useState(of?.kind ?? "above");
  // A score is no threshold, so the stored value is shown only for the same sort of condition.
  const value = (of?.kind === "anomaly") === (kind === "anomaly") ? of?.value : undefined;
  return (
    <>
      <Input label="Series" name={`${prefix}series`} value={of?.series} proposals={proposals} maxLength={128} required={kind !== "silent"} placeholder={kind === "silent" ? "All series" : undefined} />
      <Select label="Condition" name={`${prefix}kind`} options={kinds} value={kind} onChoose={setKind} />
      {kind === "silent" ? <Input key="silent" label="For seconds" name={`${prefix}silentSeconds`} type="number" min={1} max={secondsMax} value={of?.silentSeconds || 300} required />
        : kind === "anomaly" ? <Input key="anomaly" label="Minimum score" name={`${prefix}value`} type="number" min={0} max={1} step="any" value={value || ""} placeholder="Default" />
        : <Input key="value" label="Value" name={`${prefix}value`} type="number" step="any" value={value ?? ""} required />}
    </>
  );
}

/** Proposes IDs for the target, and the series of its first device for the conditions. */
function useProposals(scope: "device" | "group", target: string): { targets: string[]; series: string[] } {
  const groups = useGroups(), group = scope === "group" && target ? target : undefined;
  const devices = useAnswer((signal) => node.query("ListBvDevices", { group, limit: 200 }, { signal }), [group]).value?.items.map(({ id }) => id) ?? [];
  const device = scope === "device" ? target : group && devices[0];
  const series = useAnswer(async (signal) => (device && /\w/.test(device) ? node.query("ListDeviceSeries", { device }, { signal }) : { ok: true, value: undefined }), [device]);
  return { targets: scope === "group" ? groupOptions(groups.value).map(([id]) => id) : devices, series: series.value?.items.map(({ name }) => name) ?? [] };
}

function RuleForm({ id, of }: { id: string; of: Partial<Rule> }): JSX.Element {
  const [, navigate] = useLocation(), [scope, setScope] = useState<"device" | "group">(of.device ? "device" : "group");
  const [target, setTarget] = useState(of.device || of.group || ""), proposals = useProposals(scope, target);
  const seconds = { type: "number", min: 0, max: secondsMax };
  return (
    <CommandForm verb="Save rule" says="The rule is saved." send={(typed, how) => node.ask(`bv_alert_rule/${id}`, "put", typedRule(typed), how)} onDone={() => navigate("/devices/rules")}>
      <Card title="Rule">
        <div class="fields">
          <Input label="Name" name="name" value={of.name} maxLength={80} required />
          <Select label="Severity" name="severity" options={severities} value={of.severity} />
          <Select label="Applies to" name="scope" options={{ group: "Each device of a group", device: "One device" }} value={scope} onChoose={setScope} />
          <Input label={scope === "group" ? "Group ID" : "Device ID"} name="target" value={of.device || of.group} proposals={proposals.targets} maxLength={100} required
            onChange={(event) => setTarget(event.currentTarget.value.trim())} />
        </div>
      </Card>
      <Card title="Conditions">
        <Rows name="condition" noun="condition" rows={of.conditions ?? [undefined]} max={conditionsMax}>
          {(prefix, row) => <ConditionFields prefix={prefix} of={row} proposals={proposals.series} />}
        </Rows>
        <div class="fields">
          <Select label="Raise an alert if" name="match" options={{ all: "All conditions hold", any: "Any condition holds" }} value={of.match} />
          <Input label="Raise after seconds" name="raiseAfterSeconds" {...seconds} value={of.raiseAfterSeconds ?? 0} hint="How long the conditions must hold." />
          <Input label="Clear after seconds" name="clearAfterSeconds" {...seconds} value={of.clearAfterSeconds ?? 0} hint="How long they must have ended." />
        </div>
      </Card>
      <Card title="Notifications">
        <Rows name="recipient" noun="recipient" rows={of.notify ?? []} max={recipientsMax}>
          {(prefix, row) => (
            <>
              <Input label="Email address" name={`${prefix}email`} type="email" value={row?.email} maxLength={254} />
              <Input label="User ID" name={`${prefix}user`} value={row?.user} maxLength={128} hint="For push notifications." />
            </>
          )}
        </Rows>
      </Card>
    </CommandForm>
  );
}

const randomId = (): string => `rule-${Array.from(crypto.getRandomValues(new Uint8Array(6)), (byte) => byte.toString(16).padStart(2, "0")).join("")}`;

export function NewRulePage(): JSX.Element {
  const [id] = useState(randomId), device = useQuery().get("device");
  return <Page title="New alert rule"><RuleForm id={id} of={{ device }} /></Page>;
}

export function EditRulePage(): JSX.Element {
  const id = useIdInPath(), [, navigate] = useLocation(), entity = `bv_alert_rule/${id}` as const;
  const rule = useAnswer((signal) => node.state(entity, { signal }), [id]);
  const remove = rule.value && (
    <CommandButton label="Remove" class="danger" title="Remove this rule?" danger says="The rule is removed." send={(_, how) => node.ask(entity, "remove", {}, how)} onDone={() => navigate("/devices/rules")}>
      <p>Its open alerts are cleared.</p>
    </CommandButton>
  );
  return <Page title="Edit alert rule" acts={remove}><Loaded from={rule}>{({ definition }) => <RuleForm key={id} id={id} of={definition} />}</Loaded></Page>;
}
