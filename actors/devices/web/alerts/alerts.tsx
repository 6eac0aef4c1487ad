import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { Link } from "wouter-preact";
import { Page } from "../../../../protocols/web/design/page";
import { Badge, Loaded, Refusal } from "../../../../protocols/web/design/states";
import { toast } from "../../../../protocols/web/design/toasts";
import { useQuery } from "../../../../protocols/web/shared/address";
import { CommandButton } from "../../../../protocols/web/design/admin/command";
import { List, Tabs, useChoice } from "../../../../protocols/web/design/admin/lists";
import type { Fleet } from "../../../../protocols/web/shared/client";
import { moment } from "../../../../protocols/web/shared/format";
import { node } from "../../../../protocols/web/shared/node";
import { useAct, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { deviceAddress } from "../addresses";
import { bell } from "../../../../protocols/web/design/admin/icons";
import { can } from "../permissions";
import { useChanges } from "../../../../protocols/web/shared/refresh";
import { Severity } from "./conditions";

const filters = { open: "Open", all: "All" };

function Status({ alert }: { alert: Fleet.BvAlertRow }): JSX.Element {
  if (alert.status === "acknowledged") return <><Badge tone="info">Acknowledged</Badge><p class="muted clipped">by {alert.acknowledgedBy}</p></>;
  if (alert.status !== "cleared") return <Badge tone="bad">Raised</Badge>;
  return <><Badge tone="good">Cleared</Badge><p class="muted clipped">{alert.clearedBy ? `by ${alert.clearedBy}` : alert.clearedAt && moment(alert.clearedAt)}</p></>;
}

function AlertActions({ alert, onDone }: { alert: Fleet.BvAlertRow; onDone: () => void }): JSX.Element {
  const act = useAct(), buttons = useRef<HTMLDivElement>(null);
  const entity = `bv_alert/${alert.id}` as const, about = `${alert.cause.name} on ${alert.cause.device}`;
  const acknowledge = async (): Promise<void> => {
    if (!(await act.run(() => node.ask(entity, "acknowledge", {})))) return;
    toast("The alert is acknowledged.");
    // This button is about to disappear.
    buttons.current?.querySelector<HTMLButtonElement>("button:last-of-type")?.focus();
    onDone();
  };
  return (
    <>
      <div class="row end" ref={buttons}>
        {alert.status === "raised" && <button type="button" class="small" aria-label={`Acknowledge ${about}`} aria-disabled={act.busy} onClick={() => void acknowledge()}>Acknowledge</button>}
        <CommandButton label="Clear" of={about} class="small" title="Clear this alert?" says="The alert is cleared." onDone={onDone} send={(_, how) => node.ask(entity, "clear", {}, how)}>
          <p>{about}. The rule raises a new alert only after its conditions have ended and hold again.</p>
        </CommandButton>
      </div>
      <Refusal why={act.problem} />
    </>
  );
}

/** The alerts of one device, or of all. */
export function AlertList({ device, open }: { device?: string; open: boolean }): JSX.Element {
  const wanted = { device, open, cursor: useQuery().get("cursor") || undefined };
  const alerts = useAnswer((signal) => node.query("ListBvAlerts", wanted, { signal }), [wanted]);
  useChanges(alerts, { types: ["bv_alert"] });
  return (
    <Loaded from={alerts}>
      {(page) => (
        <List label="Alerts" heads={["Alert", "Severity", ...(device ? [] : ["Device"]), "Raised", "Status", "_Actions"]} of={page} icon={bell} none={open ? "There are no open alerts." : "No alert has been raised."}>
          {(alert) => (
            <tr key={alert.id}>
              <td class="roomy">{alert.cause.name}<p class="muted">{alert.cause.detail}</p></td>
              <td><Severity of={alert.cause.severity} /></td>
              {!device && <td><Link class="identifier" href={deviceAddress(alert.cause.device)}>{alert.cause.device}</Link></td>}
              <td>{alert.raisedAt && moment(alert.raisedAt)}</td>
              <td><Status alert={alert} /></td>
              <td class="buttons">{can.handleAlerts && alert.status !== "cleared" && <AlertActions alert={alert} onDone={alerts.again} />}</td>
            </tr>
          )}
        </List>
      )}
    </Loaded>
  );
}

export const AlertsPage = (): JSX.Element => (
  <Page title="Alerts" about="An alert stays open until its conditions end or somebody clears it.">
    <div class="stack">
      <Tabs label="Filter" name="show" options={filters} />
      <AlertList open={useChoice("show", filters) === "open"} />
    </div>
  </Page>
);
