// @ts-check
import { JOB, NODES, RED_FROM_ONE, dashboard, graph, quantile, rate, stat } from "./panels.mjs";

const DAY_S = 86400;
const expiryColors = [{ value: null, color: "red" }, { value: 2 * DAY_S, color: "orange" }, { value: 14 * DAY_S, color: "green" }];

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
}, { selectsNodes: true });
