// A script that is written before a run cannot know which IDs will exist, or which signal a run will wait for. This
// workload chooses each request during the run. For a command it draws several candidates, tries them on a copy of the
// entity's state, and prefers one that is accepted and leads to something rare.
//
// Every request is a client of its own, so the shrinker can remove one without moving the others.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/workload/body_generator.hpp"
#include "sim/explore/workload/domain_tracker.hpp"
#include "sim/run/feedback/client_source.hpp"

namespace bv::sim::explorer {

/// What a live workload adds to a plan.
struct extension {
  duration from{};
  std::uint32_t actions = 0;
  std::uint64_t seed = 0;
  /// Its first requests follow each other within milliseconds, to meet whatever is in progress at `from`.
  bool is_burst = false;
  /// A client of the plan, or empty. Most requests repeat that client's, often with one value changed.
  std::string focus = {};
  std::optional<entity_key> target = {};       ///< if set, the requests of a burst are commands for this entity
  std::set<std::string> unstarted_sagas = {};  ///< it starts no runs of these
};

/// A run that starts this soon after a request counts as its result.
inline constexpr duration reaction_time_max = std::chrono::milliseconds{50};

/// In a plan with a chaos phase of this length, idle time is skipped, so the workload can wait for distant timers.
inline constexpr duration long_chaos_min = std::chrono::seconds{181};

/// Shortens the chaos phase of a plan whose requests a live workload continues, to where that workload begins.
void fit_phases(plan& target, const extension& live, const space::inventory& domains);

class live_workload final : public client_source {
 public:
  /// `counts` are those of earlier runs; null: they are not used. `announce` hears of each decision before it takes
  /// effect. The arguments must outlive the workload.
  live_workload(const space::inventory& domains, const plan& base, const extension& wanted, const coverage* counts,
                std::function<void(const decision&)> announce);

  [[nodiscard]] duration first_decision() const override { return wanted_.from; }
  void on_record(const observed_record& record) override { tracker_.add(record); }
  decision decide(timestamp began, duration now) override;

  [[nodiscard]] const domain_tracker& tracker() const { return tracker_; }

 private:
  /// A run's habits, which differ between runs (Groce et al., "Swarm Testing", 2012).
  struct style {
    std::uint32_t race_percent, signal_percent, cancel_percent, wait_percent, repeat_percent, new_entity_percent;
    std::uint32_t users;
    bool one_word;
  };

  struct candidate {
    client_script client;
    prediction outcome;
  };

  decision act();
  std::optional<client_script> request();
  /// Only for that entity, unless it is null.
  std::optional<client_script> command(const entity_key* target = nullptr);
  std::optional<candidate> draw_command(const entity_key* target);
  std::optional<candidate> predicted(client_script client);
  /// Prepares an entity for a call that it has rejected, or repeats the request that led to the call.
  std::optional<client_script> unblocking();
  /// An earlier body of the command, preferably one whose saga got far. Empty if there is none.
  boost::json::object earlier_body(const schema::aggregate_contract& type, const schema::command_type& command);
  std::optional<client_script> signal(bool awaited);
  std::optional<client_script> cancellation();
  std::optional<client_script> start_of_run();
  std::optional<client_script> repetition(const client_script& earlier, bool varies = false);
  std::optional<client_script> repetition_of_focus();
  [[nodiscard]] client_script new_client(bool is_operator);
  [[nodiscard]] double weight_of(const prediction& predicted);
  std::string choose_id(const schema::aggregate_contract& type, std::uint32_t new_percent);
  std::string id_for(const schema::field& field);
  [[nodiscard]] body_generator::sources sources_for(const entity_key& target, const client_script& sender);
  /// Sets `waits_until_` to a moment near a deadline, if there is one.
  void choose_wait();
  /// The time of the next decision on the way to `waits_until_`.
  duration next_stop();

  const space::inventory& domains_;
  const plan& base_;
  const extension wanted_;
  const coverage* const counts_;
  const std::function<void(const decision&)> announce_;
  space::chooser random_;
  const style style_;
  domain_tracker tracker_;
  std::vector<client_script> sent_;                     ///< the plan's clients, and those added
  std::map<std::string, std::uint32_t> outcomes_sent_;  ///< by prediction::summary
  timestamp began_;
  duration now_{}, waits_until_{};
  std::uint32_t actions_ = 0, timers_passed_ = 0;
};

}  // namespace bv::sim::explorer
