#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/schema/cluster/region.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/log/log_cut.hpp"
#include "runtime/region/control/lost_revocations.hpp"
#include "runtime/region/control/status.hpp"
#include "runtime/region/merge/backlog.hpp"
#include "storage/journal.hpp"

namespace bv::runtime::region {

/// Reads the commands that a former primary has past a promotion's cut, as JSON lines in the order of each shard. Records
/// without events, those of the cluster's membership, and imports from the other region's outbox are no loss, and are
/// left out. Blocks on the disk.
class lost_export {
 public:
  /// `journal` must outlive it. Events of a type that is not among `aggregates` are written as base64.
  lost_export(storage::journal& journal, log_cut kept, std::vector<std::shared_ptr<const aggregate_type>> aggregates);

  /// The next lines; empty at the end. Errors: those of the journal.
  result<bytes> next();

  /// The counts of what has been read.
  [[nodiscard]] const rejoin_report& counts() const { return counts_; }
  /// The revocations to repeat and the mergeable commands that have been read, for add_to_backlog().
  std::vector<import_record> take_backlog();
  /// Sentences for the operator about the erasures and revocations that have been read.
  [[nodiscard]] std::vector<std::string> revocation_notices() const;

 private:
  static constexpr std::size_t page_size_bytes_max = std::size_t{1} << 20;
  static constexpr std::size_t reported_revocations_max = 100;

  result<void> add_batch(bytes_view data, bytes& lines);
  [[nodiscard]] const aggregate_type* find_aggregate(std::string_view type) const;

  storage::journal& journal_;
  log_cut read_;  ///< grows from the kept cut to the end of the log
  const std::vector<std::shared_ptr<const aggregate_type>> aggregates_;
  storage::shard_id shard_;
  lost_tail mergeable_;
  lost_revocations revocations_;
  rejoin_report counts_;
  std::size_t unhosted_count_ = 0, repeated_count_ = 0, to_repeat_count_ = 0;
  std::vector<std::string> to_repeat_;
};

/// For the operator, if the node lacks `count` shards.
std::string missing_shards_notice(std::size_t count);

/// What an export would find: sets `lost_commands`, and the revocation_notices() as `steps`.
result<operation_plan> preview_export(storage::journal& journal, log_cut kept,
                                      std::vector<std::shared_ptr<const aggregate_type>> aggregates);

/// A promotion's cut without the batches of this log that are later than its time. There are such batches only if the log
/// has another history, because it was emptied or restored after the follower had read it.
result<log_cut> shared_history(storage::journal& journal, log_cut kept);

}  // namespace bv::runtime::region
