// Whether devices are connected over MQTT with their own credentials.
import type { JSX } from "preact";
import { Badge } from "../../../protocols/web/design/states";
import type { Clients } from "../../../protocols/web/shared/client";
import { node } from "../../../protocols/web/shared/node";
import { pollMs, usePolling } from "../../../protocols/web/shared/refresh";
import { type Outcome, useAnswer } from "../../../protocols/web/shared/use_answer";
import { may } from "../../../protocols/web/shared/who";
import { Ago } from "./format";

const principalPrefix = "bv_device:", clientsMax = 1000;

/** By device ID. Undefined if that is not known: the node serves no MQTT, or the user may not list its clients. */
type Connections = ReadonlyMap<string, Clients.MqttClient> | undefined;

async function readConnections(ids: readonly string[], signal: AbortSignal): Promise<Outcome<Connections>> {
  if (ids.length === 0 || !may("mqtt:inspect")) return { ok: true, value: undefined };
  const page = await node.query("ListMqttClients", { principal: ids.map((id) => principalPrefix + id), connected: true, limit: clientsMax }, { signal });
  return page.ok ? { ok: true, value: new Map(page.value.items.map((client) => [client.principal.slice(principalPrefix.length), client])) } : page;
}

export function useConnections(ids: readonly string[]): Connections {
  const answer = useAnswer((signal) => readConnections(ids, signal), ids);
  usePolling(answer, answer.problem?.code === "mqtt_not_served" ? 60_000 : pollMs);
  return answer.problem ? undefined : answer.value;
}

export function ConnectionStatus({ device }: { device: string }): JSX.Element | null {
  const connections = useConnections([device]), client = connections?.get(device);
  if (!client) return connections ? <Badge>Not connected over MQTT</Badge> : null;
  return <span><Badge tone="good">Connected</Badge> {client.since && <Ago at={client.since} />} from {client.address}</span>;
}
