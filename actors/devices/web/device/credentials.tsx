import type { JSX } from "preact";
import { useLocation } from "wouter-preact";
import { lock } from "../../../../protocols/web/design/admin/icons";
import { CommandButton } from "../../../../protocols/web/design/admin/command";
import { Card, List } from "../../../../protocols/web/design/admin/lists";
import type { Device } from "../../../../protocols/web/shared/client";
import { moment } from "../../../../protocols/web/shared/format";
import { node } from "../../../../protocols/web/shared/node";
import { can } from "../permissions";
import { SecretButton } from "../secret_button";

interface Props {
  id: string;
  device: Device.State;
  onChange: () => void;
}

function Access({ id, device, onChange }: Props): JSX.Element {
  const entity = `bv_device/${id}` as const, [, navigate] = useLocation();
  const toggle = device.disabled
    ? { command: "enable", label: "Enable", says: "The device is enabled.", effect: "Its tokens and certificates are accepted again." } as const
    : { command: "disable", label: "Disable", says: "The device is disabled.", effect: "Its connections are closed, and its tokens and certificates are rejected until it is enabled again." } as const;
  return (
    <Card title="Access">
      <p class="muted">Disabling a device can be undone. Removing it deletes its tokens and its twin.</p>
      <div class="row">
        <CommandButton label={toggle.label} title={`${toggle.label} this device?`} says={toggle.says} onDone={onChange} send={(_, how) => node.ask(entity, toggle.command, {}, how)}>
          <p>{toggle.effect}</p>
        </CommandButton>
        <CommandButton label="Remove" class="danger" title="Remove this device?" danger says="The device is removed." onDone={() => navigate("/devices")} send={(_, how) => node.ask(entity, "remove", {}, how)}>
          <p>Its tokens and twin are deleted, and it cannot register itself again.</p>
        </CommandButton>
      </div>
    </Card>
  );
}

export const Credentials = ({ id, device, onChange }: Props): JSX.Element => (
  <>
    <div class="row apart">
      <h2>Tokens</h2>
      {can.manageDevices && (
        <SecretButton label="New token" of={id} noun="Token" path={`/api/bv/devices/${encodeURIComponent(id)}/tokens`} onDone={onChange}>
          <p>The device sends the token as its MQTT password, or as a bearer token over HTTP.</p>
        </SecretButton>
      )}
    </div>
    <List label="Tokens" heads={["Token ID", "Created", "_Actions"]} of={{ items: device.tokens }} icon={lock} none="This device has no token.">
      {(token) => (
        <tr key={token.id}>
          <td><code>{token.id}</code></td>
          <td>{token.createdAt && moment(token.createdAt)}</td>
          <td class="buttons">
            {can.manageDevices && (
              <div class="row end">
                <CommandButton label="Revoke" of={token.id} class="small" title="Revoke this token?" danger says="The token is revoked." onDone={onChange}
                  send={(_, how) => node.ask(`bv_device/${id}`, "revokeToken", { token: token.id }, how)}>
                  <p>The device’s connections are closed, and the token stops working.</p>
                </CommandButton>
              </div>
            )}
          </td>
        </tr>
      )}
    </List>
    {can.manageDevices && <Access id={id} device={device} onChange={onChange} />}
  </>
);
