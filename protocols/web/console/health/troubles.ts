// What is wrong, the worst first. The limits are those of deploy/alerts.yml, without their patience.
import { bytes, counted, rounded } from "../measures";
import type { Metrics, Rates } from "./metrics";

const diskFreeMin = 0.1, turnedAwayMax = 0.01, behindMax = 10_000, certificateSecondsMin = 14 * 86_400, connectorLagSecondsMax = 300;
const paymentKeyWarnings = new Set(["provider_key_refused", "secret_unavailable"]);

export interface Trouble {
  tone: "bad" | "warn";
  what: string;
  next: string;
  /** Where more is to be seen. */
  href?: string;
}

const cluster = "/console/cluster", readModels = "/console/read-models", retrying = "/console/sagas?state=retrying", connectors = "/console/connectors";

/** `parked`: how many sagas are, in words; empty if none is. */
export function troublesOf(metrics: Metrics, recent: Rates | undefined, parked: string): Trouble[] {
  const all: Trouble[] = [];
  const tell = (tone: Trouble["tone"], what: string, next: string, href?: string) => all.push({ tone, what, next, ...(href && { href }) });
  const leaderless = metrics.of("bv_shards_without_leader"), mending = metrics.of("bv_shards_mending"), free = metrics.of("bv_disk_free_bytes");

  if (leaderless > 0) tell("bad", `${counted(leaderless, "shard has", "shards have")} no leader.`, "Start the nodes that are down, or look at the network.", cluster);
  for (const reason of metrics.where("bv_not_ready", Boolean)) tell("bad", `This node is not ready: ${reason.replaceAll("_", " ")}.`, "See /readyz for details.");
  for (const code of metrics.where("bv_warning", Boolean))
    if (paymentKeyWarnings.has(code)) tell("bad", "A key of the payment provider is missing or was rejected.", "The node's log has the details.");
  for (const id of metrics.where("bv_connector_failing", Boolean)) tell("bad", `The connector ${id} is failing.`, "See its problem.", `${connectors}/${id}`);
  for (const name of metrics.where("bv_projection_failed", Boolean)) tell("bad", `The read model ${name} has stopped.`, "See the error, then retry or skip the event.", readModels);
  if (metrics.where("bv_warning", Boolean).includes("handler_unavailable"))
    tell("bad", "A remote handler does not respond.", "The node's log names it. Restart it, or drain this node.");
  if (recent && recent.turnedAway > turnedAwayMax * recent.commands)
    tell("bad", `${rounded((100 * recent.turnedAway) / recent.commands)} % of commands fail with overload or a timeout.`, "The node needs more CPU or a faster disk.");

  for (const name of metrics.where("bv_member_reached", (reached) => !reached)) tell("warn", `Node ${name} can't be reached.`, "See what another loss would mean.", cluster);
  if (free < diskFreeMin * metrics.of("bv_disk_size_bytes")) tell("warn", `The disk is nearly full: ${bytes(free)} are free.`, "Free disk space before writes fail.");
  if (metrics.where("bv_warning", Boolean).includes("backup_failing")) tell("warn", "Backups are failing.", "The node's log has the details.");
  if (metrics.where("bv_warning", Boolean).includes("backup_has_more_events"))
    tell("warn", "A backup has more events than this node, which may have lost its data.", "The node's log has the restore command.");
  if (mending > 0) tell("warn", `${counted(mending, "shard is", "shards are")} being repaired.`, "The repair needs the other nodes to be running.", cluster);
  if (parked) tell("warn", `${parked} parked.`, "Remove the cause, then redrive.", "/console/dead-letters");
  for (const [id, letters] of metrics.each("bv_connector_dead_letters"))
    if (letters > 0) tell("warn", `The connector ${id} has ${counted(letters, "dead letter")}.`, "Remove the cause, then retry them.", `${connectors}/${id}`);
  for (const id of metrics.where("bv_connector_lag_seconds", (lag) => lag > connectorLagSecondsMax))
    tell("warn", `The connector ${id} is far behind.`, "See whether it is paused or its broker is slow.", `${connectors}/${id}`);
  for (const name of metrics.where("bv_service_breaker_state", Boolean)) tell("warn", `The service ${name} is failing, and its circuit breaker is open.`, "See the sagas that wait for it.", retrying);
  if (recent?.failedAttempts) tell("warn", "Saga steps failed within the last minute.", "See which sagas are retrying.", retrying);
  for (const name of metrics.where("bv_follower_lag_batches", (lag) => lag > behindMax)) tell("warn", `Node ${name} is far behind.`, "Its disk or its network is too slow.", cluster);
  const behind = metrics.where("bv_projection_lag_events", (lag) => lag > behindMax).length;
  if (behind > 0) tell("warn", `${counted(behind, "read model is", "read models are")} far behind.`, "See whether they catch up.", readModels);
  if (metrics.of("bv_access_policies_refused")) tell("warn", "The policy files are invalid; the previous policies still apply.", "The node's log names the line.");
  for (const name of metrics.where("bv_certificate_end_timestamp_seconds", (end) => end - Date.now() / 1000 < certificateSecondsMin))
    tell("warn", `The certificate "${name}" has less than 14 days left.`, "Renew it.");
  return all;
}
