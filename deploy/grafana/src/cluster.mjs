// @ts-check
import { JOB, NODES, RED_FROM_ONE, dashboard, graph, quantile, rate, stat } from "./panels.mjs";

const DAY_S = 86400;
const expiryColors = [{ value: null, color: "red" }, { value: 2 * DAY_S, color: "orange" }, { value: 14 * DAY_S, color: "green" }];
// The backup metrics are 0 while the bucket has no backup, or none is configured.
const backupAge = `time() - max(bv_backup_last_success_timestamp_seconds{${JOB}} > 0)`;

export default dashboard("Cluster", {
  "Overview": [
    stat("Ready nodes", "none", `sum(bv_ready{${NODES}})`),
    stat("Nodes that are down", "none", `sum(1 - up{${NODES}})`, { colors: RED_FROM_ONE }),
    stat("Shards without a leader", "none", `max(bv_shards_without_leader{${NODES}})`, { colors: RED_FROM_ONE }),
    stat("Next certificate expiry", "s", `min(bv_certificate_end_timestamp_seconds{${NODES}}) - time()`, { colors: expiryColors }),
  ],
  "Replication": [
    graph("Shards led", "none", { "{{instance}}": `bv_shards_led{${NODES}}` }),
    // Each leader reports its own part of a member's lag.
    graph("Replication lag in batches", "short", { "{{member}}": `sum by (member) (bv_follower_lag_batches{${JOB}})` }),
    graph("Nodes that reach each member", "none", { "{{member}}": `sum by (member) (bv_member_reached{${NODES}})` }),
    graph("Nodes by version", "none", {
      "{{version}}, feature level {{feature_level}}": `count by (version, feature_level) (bv_build_info{${NODES}})`,
    }),
    graph("Leader changes in the preceding 5 minutes", "none", { "{{instance}}": `round(increase(bv_leader_changes_total{${NODES}}[5m]))` }),
    graph("Clock offset", "s", { "{{instance}}": `bv_clock_offset_seconds{${NODES}}` }),
  ],
  "Storage": [
    graph("Commit latency, p99", "s", { "{{instance}}": quantile(0.99, "bv_commit_seconds", "instance") }),
    graph("Records per commit", "short", {
      "{{instance}}": `${rate("bv_commit_records_sum", NODES, "instance")} / ${rate("bv_commit_records_count", NODES, "instance")}`,
    }),
    graph("Journal writes", "Bps", { "{{instance}}": rate("bv_journal_bytes_total", NODES, "instance") }),
    graph("Shards under repair", "none", { "{{instance}}": `bv_shards_mending{${NODES}}` }),
    graph("Free disk space", "percentunit", { "{{instance}}": `bv_disk_free_bytes{${NODES}} / bv_disk_size_bytes{${NODES}}` }),
    graph("Data directory, largest node", "bytes", { "{{part}}": `max by (part) (bv_data_folder_bytes{${NODES}})` }),
  ],
  "Backups in S3": [
    stat("Age of the newest backup", "s", backupAge).noValue("No backup"),
    stat("Size of the newest backup", "bytes", `max(bv_backup_last_size_bytes{${JOB}} > 0)`).noValue("No backup"),
    stat("Nodes with a backup failure", "none", `sum(bv_backup_failing{${JOB}})`, { colors: RED_FROM_ONE }),
    stat("Backup overdue", "bool_yes_no", `min(bv_backup_overdue{${JOB}})`, { colors: RED_FROM_ONE }),
    graph("Time since the last backup", "s", { "age": backupAge }),
    graph("Backup uploads in the preceding hour", "none", {
      "{{outcome}}": `round(sum by (outcome) (increase(bv_backup_attempts_total{${JOB}}[1h])))`,
    }),
  ],
}, { selectsNodes: true });
