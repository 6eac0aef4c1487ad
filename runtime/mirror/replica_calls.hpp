// What backups and follower regions read from the replicas of a shard that this node does not hold (ADR 0067).
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "runtime/mirror/log_source.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "storage/parts/shard_reader.hpp"

namespace bv::runtime::replica_calls {

/// Registers the services that the functions below call. The references must stay valid until the node stops.
void serve(shard_calls& calls, node_id self, storage::journal& journal, const event_log& events, log_source& log);

// Each calls `done` once, on any thread. Errors: those of shard_calls::call() and of the replica's journal.

/// As log_source::read(), with at least one batch.
void read(shard_calls& calls, storage::shard_id shard, storage::log_index from, storage::log_index through,
          std::size_t size_bytes_max, std::function<void(result<std::vector<shared_bytes>>)> done);

/// Moves the ends of `shards` in `cut` back past the batches that are stamped after the cut's time.
void trim(shard_calls& calls, log_cut cut, const std::vector<storage::shard_id>& shards,
          std::function<void(result<log_cut>)> done);

/// The current values of the named cursors in each of `shards`, by shard and in the order of `names`.
void read_cursors(shard_calls& calls, const std::vector<std::string>& names,
                  const std::vector<storage::shard_id>& shards,
                  std::function<void(result<std::vector<storage::stored_cursor>>)> done);

/// Reads `journal` for the shards that this node holds, and a replica for the others. For threads that may wait.
std::unique_ptr<storage::shard_reader> make_reader(shard_calls& calls, storage::journal& journal,
                                                   const log_source& log);

}  // namespace bv::runtime::replica_calls
