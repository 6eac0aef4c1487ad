import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Field } from "../../../../protocols/web/design/field";
import { Page } from "../../../../protocols/web/design/page";
import { Badge, Loaded } from "../../../../protocols/web/design/states";
import { useQuery } from "../../../../protocols/web/shared/address";
import { CommandButton, mistake } from "../../../../protocols/web/design/admin/command";
import { Input } from "../../../../protocols/web/design/admin/fields";
import { List } from "../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../protocols/web/design/admin/typed";
import type { AskOptions, Fleet } from "../../../../protocols/web/shared/client";
import { count } from "../../../../protocols/web/shared/format";
import { node } from "../../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { groupAddress, idHint, idPattern } from "../addresses";
import { layers } from "../icons";
import { can } from "../permissions";
import { useChanges } from "../../../../protocols/web/shared/refresh";
import { SecretButton } from "../secret_button";

const membershipEvents = ["registered", "moved", "removed"].map((name) => `devices.bv_device.${name}.v1`);

async function create(typed: Typed, how: AskOptions): Promise<Outcome<unknown>> {
  const entity = `bv_device_group/${typed.text("id")}` as const;
  if (!how.key && (await node.state(entity)).ok) return mistake("a group with this ID already exists");
  return node.ask(entity, "put", { name: typed.text("name") }, how);
}

function AuthorityField({ id }: { id: string }): JSX.Element {
  const group = useAnswer((signal) => node.state(`bv_device_group/${id}`, { signal }), [id]);
  return (
    <Loaded from={group}>
      {({ authority }) => (
        <Field label="CA certificates" hint="In PEM, without private keys. A device with a certificate from one of these CAs registers itself. Leave it empty to accept none.">
          <textarea class="secret" name="certificates" rows={8} defaultValue={authority} maxLength={16384} spellcheck={false} />
        </Field>
      )}
    </Loaded>
  );
}

function GroupActions({ group, onDone }: { group: Fleet.BvDeviceGroupRow; onDone: () => void }): JSX.Element {
  const entity = `bv_device_group/${group.id}` as const, name = group.name || group.id, common = { of: name, class: "small", onDone };
  const setAuthority = (typed: Typed, how: AskOptions): Promise<Outcome<unknown>> =>
    typed.checked("certificates") ? node.ask(entity, "setAuthority", { certificates: typed.text("certificates") }, how) : mistake("the current certificates have not loaded yet");
  return (
    <div class="row end group-actions">
      <CommandButton {...common} label="Rename" title={`Rename ${name}`} says="The group is renamed." send={(typed, how) => node.ask(entity, "put", { name: typed.text("name") }, how)}>
        <Input label="Name" name="name" value={group.name} maxLength={100} autofocus />
      </CommandButton>
      <SecretButton label="New key" of={name} noun="Provisioning key" path={`/api/bv/device-groups/${encodeURIComponent(group.id)}/key`} onDone={onDone}>
        <p>A new device sends this key to <code>POST /api/bv/provision</code>. It is registered in this group and gets its own token.</p>
        {group.hasKey && <p>A new key replaces the current one.</p>}
      </SecretButton>
      {group.hasKey && (
        <CommandButton {...common} label="Revoke key" title={`Revoke the provisioning key of ${name}?`} danger says="The key is revoked." send={(_, how) => node.ask(entity, "revokeKey", {}, how)}>
          <p>Devices can no longer register with it. Tokens that were issued with it stay valid.</p>
        </CommandButton>
      )}
      <CommandButton {...common} label="CA" title={`Certificate authorities of ${name}`} verb="Save" says="The certificates are saved." send={setAuthority}><AuthorityField id={group.id} /></CommandButton>
      {Number(group.devices) === 0 && (
        <CommandButton {...common} label="Remove" title={`Remove ${name}?`} danger says="The group is removed." send={(_, how) => node.ask(entity, "remove", {}, how)} />
      )}
    </div>
  );
}

export function GroupsPage(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined;
  const groups = useAnswer((signal) => node.query("ListBvDeviceGroups", { cursor }, { signal }), [cursor]);
  useChanges(groups, { types: [...membershipEvents, ...(can.manageDevices ? ["bv_device_group"] : [])] });
  const add = can.manageDevices && (
    <CommandButton label="New group" class="primary" title="New group" verb="Create" says="The group is created." send={create} onDone={groups.again}>
      <Input label="Group ID" name="id" pattern={idPattern} hint={idHint} maxLength={100} autocapitalize="off" required autofocus />
      <Input label="Name" name="name" maxLength={100} />
    </CommandButton>
  );
  return (
    <Page title="Groups" about="The devices of a group share alert rules and a way to register themselves." acts={add}>
      <Loaded from={groups}>
        {(page) => (
          <List label="Groups" heads={["Group", "#Devices", "Provisioning", "_Actions"]} of={page} icon={layers} none="There are no groups.">
            {(group) => (
              <tr key={group.id}>
                <td class="roomy"><Link href={groupAddress(group.id)}>{group.name || group.id}</Link>{group.name && <p class="muted">{group.id}</p>}</td>
                <td class="number">{count(Number(group.devices))}</td>
                <td>
                  <div class="row badges">
                    {group.hasKey && <Badge tone="info">Key</Badge>}
                    {group.hasAuthority && <Badge tone="info">Certificate</Badge>}
                    {!group.hasKey && !group.hasAuthority && <span class="muted">Manual</span>}
                  </div>
                </td>
                <td class="buttons">{can.manageDevices && <GroupActions group={group} onDone={groups.again} />}</td>
              </tr>
            )}
          </List>
        )}
      </Loaded>
    </Page>
  );
}
