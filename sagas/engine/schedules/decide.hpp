#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "base/schema/sagas/schedule.hpp"
#include "sagas/engine/schedules/schedules.hpp"

namespace bv::sagas::schedule {

inline constexpr std::size_t upcoming_count = 5;
inline constexpr std::size_t recent_max = 20;
inline constexpr std::size_t queue_max = 100;
/// A time that is handled later than this counts as missed.
inline constexpr duration lateness_max = std::chrono::minutes{1};
/// A declaration that returns within this time, as it can during a rolling restart, treats the gap as an outage.
inline constexpr duration redeclaration_window = std::chrono::hours{1};

/// The events of a command. Evolves `current` by them; an error leaves `current` in any state. Pure.
result<std::vector<event>> decide(const input_encoder& encode_input, state& current, const command& cmd,
                                  const runtime::context& ctx);
void evolve(state& current, const event& happened);

/// 0 if there is none.
inline timestamp next_due(const state& current) {
  return current.upcoming.empty() ? timestamp{} : current.upcoming.front().at;
}

/// Whether its times were handled by a clock that has since been set back. `tick`, `pause` and `resume` then reset it.
inline bool is_ahead_of(const state& current, timestamp now) {
  return !current.removed && current.handled_through - now > lateness_max;
}

/// Whether there is a run to start, now or after the previous one.
inline bool has_work(const state& current) { return current.starting || !current.queue.empty(); }

settings settings_of(const declaration& declared);

/// Errors: `schedule_rule_invalid`, `schedule_zone_unknown`, `schedule_saga_unknown`, `schedule_input_invalid`.
result<void> check_settings(const settings& wanted, const input_encoder& encode_input);

/// The JSON input of the run for that time. Requires settings that were checked.
std::string input_for(const settings& checked, timestamp scheduled_at);

}  // namespace bv::sagas::schedule
