#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "runtime/replication/types.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

struct log_check_options {
  std::vector<std::uint16_t> shards = {};  ///< empty: all
  std::uint64_t bytes_per_s_max = 0;       ///< of each replica; 0: no limit
  std::stop_token stop = {};
  std::function<void(std::uint64_t done_batches, std::uint64_t total_batches)> on_progress = {};
};

struct log_finding {
  enum class kind {
    differs,      ///< from the checking node, first at `index`
    damaged,      ///< the node cannot read batch `index`
    behind,       ///< the node has not committed batch `index`
    unreachable,  ///< the node did not respond; reported once for all shards
    quarantined,
  };
  kind what;
  std::string node;
  storage::shard_id shard;
  storage::log_index index = {};
  storage::event_offset offset = {};  ///< the first of that batch on the checking node; 0 if unknown
};

/// A shard that the checking node does not hold.
struct skipped_shard {
  storage::shard_id shard;
  std::vector<std::string> holders;
};

struct log_check_report {
  std::vector<std::string> peers;
  std::uint64_t shards = 0, batches = 0, size_bytes = 0;
  std::vector<log_finding> findings;
  std::vector<skipped_shard> skipped;
};

struct checked_peer {
  std::string name;
  /// The peer's committed batches from `from` on, at most to `through`. Nothing if it does not respond.
  std::function<std::optional<replication::mend_answer>(storage::shard_id, storage::log_index from,
                                                        storage::log_index through)>
      fetch;
  std::function<bool(storage::shard_id)> holds = [](storage::shard_id) { return true; };
};

/// A node's log and its replicas.
struct checked_log {
  storage::journal& log;
  std::string node;
  std::vector<storage::log_index> committed;  ///< by shard
  std::vector<checked_peer> peers;
  std::function<bool(storage::shard_id)> holds = [](storage::shard_id) { return true; };
};

/// Verifies the checksum of every committed batch of the shards that the node holds, and compares it with that of each
/// peer that holds it too. Reports the first problem of each replica. Blocks.
/// Errors: `unknown_shard`, `cancelled`, and the journal's other than corruption.
result<log_check_report> check_replicas(const checked_log& target, const log_check_options& options);

}  // namespace bv::runtime
