#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "runtime/log/retention.hpp"

namespace bv::runtime {

/// Finds the oldest records of a rule that exceed its size limit in one shard. It is rebuilt after a restart.
struct retention_meter {
  struct stretch {
    storage::log_index last;
    std::uint64_t size_bytes = 0;
  };

  /// Counts the next batch.
  void add(storage::log_index index, std::uint64_t added_bytes, std::uint64_t size_bytes_max);

  storage::log_index measured;    ///< batches up to here are counted
  storage::log_index overdue;     ///< records up to here exceed the limit
  std::deque<stretch> stretches;  ///< after `overdue`
  std::uint64_t size_bytes = 0;   ///< of all stretches
};

/// If the shard has no entity of the rule's type, moves the rule's cursors to the end of the log and returns true.
result<bool> skip_unused_type(storage::store& store, storage::shard_id shard, const retention_rule& rule);

/// What retention does to one shard's log because of one rule in one round, a page at a time. Blocks on the disk.
///
///     records expire → entities without a later state get one → it is `way_back` old, and all followers have passed → dropped
///
/// The leader's shard writes the states. Each node drops records from its own log, and relies only on that log: a record
/// is dropped if the same log holds a later state of its entity.
class retention_pass {
 public:
  struct environment {
    storage::store& store;
    storage::shard_id shard;
    const retention_rule& rule;
    retention_meter& meter;
    std::span<const log_follower> followers;  ///< of all types
    duration remember_for = std::chrono::hours{24};
  };
  using found = retention_step;

  /// The pass covers what has expired at `now`, so it ends although the log keeps growing.
  retention_pass(environment around, timestamp now, const retention_options& options);

  /// From now on, waits only for the rule's own `way_back`.
  void hurry() { way_back_ = std::min(way_back_, around_.rule.way_back.value_or(way_back_)); }

  /// Adds the next page to the meter.
  result<found> measure();
  /// Names entities that have expired records, and no later state.
  result<found> look_for_states();
  /// The batch of the newest state of an entity that the last look has named; 0 if it has none.
  [[nodiscard]] storage::log_index newest_state(const entity_key& entity) const { return states_.at(entity.text()); }
  /// Drops records from the next page.
  result<found> drop();

 private:
  static constexpr std::size_t page_bytes = std::size_t{1} << 20;
  static constexpr std::size_t states_at_once_max = 256;
  /// A state stays the newest for `way_back` and this many rounds, in which each node drops the records before it.
  static constexpr int rounds_to_drop = 3;

  using record_visitor = std::function<result<bool>(const storage::record_view&, std::span<const storage::event_view>)>;
  enum class standing : std::uint8_t { replaced, is_current_state, needs_state };
  /// By entity, the batch of the state that replaces its records.
  using replacements = std::map<bytes, storage::log_index, std::less<>>;
  /// What a state record says besides the state. See shard::write_state().
  struct state_link {
    storage::log_index earlier;                   ///< the entity's state before it; 0 if it has no link
    std::uint64_t released_version = UINT64_MAX;  ///< the entity needs its events after this one
  };
  struct drop_work {
    std::map<storage::log_index, replacements> batches;  ///< of the page, and earlier ones with a replaced state
    replacements with_waypoints;
  };

  /// Calls `visit` for each record that the rule covers, until it returns false.
  result<void> each_record(bytes_view batch, const record_visitor& visit) const;
  result<std::vector<storage::log_entry>> next_page(storage::log_index after);
  result<storage::log_index> state_of(const storage::record_view& record);
  result<standing> standing_of(const storage::record_view& record, storage::log_index index);
  result<timestamp> written_at(storage::log_index index);
  result<bool> settled(storage::log_index state);
  static state_link link_in(const storage::record_view& record);
  /// Nothing if that batch has no state of the entity.
  result<std::optional<state_link>> link_of_state(storage::log_index index, bytes_view entity);
  /// Whether the state in that batch, which is later than the record, allows the rule to drop it.
  result<bool> releases(storage::log_index state, const storage::record_view& record);
  /// The batch of a settled state that is later than `index`; 0 if there is none yet.
  result<storage::log_index> settled_state_after(const storage::record_view& record, storage::log_index index);
  /// Adds what has to go with the batch's records to `work`. False if the batch has to wait.
  result<bool> prepare_drop(const storage::log_entry& batch, storage::log_index cursor, drop_work& work);
  result<void> prune_waypoints(const replacements& states, storage::log_index through) const;

  const environment around_;
  const std::string cursor_name_;
  const timestamp now_;
  const duration rest_;  ///< between two rounds
  duration way_back_;
  const storage::log_index end_;  ///< of the log when the pass began
  bool must_flush_ = false;       ///< a state is old enough, but a crash could lose its position
  std::map<bytes, storage::log_index, std::less<>> states_;  ///< by entity, for the current page
  std::map<storage::log_index, timestamp> state_times_;
  std::map<std::pair<storage::log_index, bytes>, std::optional<state_link>> links_;  ///< of this page
  std::set<entity_key> requested_;  ///< the states that the last look asked for
};

}  // namespace bv::runtime
