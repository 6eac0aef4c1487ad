#pragma once

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "storage/backup/cursors.hpp"
#include "storage/batch.hpp"

namespace bv::storage {

/// What retention has dropped is known by states that were written later: a log must not end before them.
class dropped_records {
 public:
  void see(shard_id shard, batch_reader batch) {
    const auto first = std::exchange(last_seen_[shard], batch.index()).next();
    if (!batch.knows_retention()) return;
    record_view record;
    std::vector<event_view> events;
    auto& known = states_[shard];
    while (const auto more = batch.next(record, events)) {
      if (!*more) break;
      // A log cannot end within a range record.
      const auto state = std::max(record.previous, batch.index());
      if (!record.dropped || (!known.empty() && state <= known.back().state)) continue;
      known.push_back({std::max(batch.first_index(), first), state});
    }
  }

  [[nodiscard]] result<void> check(const std::vector<restored_shard>& kept) const {
    for (const auto& [shard, known] : states_) {
      const auto last = kept.at(shard.value).last;
      const auto behind = std::ranges::upper_bound(known, last, {}, &dropped::at);
      if (behind == known.begin() || std::prev(behind)->state <= last) continue;
      return failure(error_kind::invalid, "events_dropped",
                     "when the backup was made, retention had dropped events that a node of that moment needs: restore "
                     "to a later moment, or from an earlier backup",
                     "shard " + std::to_string(shard.value));
    }
    return {};
  }

 private:
  struct dropped {
    log_index at, state;
  };
  std::map<shard_id, std::vector<dropped>> states_;  ///< both ascending
  std::map<shard_id, log_index> last_seen_;
};

}  // namespace bv::storage
