import type { JSX } from "preact";
import { Link, useLocation } from "wouter-preact";
import { Field } from "../../../../protocols/web/design/field";
import { Page } from "../../../../protocols/web/design/page";
import { Badge, Empty, Loaded } from "../../../../protocols/web/design/states";
import { useQuery } from "../../../../protocols/web/shared/address";
import { CommandButton, mistake } from "../../../../protocols/web/design/admin/command";
import { Input } from "../../../../protocols/web/design/admin/fields";
import { List, Search, some, Tabs, useChoice } from "../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../protocols/web/design/admin/typed";
import type { AskOptions, Fleet } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { deviceAddress, idHint, idPattern } from "../addresses";
import { useConnections } from "../connections";
import { Ago } from "../format";
import { chip } from "../icons";
import { can } from "../permissions";
import { pollMs, usePolling } from "../../../../protocols/web/shared/refresh";
import { DeviceFields, typedDevice } from "./device_fields";
import { groupName, groupOptions, useGroups } from "./groups";

const filters = { all: "All", alerting: "With open alerts" };

/** `put` would replace an existing device's name and group. A retry has a key, and may find its own first attempt. */
async function register(typed: Typed, how: AskOptions): Promise<Outcome<{ id: string }>> {
  const entity = `bv_device/${typed.text("id")}` as const;
  if (!how.key && (await node.state(entity)).ok) return mistake("a device with this ID is already registered");
  return node.ask(entity, "put", typedDevice(typed), how);
}

function RegisterButton({ group }: { group: string }): JSX.Element {
  const [, navigate] = useLocation();
  return (
    <CommandButton label="Register device" class="primary" title="Register a device" verb="Register" says="The device is registered."
      send={register} onDone={({ id }) => navigate(`${deviceAddress(id)}?tab=credentials`)}>
      <Input label="Device ID" name="id" pattern={idPattern} hint={idHint} maxLength={100} autocapitalize="off" required autofocus />
      <DeviceFields of={{ group }} />
    </CommandButton>
  );
}

type Row = Fleet.BvDeviceRow & { lastSeenAt: string | undefined };

/** A page of devices, each with the time of its newest point. */
async function readFleet(wanted: Fleet.ListBvDevices, signal: AbortSignal): Promise<Outcome<Omit<Fleet.BvDevicesPage, "items"> & { items: Row[] }>> {
  const page = await node.query("ListBvDevices", wanted, { signal });
  if (!page.ok) return page;
  const seen = await node.query("ListLastSeen", { devices: page.value.items.map(({ id }) => id) }, { signal });
  if (!seen.ok) return seen;
  const times = new Map(seen.value.items.map(({ device, at }) => [device, at]));
  return { ok: true, value: { ...page.value, items: page.value.items.map((row) => ({ ...row, lastSeenAt: times.get(row.id) })) } };
}

const DeviceRow = ({ device, group, connected }: { device: Row; group: string; connected: boolean }): JSX.Element => (
  <tr>
    <td class="roomy"><Link href={deviceAddress(device.id)}>{device.name || device.id}</Link>{device.name && <p class="muted">{device.id}</p>}</td>
    <td>{group}</td>
    <td>{device.tags.length > 0 && <div class="row badges">{device.tags.map((tag) => <Badge key={tag}>{tag}</Badge>)}</div>}</td>
    <td class="muted">{device.lastSeenAt ? <Ago at={device.lastSeenAt} /> : "No telemetry"} {connected && <Badge tone="good">Connected</Badge>}</td>
    <td>
      {device.disabled ? <Badge tone="warn">Disabled</Badge>
        : device.openAlerts > 0 ? <Badge tone="bad">{some(device.openAlerts, "open alert")}</Badge> : <span class="muted">No alerts</span>}
    </td>
  </tr>
);

const NoDevices = (): JSX.Element => (
  <div class="card">
    <Empty icon={chip}>
      <p>No devices are registered. {can.manageDevices ? "Register one" : "An admin can register one"}, or start a simulated fleet:</p>
      <pre>bv devices simulate --history 1d --url {location.origin}</pre>
    </Empty>
  </div>
);

export function FleetPage(): JSX.Element {
  const query = useQuery(), groups = useGroups(), group = query.get("group");
  const wanted = { q: query.get("text") || undefined, group: group || undefined, alerting: useChoice("show", filters) === "alerting", cursor: query.get("cursor") || undefined };
  const fleet = useAnswer((signal) => readFleet(wanted, signal), [wanted], true), totals = fleet.value;
  const connections = useConnections(fleet.value?.items.map(({ id }) => id) ?? []);
  usePolling(fleet, pollMs);
  usePolling(groups, 5 * pollMs);
  return (
    <Page title="Fleet" acts={<><Link class="button" href="/devices/senders">All senders</Link>{can.manageDevices && <RegisterButton group={group} />}</>}
      about={totals && `${some(Number(totals.devices), "device")}, ${some(Number(totals.openAlerts), "open alert")}`}>
      <div class="filters">
        <Search label="Search devices" placeholder="ID, name or tag" />
        <Field label="Group">
          <select value={group} onChange={(event) => query.go({ group: event.currentTarget.value })}>
            <option value="">All groups</option>
            {groupOptions(groups.value, group).map(([id, name]) => <option key={id} value={id}>{name}</option>)}
          </select>
        </Field>
      </div>
      <div class="stack">
        <Tabs label="Filter" name="show" options={filters} />
        <Loaded from={fleet}>
          {(page) => Number(page.devices) === 0 ? <NoDevices /> : (
            <List label="Devices" heads={["Device", "Group", "Tags", "Last seen", "Status"]} of={page} icon={chip} none="No device matches the filters.">
              {(device) => <DeviceRow key={device.id} device={device} group={groupName(groups.value, device.group)} connected={!!connections?.has(device.id)} />}
            </List>
          )}
        </Loaded>
      </div>
    </Page>
  );
}
