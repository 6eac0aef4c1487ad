#pragma once

#include <functional>

#include "storage/backup/digest_stream.hpp"
#include "storage/backup/manifest.hpp"
#include "storage/backup/pace.hpp"
#include "storage/batch.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {

/// Follows the entries of a shard's log from its start, and describes them as a manifest does.
class shard_walk {
 public:
  shard_walk(shard_id shard, const log_bounds& bounds);

  /// The result refers to the entry. Error `journal_corrupt` if it does not continue the previous one.
  result<batch_reader> add(const log_entry& entry);
  [[nodiscard]] shard_extent extent() const;

 private:
  const shard_id shard_;
  shard_extent seen_;
  digest_stream digest_;
};

/// Reads every batch of a shard from the first to `through` (or the last, if that is
/// before), checks every checksum and that indexes and offsets join, shows each to `see`,
/// and says what it found. Errors: `journal_corrupt` with shard and batch; `cancelled`.
result<shard_extent> walk_shard(log_db& log, shard_id shard, log_index through, pace& at,
                                const std::function<void(const batch_reader&)>& see);

}  // namespace bv::storage
