#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/checkers/system/replayed_system.hpp"
#include "sim/explore/features/coverage.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/explore/workload/value_pool.hpp"

namespace bv::sim::explorer {

/// What would happen if an entity got a command now.
struct prediction {
  enum class outcome : std::uint8_t { events, nothing, rejected, fails };
  outcome result = outcome::nothing;
  std::string summary;            ///< the type, the command, and its events or rejection code
  feature_id feature = 0;         ///< that the run would reach
  std::uint32_t times_seen = 0;   ///< how often the run has had these events
  bool removes_obstacle = false;  ///< the entity would no longer reject a blocked call for the same reason
};

/// A workflow's call that an entity has rejected. Another command to that entity may make it acceptable.
struct blocked_call {
  entity_key entity;
  bytes command;
  std::string code;
  timestamp run_started_at;
  std::uint32_t attempts = 0;  ///< to remove the obstacle
};

/// Follows a run's records, and knows its entities, runs, timers and values. Its features describe the business logic:
/// an event with the shape of the state that it leads to, and a step of a saga with its outcome. The **shape** of a
/// state is its enums and booleans, the signs of its numbers, which texts are empty, and the sizes of its lists up to 2.
class domain_tracker {
 public:
  explicit domain_tracker(const space::inventory& domains) : domains_(domains), system_(domains.hosted) {}

  void add(const observed_record& record);
  /// Runs the entity's rules on a copy of its state. They find no rows in read models.
  [[nodiscard]] prediction predict(const entity_key& entity, const schema::command_type& command, bytes_view body,
                                   const client_script& sender, timestamp now);
  /// The most recent ones, oldest first.
  [[nodiscard]] std::vector<blocked_call>& blocked_calls() { return blocked_; }
  /// Whether its entity would still reject it, for any reason. Updates its code.
  [[nodiscard]] bool is_still_blocked(blocked_call& call, timestamp now);

  /// The entities that have events, or that a workflow has called. The most recently used is last.
  [[nodiscard]] const std::vector<std::string>& ids_of(const std::string& type) { return ids_[type].all(); }
  [[nodiscard]] const value_pool& values() const { return values_; }
  [[nodiscard]] const value_pool& values_of(const entity_key& entity) { return state_values_[entity]; }
  /// Of the entities of all types that have this ID.
  [[nodiscard]] std::vector<const value_pool*> values_of_id(std::string_view id) const;
  [[nodiscard]] const auto& runs() const { return system_.runs(); }
  [[nodiscard]] bool may_compensate(std::string_view run) const { return system_.may_compensate(run); }
  /// The signals for which runs have created a callback URL.
  [[nodiscard]] const std::set<std::string>& callback_signals() const { return callback_signals_; }
  /// The signals that runs of a saga have waited for so far.
  [[nodiscard]] const std::set<std::string>& signals_of(const std::string& saga) { return signals_[saga]; }
  /// The first timer after `now`, or 0.
  [[nodiscard]] timestamp next_timer(timestamp now) const;
  /// The timers and the instants in events that are after `now`, in order.
  [[nodiscard]] std::vector<timestamp> deadlines(timestamp now) const;
  /// When each feature was first reached.
  [[nodiscard]] const std::map<feature_id, timestamp>& features() const { return features_; }

 private:
  void add_of_saga(const observed_record& record);
  void add_of_entity(const observed_record& record, const runtime::aggregate_type& type);
  void add_calls(const sagas::run::plan& step);
  void add_rejection(const std::string& run, const sagas::run::fault& fault, std::size_t call);
  /// A copy of the entity's state, and its version.
  std::pair<std::unique_ptr<runtime::entity_state>, std::uint64_t> copy_of(const entity_key& entity);
  void note(const std::string& description, timestamp at);

  const space::inventory& domains_;
  replayed_system system_;
  value_pool values_;
  std::map<entity_key, value_pool> state_values_;
  std::map<std::string, recent_values<std::string>> ids_;  ///< by type
  std::map<entity_key, timestamp> timers_;
  std::map<std::string, std::string> current_steps_;                           ///< of the unfinished runs, by ID
  std::map<std::string, std::vector<sagas::run::stored_call>> current_calls_;  ///< likewise
  std::vector<blocked_call> blocked_;
  std::map<std::string, std::uint32_t> times_seen_;       ///< by type or entity, and events
  std::map<std::string, std::set<std::string>> signals_;  ///< by saga
  std::set<std::string> callback_signals_;
  std::map<feature_id, timestamp> features_;
};

}  // namespace bv::sim::explorer
