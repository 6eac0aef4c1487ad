#include "tools/server/node/doctor/advice.hpp"

#include <algorithm>

namespace bv::tools::doctor {

advice advice_for(std::string_view code) {
  constexpr std::string_view without_quorum =
      "start the missing nodes, or check the network; if a majority of the voters is lost, run `bv admin backup "
      "--as-is` on a remaining node, and restore the cluster from that";
  static constexpr advice known[] = {
      {"too_few_voters", "join nodes until there are at least 3, then run `bv admin replicas N` with N of 3 or more"},
      {"shard_without_leader", without_quorum},
      {"member_unreachable",
       "start the node, or check its network and clock; if only its disk is lost, also run `bv admin replace NODE`"},
      {"member_slow", "check whether the node's disk or a network file system is stalled"},
      {"member_behind", "check the node's disk and network, and restart no other node until it has caught up"},
      {"no_majority", without_quorum},
      {"no_leader", without_quorum},
      {"recovering", "wait, and do not restart the node"},
      {"replicas_differ", "run `bv admin replicas N`, or correct [cluster] replicas and restart the node",
       "[cluster] replicas differs from the number that the cluster uses"},
      {"copies_differ", "run `bv admin copies`, or correct [cluster] copies and restart the node",
       "[cluster] copies differs from what the cluster uses"},
      {"zone_at_risk",
       "give every node a [node] zone, use at least three zones and replicas, and run `bv admin rebalance`"},
      {"clock_offset", "enable time synchronization on every machine; `bv admin clock` shows the offsets"},
      {"clock_skewed", "correct the machine's clock; if its time is right, run `bv admin clock accept`"},
      {"no_recent_backup", "run `bv admin backup --to DIR` regularly, or set [backup] url and schedule"},
      {"backup_lagging", "read the reason in the node's log, and check the backup storage and its link",
       "the continuous backup lacks the latest writes"},
      {"backup_failing", "read the reason in the node's log, and correct the backup storage or its credentials",
       "the node could not upload a backup or check the backup storage"},
      {"backup_has_more_events",
       "if the data was lost, stop all nodes and run the `bv admin restore` command in the node's log; otherwise move "
       "that backup out of the archive",
       "the archive has a backup of another history with more events than this log"},
      {"certificate_expiring", "replace the file; `bv admin ca renew` renews a certificate of your own CA"},
      {"authority_expiring", "rotate the CA, and remove the old one from the file; see docs/operating/certificates.md"},
      {"certificate_unreadable", "restore the file before the node's next start"},
      {"disk_full", "free space or enlarge the disk; do not delete files in the data directory"},
      {"disk_nearly_full", "free space or enlarge the disk; do not delete files in the data directory"},
      {"disk_full_soon", "enlarge the disk, move other files elsewhere, or delete old events with [retention]"},
      {"data_dir_unusable", "correct the directory's owner and permissions, or mount it for writing"},
      {"identity_missing", "put the file back before the node's next start, or replace the node"},
      {"disk_failed", "check or replace the disk, then restart the node"},
      {"journal_corrupt",
       "restart a member with an empty directory and run `bv admin replace NODE`; restore a single node"},
      {"file_head_damaged",
       "restart a member with an empty directory and run `bv admin replace NODE`; restore a single node"},
      {"log_damaged", "start all members so that they repair it; restore a single node; reseed a follower region",
       "the log has corrupt batches"},
      {"feed_diverged", "restart the node, which rebuilds its read models"},
      {"replica_diverged", "run `bv admin check`, save the data with `bv admin backup --as-is`, and replace the node"},
      {"replicas_disagree", "start the missing voters, then run `bv admin check`",
       "replicas of a shard differ, and no quorum has the same history"},
      {"view_stopped", "run `bv admin read-models`, then fix the code, or retry or skip the event"},
      {"setting_ignored", "correct the config, then run `bv admin reload` or restart the node"},
      {"settings_differ", "give all nodes the same value, and restart them one at a time"},
      {"apps_differ", "give all nodes the same [node] apps", "a connected node has other applications"},
      {"old_key_in_use", "run `bv admin reencrypt` on the node"},
      {"mail_not_encrypted", "run `bv admin reencrypt` on the node"},
      {"encryption_key_not_loaded", "restart the node, then run `bv admin reencrypt`"},
      {"encryption_key_unknown",
       "put the key back before the node's next start; `bv admin reencrypt --check` lists the keys"},
      {"key_file_unusable", "restore the key file before the node's next start"},
      {"follower_not_promotable", "start or replace the follower's missing nodes; `bv region status` lists them"},
      {"follower_lagging", "check the follower's disk, and the network between the regions"},
      {"region_link_rejected", "correct or stop the other node; `bv region status` has the details"},
      {"region_fenced", "send clients to the primary region, and run `bv region rejoin`"},
      {"primary_unreachable", "check the network; if the primary is lost, run `bv region promote`",
       "the follower receives nothing from the primary region"},
      {"connector_failing", "read the reason with `bv connectors list`, and correct it", "a connector is failing"},
      {"handler_unavailable", "restart the remote handler, or run `bv admin drain NODE`"},
      {"drill", "send no production traffic to this node", "the node is a restore drill"},
  };
  const auto* const found = std::ranges::find(known, code, &advice::code);
  return found != std::end(known) ? *found : advice{code, "see this code in docs/operating/monitoring.md"};
}

}  // namespace bv::tools::doctor
