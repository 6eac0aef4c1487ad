#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "runtime/log/retention.hpp"
#include "runtime/note.hpp"

namespace bv::schema {
class aggregate_contract;
}

namespace bv::runtime {

using contract_list = std::vector<const schema::aggregate_contract*>;

/// The types whose deleted entities are erased from the log. Warns about each type whose events a read model needs.
contract_list erasable_types(std::span<const std::shared_ptr<const aggregate_type>> types,
                             std::span<const std::shared_ptr<const projection>> projections, const note_handler& notes);

/// Erases deleted entities from one shard's log in one round of retention, a page at a time. Blocks on the disk.
///
///     deleting event → the leader writes a state record, the tombstone → it is `way_back` old → earlier records dropped
///
/// The record of the deleting command stays, so that a reader that has seen earlier events always learns of the deletion.
/// The pass searches the log instead of following the entity's links, because a node that was down may have old records
/// behind a link that the leader has dropped. It drops the newest records first, so that readers see no gap in the rest.
class erasure_pass {
 public:
  struct environment {
    storage::store& store;
    storage::shard_id shard;
    const contract_list& types;
    std::span<const log_follower> followers;
  };

  /// Covers the tombstones that are at least `age_min` old.
  erasure_pass(environment around, timestamp now, duration age_min);

  /// Names deleted entities that have no tombstone yet.
  result<retention_step> look_for_states();
  /// Does the next part of the work. The pass is done when `more` is false.
  result<retention_step> drop();

  [[nodiscard]] storage::shard_id shard() const { return around_.shard; }
  /// Whether drop() has found tombstones. The caller must then scrub the store and call finish().
  [[nodiscard]] bool needs_scrub() const { return found_ > 0; }
  /// Whether drop() has left due tombstones for another pass.
  [[nodiscard]] bool is_full() const { return found_ >= tombstones_max; }
  /// Stores the progress. A pass that ends without it is repeated.
  void finish() const;

 private:
  static constexpr std::size_t page_bytes = std::size_t{1} << 20;
  static constexpr std::size_t states_at_once_max = 256;
  static constexpr std::size_t tombstones_max = 100'000;
  /// The search moves backwards by this many batches per step, and reads them in parts of this size.
  static constexpr std::uint64_t window_batches = 1024;
  static constexpr std::size_t window_read_bytes = std::size_t{64} << 10;

  struct tombstone {
    storage::log_index index;
    std::uint64_t version = 0;
  };

  [[nodiscard]] const schema::aggregate_contract* erasable_type_of(const storage::record_view& record) const;
  [[nodiscard]] result<std::vector<storage::log_entry>> page_after(storage::log_index index) const;
  /// The batch of the tombstone that replaces the record; 0 if the record stays.
  [[nodiscard]] storage::log_index replacement_of(const storage::record_view& record, storage::log_index index) const;
  result<retention_step> collect_page();
  /// False if the batch is not due yet.
  result<bool> collect(const storage::log_entry& batch);
  result<retention_step> search_window();
  result<retention_step> drop_affected();

  const environment around_;
  const std::string cursor_name_;
  const timestamp now_, written_until_;
  const storage::log_index end_;    ///< of the log when the pass began
  std::set<entity_key> requested_;  ///< the tombstones that the last look asked for

  std::optional<storage::log_index> collected_through_;
  bool collecting_ = true;
  std::size_t found_ = 0;
  std::map<bytes, tombstone, std::less<>> tombstones_;  ///< by entity
  std::size_t first_records_seen_ = 0;                  ///< the search ends when it has seen that of each entity
  storage::log_index searched_from_;
  std::vector<storage::log_index> affected_;  ///< batches of the current window with records to drop, ascending
};

}  // namespace bv::runtime
