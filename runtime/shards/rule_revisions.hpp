#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "storage/store.hpp"

namespace bv::runtime {

/// Which revision of each type's rules produced the timers in one shard's log.
///
/// The list is stored in the log itself, as the reply of an event-less record of key(). So it is replicated, backed up
/// and rebuilt together with the timers that it describes, and programs that do not know it skip it. A shard whose
/// types all have revision 0 never writes it.
class rule_revisions {
 public:
  using by_type = std::map<std::string, std::uint64_t>;

  /// The same in every shard. No aggregate can have its type name.
  static entity_key key() { return entity_key::trusted("~node", "~rules", "revisions"); }

  /// Reads the stored list and compares it with the revisions that run now. If the list cannot be read, every type
  /// counts as outdated. Returns the batch that holds it, or 0. May touch the disk.
  storage::log_index load(storage::store& store, storage::shard_id shard, const by_type& running);

  /// The types whose entities may have timers from another revision.
  [[nodiscard]] const std::set<std::string, std::less<>>& outdated() const { return outdated_; }
  /// The timers of all outdated types have been recomputed.
  void complete();

  /// True if the list must be written before the next record that holds a timer.
  [[nodiscard]] bool unsaved() const { return unsaved_; }
  /// Encodes the list, which counts as saved from then on.
  bytes save();

 private:
  struct entry {
    std::uint64_t revision = 0;
    bool complete = true;
  };

  result<void> read(storage::store& store, storage::shard_id shard, storage::log_index& found_at);

  std::map<std::string, entry> entries_;  ///< also of types that this node does not host
  std::set<std::string, std::less<>> outdated_;
  bool unsaved_ = false;
};

}  // namespace bv::runtime
