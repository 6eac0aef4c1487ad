#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "protocols/edge/indexes/index_table.hpp"
#include "runtime/read_models/retractions_projection.hpp"

namespace bv::edge {

/// Retractions as of the end of this node's log: the rows of `bv_retractions`, and the events that the read model has not
/// applied yet. So a field is empty as soon as the retracting command is acknowledged.
///
/// Threads: any; may touch the disk. Errors: those of index_table and of the log.
class retraction_index {
 public:
  /// The log and the contracts must outlive it.
  retraction_index(std::shared_ptr<const runtime::projection_view> rows, runtime::event_log& log,
                   std::span<const schema::aggregate_contract* const> contracts);

  /// A field in an event or a past state.
  struct field_at {
    const schema::aggregate_contract& contract;
    const entity_key& entity;
    std::uint64_t version = 0;
    std::string_view key, order;  ///< the values of the rule's fields
  };
  [[nodiscard]] result<bool> is_retracted(const field_at& field, const schema::retraction& rule) const;

 private:
  struct recent_row {
    bytes order;
    storage::event_offset offset;
  };
  struct shard_tail {
    std::mutex mutex;
    storage::event_offset known;       ///< the table and `rows` together have everything up to here
    std::map<bytes, recent_row> rows;  ///< that the table may lack
  };

  [[nodiscard]] result<void> read_tail(storage::shard_id shard, shard_tail& tail,
                                       std::unique_lock<std::mutex>& lock) const;
  [[nodiscard]] result<std::optional<bytes>> order_at(storage::shard_id shard, const bytes& key) const;

  runtime::event_log& log_;
  const runtime::retractions_projection rules_;
  const index_table table_;
  const std::vector<runtime::event_interest> interests_;
  mutable std::vector<shard_tail> tails_;
};

}  // namespace bv::edge
