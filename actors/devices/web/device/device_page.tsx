import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { NoSuchPage, Page } from "../../../../protocols/web/design/page";
import { Badge, Loaded } from "../../../../protocols/web/design/states";
import { CommandButton } from "../../../../protocols/web/design/admin/command";
import { Tabs, useChoice } from "../../../../protocols/web/design/admin/lists";
import type { Device } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import { useIdInPath } from "../../../../protocols/web/shared/path_ids";
import { useAnswer } from "../../../../protocols/web/shared/use_answer";
import { groupAddress } from "../addresses";
import { AlertList } from "../alerts/alerts";
import { RuleList } from "../alerts/rules";
import { Telemetry } from "../charts/telemetry";
import { ConnectionStatus } from "../connections";
import { DeviceFields, typedDevice } from "../fleet/device_fields";
import { can } from "../permissions";
import { useChanges } from "../../../../protocols/web/shared/refresh";
import { Credentials } from "./credentials";
import { Rejections } from "./rejections";
import { Twin } from "./twin";

const tabs: Record<string, string> = { telemetry: "Telemetry", twin: "Twin", ...(can.readAlerts && { alerts: "Alerts" }), rejected: "Rejected points", credentials: "Credentials" };
const telemetryTabs = { telemetry: "Telemetry", rejected: "Rejected points" };

const Summary = ({ id, device }: { id: string; device: Device.State }): JSX.Element => (
  <div class="row">
    <code>{id}</code>
    {device.group && <span>Group <Link href={groupAddress(device.group)}>{device.group}</Link></span>}
    {device.tags.map((tag) => <Badge key={tag}>{tag}</Badge>)}
    {device.disabled && <Badge tone="warn">Disabled</Badge>}
    <ConnectionStatus device={id} />
  </div>
);

const DeviceAlerts = ({ id }: { id: string }): JSX.Element => (
  <>
    <AlertList device={id} open={false} />
    <div class="row apart">
      <h2>Rules</h2>
      {can.manageRules && <Link class="button small" href={`/devices/new-rule?device=${encodeURIComponent(id)}`}>New rule</Link>}
    </div>
    <RuleList device={id} />
  </>
);

/** An ID that is not registered may still have telemetry. */
function Unregistered({ id, onRegistered }: { id: string; onRegistered: () => void }): JSX.Element {
  const series = useAnswer((signal) => node.query("ListDeviceSeries", { device: id }, { signal }), [id]), tab = useChoice("tab", telemetryTabs);
  if (series.problem || series.value?.items.length === 0)
    return <Page title="There is no such device" about={`No device is registered with the ID ${id}.`}><p><Link href="/devices">Back to the fleet</Link></p></Page>;
  const register = can.manageDevices && (
    <CommandButton label="Register device" class="primary" title="Register the device" verb="Register" says="The device is registered." onDone={onRegistered}
      send={(typed, how) => node.ask(`bv_device/${id}`, "put", typedDevice(typed), how)}>
      <DeviceFields of={{ group: "" }} />
    </CommandButton>
  );
  return (
    <Page title={id} about="This device is not registered, so it has no twin and no alerts." acts={register}>
      <div class="stack device">
        <Tabs label="Device" name="tab" options={telemetryTabs} />
        {tab === "telemetry" ? <Telemetry device={id} /> : <Rejections device={id} />}
      </div>
    </Page>
  );
}

function DeviceView({ id }: { id: string }): JSX.Element {
  const entity = `bv_device/${id}` as const, tab = useChoice("tab", tabs);
  const answer = useAnswer((signal) => node.state(entity, { signal }), [id]), known = answer.value;
  useChanges(answer, { entity });
  if (answer.problem?.status === 404) return <Unregistered id={id} onRegistered={answer.again} />;
  const edit = known && can.manageDevices && (
    <CommandButton label="Edit" title="Edit the device" verb="Save" says="The device is saved." onDone={answer.again} send={(typed, how) => node.ask(entity, "put", typedDevice(typed), how)}>
      <DeviceFields of={known} />
    </CommandButton>
  );
  return (
    <Page title={known?.name || id} about={known && <Summary id={id} device={known} />} acts={edit}>
      <Loaded from={answer}>
        {(device) => (
          <div class="stack device">
            <Tabs label="Device" name="tab" options={tabs} />
            {tab === "telemetry" && <Telemetry device={id} />}
            {tab === "twin" && <Twin id={id} device={device} onChange={answer.again} />}
            {tab === "alerts" && <DeviceAlerts id={id} />}
            {tab === "rejected" && <Rejections device={id} />}
            {tab === "credentials" && <Credentials id={id} device={device} onChange={answer.again} />}
          </div>
        )}
      </Loaded>
    </Page>
  );
}

export function DevicePage(): JSX.Element {
  const id = useIdInPath();
  return id ? <DeviceView key={id} id={id} /> : <NoSuchPage home="/devices" />;
}
