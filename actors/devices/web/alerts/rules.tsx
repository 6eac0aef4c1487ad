import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../protocols/web/design/page";
import { Loaded } from "../../../../protocols/web/design/states";
import { sliders } from "../../../../protocols/web/design/admin/icons";
import { useQuery } from "../../../../protocols/web/shared/address";
import { List } from "../../../../protocols/web/design/admin/lists";
import { node } from "../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../protocols/web/shared/use_answer";
import { deviceAddress, groupAddress, ruleAddress } from "../addresses";
import { can } from "../permissions";
import { useChanges } from "../../../../protocols/web/shared/refresh";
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
