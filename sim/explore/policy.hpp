// A table that says which fault to inject in which abstract state, learned by the Q-learning variant BonusMax.
//
// The reward of an action in a state is 1/n at its nth use, so it is high only for what was rarely tried. The steps of
// a run are learned from the last to the first:
//
//   value = (1 - learning_rate) * value + learning_rate * max(reward, discount * best value in the next state)
//
// Q-learning would add the two terms. With their maximum, an action is worth as much as the single most novel step that
// it leads to, and a long path through familiar states is worth little. An action that was never tried has the value 1.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "runtime/random.hpp"

namespace bv::sim {

enum class action_kind : std::uint8_t {
  wait,          ///< no fault
  crash,         ///< and a restart later
  stop,          ///< an orderly shutdown, and a restart later
  pause,         ///< the process gets no CPU
  isolate,       ///< no messages to or from other nodes
  cut_inbound,   ///< no messages from other nodes
  cut_outbound,  ///< no messages to other nodes
  lose,          ///< some messages are lost
  delay,         ///< messages are late
  disk_full,
  slow_disk,
  clock  ///< the wall clock jumps
};

/// The role of the node that an action affects. Without such a node, it affects any node.
enum class action_target : std::uint8_t { leader, follower };

struct policy_action {
  std::string_view name;  ///< in saved tables
  action_kind kind;
  action_target target;
};

/// An action is an index into this list. The first is `wait`.
inline constexpr std::array<policy_action, 23> policy_actions{{
    {"wait", action_kind::wait, action_target::leader},
    {"crash_leader", action_kind::crash, action_target::leader},
    {"crash_follower", action_kind::crash, action_target::follower},
    {"stop_leader", action_kind::stop, action_target::leader},
    {"stop_follower", action_kind::stop, action_target::follower},
    {"pause_leader", action_kind::pause, action_target::leader},
    {"pause_follower", action_kind::pause, action_target::follower},
    {"isolate_leader", action_kind::isolate, action_target::leader},
    {"isolate_follower", action_kind::isolate, action_target::follower},
    {"cut_inbound_leader", action_kind::cut_inbound, action_target::leader},
    {"cut_inbound_follower", action_kind::cut_inbound, action_target::follower},
    {"cut_outbound_leader", action_kind::cut_outbound, action_target::leader},
    {"cut_outbound_follower", action_kind::cut_outbound, action_target::follower},
    {"lose_leader", action_kind::lose, action_target::leader},
    {"lose_follower", action_kind::lose, action_target::follower},
    {"delay_leader", action_kind::delay, action_target::leader},
    {"delay_follower", action_kind::delay, action_target::follower},
    {"disk_full_leader", action_kind::disk_full, action_target::leader},
    {"disk_full_follower", action_kind::disk_full, action_target::follower},
    {"slow_disk_leader", action_kind::slow_disk, action_target::leader},
    {"slow_disk_follower", action_kind::slow_disk, action_target::follower},
    {"clock_leader", action_kind::clock, action_target::leader},
    {"clock_follower", action_kind::clock, action_target::follower},
}};

struct action_value {
  float value = 1;  ///< in (0, 1]
  std::uint32_t visits = 0;
  friend bool operator==(const action_value&, const action_value&) = default;
};
using action_values = std::array<action_value, policy_actions.size()>;

/// One decision of a run.
struct policy_step {
  std::string state;
  std::size_t action = 0;
};

/// A value type. States are opaque texts.
class policy {
 public:
  using table = std::map<std::string, action_values, std::less<>>;
  /// Further states are not learned.
  static constexpr std::size_t states_max = 50'000;

  policy() = default;
  explicit policy(table rows) : rows_(std::move(rows)) {}

  /// Null if the state is unknown.
  [[nodiscard]] const action_values* find(std::string_view state) const;
  /// The action of `allowed`, which is not empty, with the highest value. The choice is random among equal values, in
  /// an unknown state, and in one of 20 calls.
  [[nodiscard]] std::size_t choose(std::string_view state, std::span<const std::size_t> allowed,
                                   runtime::random_source& random) const;
  /// Learns from the decisions of one run, given in their order.
  void learn(const std::vector<policy_step>& steps);

  [[nodiscard]] const table& rows() const { return rows_; }

 private:
  table rows_;
};

/// Reads `policy.json`, which `bv sim explore --strategy rl --state FOLDER` writes. Its states describe only the
/// cluster, so real nodes can be in them. Takes no lock and writes nothing. Errors: `policy_not_found` (also for an
/// empty table), `explorer_state_invalid`.
result<policy> load_policy(const std::string& folder);
/// Replaces that file atomically. The folder must exist.
result<void> save_policy(const std::string& folder, const policy& learned);

}  // namespace bv::sim
