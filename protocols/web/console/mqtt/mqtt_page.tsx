import type { JSX } from "preact";
import { CommandButton } from "../../design/admin/command";
import { Field } from "../../design/field";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded, Table } from "../../design/states";
import type { Clients } from "../../shared/client";
import { count } from "../../shared/format";
import { node } from "../../shared/node";
import { pollMs, usePolling } from "../../shared/refresh";
import { usePages } from "../../shared/use_pages";
import { may } from "../../shared/who";
import { queryOf } from "../contracts/calls";
import { asMe, Shown } from "../contracts/shown";
import { changeAddress, useAddressPart, useRestingPart } from "../entities/address_part";
import { counted, When } from "../measures";

const pageSize = 100;

const totalsOf = (page: Clients.MqttClientsPage): string =>
  [counted(Number(page.sessions), "session"), `${count(page.connectedClients)} connected`, counted(Number(page.retained), "retained message"), counted(page.partitions, "partition")].join(", ");

const Toggle = ({ label, name }: { label: string; name: string }): JSX.Element => (
  <label class="choice">
    <input type="checkbox" checked={!!useAddressPart(name)} onChange={(event) => changeAddress({ [name]: event.currentTarget.checked ? "true" : "" })} />{label}
  </label>
);

const RemoveButton = ({ client: { clientId, partition, connected, queued }, onDone }: { client: Clients.MqttClient; onDone: () => void }): JSX.Element => (
  <CommandButton label="Remove" of={clientId} class="small" title="Remove the session?" danger says="The session is removed." onDone={onDone}
    send={(_, how) => node.ask(`bv_broker/${partition}`, "removeSession", { clientId }, how)}>
    <p>This deletes the subscriptions of <bdi class="anywhere"><code>{clientId}</code></bdi> and its backlog of {counted(Number(queued), "message")}.</p>
    <p>{connected && "The client is disconnected. "}Its credential stays valid, so it can connect again.</p>
  </CommandButton>
);

function ClientRow({ client, onRemoved }: { client: Clients.MqttClient; onRemoved: () => void }): JSX.Element {
  const unlisted = client.subscriptions - client.filters.length;
  return (
    <tr>
      <td class="roomy anywhere"><bdi>{client.clientId}</bdi><p class="muted"><bdi>{client.principal}</bdi></p></td>
      <td>
        <Badge tone={client.connected ? "good" : "neutral"}>{client.connected ? "connected" : "disconnected"}</Badge> <span class="muted"><When at={client.since} /></span>
        <p class="muted">from {client.address}{client.node && ` to ${client.node}`}</p>
      </td>
      <td class="number">{count(client.queued)}</td>
      <td class="number">{client.partition}</td>
      <td class="prose anywhere">
        {client.filters.map((filter) => <p key={filter}><bdi><code>{filter}</code></bdi></p>)}
        {unlisted > 0 && <p class="muted">and {count(unlisted)} more</p>}
      </td>
      {may("mqtt:manage") && <td class="buttons"><div class="row end"><RemoveButton client={client} onDone={onRemoved} /></div></td>}
    </tr>
  );
}

const Sessions = ({ clients, onRemoved }: { clients: Clients.MqttClient[]; onRemoved: () => void }): JSX.Element => (
  <div class="list" style={{ "--caption-3": '"Backlog "', "--caption-4": '"Partition "' }}>
    <Table label="Sessions, by client ID">
      <thead>
        <tr>
          <th>Client</th><th>Status</th><th class="number">Backlog</th><th class="number">Partition</th><th>Subscriptions</th>
          {may("mqtt:manage") && <th><span class="unseen">Actions</span></th>}
        </tr>
      </thead>
      <tbody>{clients.map((client) => <ClientRow key={client.clientId} client={client} onRemoved={onRemoved} />)}</tbody>
    </Table>
  </div>
);

const Groups = ({ groups }: { groups: Clients.MqttGroup[] }): JSX.Element => (
  <section class="list stack" style={{ "--caption-2": '"Members "', "--caption-3": '"Connected "', "--caption-4": '"Backlog "' }}>
    <h2>Shared subscriptions</h2>
    <Table label="Shared subscriptions, by filter">
      <thead><tr><th>Filter</th><th class="number">Members</th><th class="number">Connected</th><th class="number">Backlog</th></tr></thead>
      <tbody>
        {groups.map((group) => (
          <tr key={group.filter}>
            <td class="prose anywhere"><bdi><code>{group.filter}</code></bdi></td>
            <td class="number">{count(group.members)}</td>
            <td class="number">{count(group.connectedMembers)}</td>
            <td class="number">{count(group.queued)}</td>
          </tr>
        ))}
      </tbody>
    </Table>
  </section>
);

export function MqttPage(): JSX.Element {
  const [typedPrefix, setTypedPrefix] = useRestingPart("prefix");
  const prefix = useAddressPart("prefix"), connected = useAddressPart("connected") && "true", queued = useAddressPart("queued") && "true";
  const wanted = { prefix, connected: !!connected, queued: !!queued, limit: pageSize };
  const clients = usePages((cursor, signal) => node.query("ListMqttClients", { ...wanted, cursor }, { signal }), (page) => page.items, [wanted]);
  // A refresh reloads every page that is shown, so a longer list is refreshed less often.
  usePolling(clients, pollMs * Math.max(1, Math.ceil((clients.value?.items.length ?? 0) / pageSize)));
  if (clients.problem?.code === "mqtt_not_served")
    return <Page title="MQTT"><Empty><p>This node does not serve MQTT. Open the console of a node that has <code>[mqtt] enabled = true</code>.</p></Empty></Page>;
  const none = clients.more ? "No session matches so far." : prefix || connected || queued ? "No session matches." : "There are no sessions.";
  const flags = [...(prefix ? ["--prefix", prefix] : []), ...(connected ? ["--connected"] : []), ...(queued ? ["--queued"] : [])];
  return (
    <Page title="MQTT" about={clients.value ? totalsOf(clients.value.first) : "The sessions of MQTT clients, with their backlogs."}>
      <div class="filters">
        <Field label="Client ID begins with">
          <input maxLength={256} autocapitalize="off" value={typedPrefix} onInput={(input) => setTypedPrefix(input.currentTarget.value)} />
        </Field>
        <Toggle label="Connected" name="connected" />
        <Toggle label="With a backlog" name="queued" />
      </div>
      <Loaded from={clients}>
        {({ items, first }) => (
          <div class="stack">
            {items.length > 0 ? <Sessions clients={items} onRemoved={clients.again} /> : <Empty>{none}</Empty>}
            {clients.more && <p><button type="button" onClick={clients.more}>Show more</button></p>}
            {first.groups.length > 0 && <Groups groups={first.groups} />}
          </div>
        )}
      </Loaded>
      <Shown request={{ path: `/api/bv/mqtt/clients${queryOf({ prefix, connected, queued })}` }} line={asMe("mqtt", "clients", ...flags)} />
    </Page>
  );
}
