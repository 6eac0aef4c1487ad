#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/log/log_cut.hpp"
#include "storage/journal.hpp"
#include "storage/stored_cursor.hpp"

namespace bv::sim {

/// The content of a backup, in memory, so that it works in both storage tiers. The files of a real backup
/// (storage/backup) are not simulated; the cut, the cursors and the new term follow the production code.
struct backup_image {
  using cursor_key = std::pair<std::string, storage::shard_id>;

  std::vector<std::vector<storage::log_entry>> logs;  ///< by shard, from the first batch
  std::vector<storage::stored_cursor> cursors;        ///< as a restore writes them
  storage::term_number highest_term;

  /// The disk that supplies a shard.
  struct source {
    storage::journal* journal = nullptr;
    const std::set<cursor_key>* keys = nullptr;
    storage::log_index committed;  ///< later batches of the journal may yet be replaced
  };
  using sources = std::vector<source>;  ///< by shard

  static result<std::vector<storage::stored_cursor>> read_cursors(const sources& disks);
  /// `confirmed`: the cursors from before the cut was requested.
  static result<backup_image> take(const sources& disks, const runtime::log_cut& cut,
                                   const std::vector<storage::stored_cursor>& confirmed);
  /// Fills an empty journal and closes it.
  result<void> restore_into(storage::journal& journal, timestamp now) const;

  [[nodiscard]] storage::log_index last(storage::shard_id shard) const {
    return storage::log_index{logs.at(shard.value).size()};
  }
};

}  // namespace bv::sim
