#pragma once

#include <string_view>

/// What the nodes of a cluster may break among themselves: the world
/// sees it as it happens, and tells the checkers of these names.
namespace bv::sim::breach {

inline constexpr std::string_view replicas_agree = "replicas_agree";
inline constexpr std::string_view commits_are_safe = "commits_are_safe";
inline constexpr std::string_view promises_kept = "promises_kept";
inline constexpr std::string_view one_leader_a_term = "one_leader_a_term";
inline constexpr std::string_view served_when_level = "served_when_level";

// Between two regions (sim/region).
inline constexpr std::string_view follower_consistent = "follower_consistent";
inline constexpr std::string_view fence_holds = "fence_holds";
inline constexpr std::string_view losses_reported = "losses_reported";
inline constexpr std::string_view epochs_grow = "epochs_grow";
inline constexpr std::string_view regions_converge = "regions_converge";

// Found by the runner, or in what a node logs.
inline constexpr std::string_view handlers_succeed = "handlers_succeed";
inline constexpr std::string_view log_sound = "log_sound";
inline constexpr std::string_view timers_fire = "timers_fire";
inline constexpr std::string_view read_models_follow = "read_models_follow";
inline constexpr std::string_view bounded_disk = "bounded_disk";

}  // namespace bv::sim::breach
