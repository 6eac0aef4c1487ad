import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../design/page";
import { Loaded } from "../../design/states";
import { sliders } from "../../desk/icons";
import { useQuery } from "../../desk/parts/address";
import { List } from "../../desk/parts/lists";
import { node } from "../../shared/node";
import { useAnswer } from "../../shared/use_answer";
import { deviceAddress, groupAddress, ruleAddress } from "../addresses";
import { can } from "../permissions";
import { useChanges } from "../refresh";
import { describeRule, Severity } from "./conditions";

/** The rules of one device and its group, at most 64, or all rules by page. */
export function RuleList({ device }: { device?: string }): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined, wanted = device ? { device, limit: 200 } : { cursor };
  const rules = useAnswer((signal) => node.query("ListBvAlertRules", wanted, { signal }), [wanted]);
  useChanges(rules, device ? undefined : { types: ["bv_alert_rule"] });
  return (
    <Loaded from={rules}>
      {(page) => (
        <List label="Alert rules" heads={["Rule", "Severity", "Applies to", "_Actions"]} of={page} icon={sliders} none={device ? "No rule applies to this device." : "There are no alert rules."}>
          {({ id, definition: rule }) => (
            <tr key={id}>
              <td class="roomy">{rule.name}<p class="muted">When {describeRule(rule)}</p></td>
              <td><Severity of={rule.severity} /></td>
              <td>{rule.device ? <>Device <Link href={deviceAddress(rule.device)}>{rule.device}</Link></> : <>Group <Link href={groupAddress(rule.group)}>{rule.group}</Link></>}</td>
              <td class="buttons">{can.manageRules && <div class="row end"><Link class="button small" href={ruleAddress(id)} aria-label={`Edit ${rule.name}`}>Edit</Link></div>}</td>
            </tr>
          )}
        </List>
      )}
    </Loaded>
  );
}

export const RulesPage = (): JSX.Element => (
  <Page title="Alert rules" about="A rule watches one device, or each device of a group."
    acts={can.manageRules && <Link class="button primary" href="/devices/new-rule">New rule</Link>}>
    <RuleList />
  </Page>
);
