// The backlog holds the mergeable commands that a role change left outside the primary's log. The merger imports them
// after the start. Several nodes may hold the same command: its import has the same ID everywhere.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "runtime/region/merge/import_record.hpp"
#include "storage/batch.hpp"

namespace bv::storage {
class journal;
}

namespace bv::runtime {
class durable_cell;
}

namespace bv::runtime::region {

result<std::vector<import_record>> read_backlog(durable_cell& backlog);
/// Replaces the content.
result<void> write_backlog(durable_cell& backlog, std::vector<import_record> records);
/// Appends the records that it does not have yet, so a step that a crash interrupted can be repeated.
result<void> add_to_backlog(durable_cell& backlog, std::vector<import_record> records);

/// What is left of an outbox when a follower stops following, oldest first. `local` is the local cluster's journal, and
/// `cut` the time up to which the mirror is kept. Call it before the local store is removed.
result<std::vector<import_record>> read_outbox(storage::journal& local, timestamp cut);

/// Whether a record came from the other region's outbox. Such a record is not lost with a tail: that region still has it.
bool is_outbox_import(const storage::record_view& record);

/// Collects the mergeable commands of a lost tail.
class lost_tail {
 public:
  /// Call it for every record past the cut, in the order of each shard; `contract` is null for an unknown type.
  /// Returns whether the record will be merged.
  bool add(const schema::aggregate_contract* contract, const storage::record_view& record,
           std::span<const storage::event_view> events);
  /// For add_to_backlog().
  std::vector<import_record> take() { return std::move(records_); }

 private:
  std::vector<import_record> records_;
  std::set<std::string, std::less<>> lost_entities_;  ///< their creation cannot be merged
};

}  // namespace bv::runtime::region
