#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "runtime/limits.hpp"
#include "runtime/log/retention.hpp"

namespace bv::runtime {

/// One record of a shard's horizon (storage/expiry.hpp).
struct horizon_record {
  storage::log_index index;    ///< of its batch
  storage::log_index horizon;  ///< what it says
  timestamp written_at;
};

/// Removes finished saga runs from one shard in one round of retention, a page at a time. Blocks on the disk.
///
///     the leader   look():                  keeps unfinished runs alive, then moves the horizon
///     each node    list(), end_listing():   removes the runs before the horizon from the read models
///                  collect(), drop():       once the horizon is `way_back` old, drops their records and index rows
///
/// Everything else of a run is removed before its records, so a pass that a crash has interrupted finds the run again.
class expiry_pass {
 public:
  struct environment {
    storage::store& store;
    storage::shard_id shard;
    std::uint16_t shard_count;
    const aggregate_type& type;
    const limits& bounds;
    std::span<const log_follower> followers;
    std::deque<horizon_record>& horizons;  ///< kept between rounds, so that each is read once; oldest first
    std::function<bool(storage::shard_id)> holds = [](storage::shard_id) { return true; };
  };

  expiry_pass(environment around, timestamp now, duration way_back);

  /// Examines the runs whose newest record lies in the next page of those written until `until`. The caller must keep
  /// `without_state` alive, or else move the horizon to `through` unless that is 0.
  result<retention_step> look(timestamp until);

  /// Runs in shards that the node does not hold. If look() needs any, it does nothing else until it has their states.
  std::set<entity_key> take_needed_runs() { return std::exchange(needed_, {}); }
  void add_remote_state(const entity_key& run, bytes state) { remote_states_[run] = std::move(state); }

  /// Sets runs() to those of the next page before the horizon.
  result<retention_step> list();
  /// The read models have removed them.
  void end_listing() const;

  /// Sets runs() to those of the next page that may be dropped.
  result<retention_step> collect();
  /// The read models have removed them, durably.
  result<retention_step> drop();

  [[nodiscard]] std::vector<expired_run> runs() const;

 private:
  static constexpr std::size_t kept_alive_at_once_max = 256;

  struct dead_run {
    storage::log_index through;      ///< its records up to here go; later ones may belong to a new run with its ID
    storage::log_index replaced_by;  ///< the log must not be cut between the records and this batch
    timestamp until;
  };

  [[nodiscard]] result<storage::log_index> cursor(const std::string& name) const;
  result<std::unique_ptr<entity_state>> read_run(const entity_key& run);
  result<bool> may_expire(const entity_key& run);
  /// The first record of the entity in that batch, with only its numbers and its time; nothing if it was dropped.
  result<std::optional<storage::record_view>> record_at(storage::log_index index, bytes_view entity) const;
  result<std::optional<horizon_record>> settled_horizon();
  /// False if the batch has to wait.
  result<bool> collect_batch(const storage::log_entry& batch, std::set<bytes, std::less<>>& living);
  /// 0 if the record belongs to a run that stays; nothing if that cannot be told yet.
  result<std::optional<storage::log_index>> replacement_of(const storage::record_view& record,
                                                           storage::log_index index) const;
  result<void> collect_earlier_batches(const storage::record_view& record);
  result<void> reduce(const storage::log_entry& batch, std::vector<storage::log_entry>& reduced,
                      retention_step& done) const;

  const environment around_;
  const timestamp now_, settled_until_;
  const storage::log_index end_;  ///< of the log when the pass began
  std::vector<storage::log_entry> page_;

  storage::log_index moved_to_;     ///< the horizon that look() has asked for
  std::set<entity_key> requested_;  ///< to be kept alive, by the last look
  std::set<entity_key> needed_;
  std::map<entity_key, bytes> remote_states_;  ///< for the page that is being looked at
  std::set<entity_key> finished_;              ///< of the page that is being looked at
  horizon_record settled_;                     ///< the newest that is `way_back` old
  std::set<storage::log_index> earlier_;       ///< batches before `page_` with records of its runs
  std::map<bytes, dead_run, std::less<>> dead_;
};

}  // namespace bv::runtime
