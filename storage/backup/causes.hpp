// Finds effects without their causes in a log that was not cut at a closed time. There are two kinds of evidence:
//
// - An event records the delivery of an offset beyond the end of the source shard.
// - A saga or reaction wrote a record after a missing record of the same request. The files of a backup are taken a
//   moment after its end is chosen, so they usually hold the first missing batches.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/backup/restore.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {

struct orphaned_effect {
  shard_id shard;
  log_index index;
  std::string description;
};

/// For each shard, the first batch within `ends` whose cause lies beyond them. Reads all of the log.
result<std::vector<orphaned_effect>> find_orphans(log_db& log, const std::vector<restored_shard>& ends,
                                                  const restore_options& options);

/// The latest cut within `ends` that is one point in time and has no orphaned effect.
result<std::vector<restored_shard>> latest_consistent_cut(log_db& log, std::vector<restored_shard> ends,
                                                          const restore_options& options);

}  // namespace bv::storage
