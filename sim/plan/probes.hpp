#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/probes/probe.hpp"
#include "base/time.hpp"

namespace bv::sim {

/// What a plan must have for a probe to be reachable.
enum class probe_needs : std::uint8_t { nothing, sagas, cluster, regions };

struct built_in_probe {
  std::string_view name;
  probe_needs needs = probe_needs::nothing;
};

/// How long before a timer is due the probe `before_timer` is reached.
inline constexpr duration before_timer_lead = std::chrono::milliseconds{2};

/// docs/develop/probes.md describes each of them.
inline constexpr std::array<built_in_probe, 27> built_in_probes{{
    {"before_timer", probe_needs::nothing},      {"command_repeated", probe_needs::nothing},
    {"overloaded", probe_needs::nothing},        {"passivated", probe_needs::nothing},
    {"node_starting", probe_needs::nothing},     {"node_recovered", probe_needs::nothing},
    {"node_stopping", probe_needs::nothing},     {"backup_running", probe_needs::nothing},
    {"between_saga_steps", probe_needs::sagas},  {"saga_retrying", probe_needs::sagas},
    {"saga_compensating", probe_needs::sagas},   {"saga_parked", probe_needs::sagas},
    {"service_called", probe_needs::sagas},      {"pre_vote", probe_needs::cluster},
    {"election", probe_needs::cluster},          {"elected", probe_needs::cluster},
    {"leader_deposed", probe_needs::cluster},    {"leadership_transfer", probe_needs::cluster},
    {"membership_change", probe_needs::cluster}, {"configuration_uncommitted", probe_needs::cluster},
    {"log_transfer", probe_needs::cluster},      {"log_truncated", probe_needs::cluster},
    {"log_repair", probe_needs::cluster},        {"shard_resting", probe_needs::cluster},
    {"range_received", probe_needs::cluster},    {"role_change", probe_needs::regions},
    {"role_restart", probe_needs::regions},
}};

/// The built-in probes, followed by those of the loaded C++ and Lua code. Only these can trigger a fault.
inline std::vector<std::string> known_probes() {
  auto names = declared_probes();
  for (const auto& probe : built_in_probes) std::erase(names, probe.name);
  auto position = names.begin();
  for (const auto& probe : built_in_probes) position = names.emplace(position, probe.name) + 1;
  return names;
}

/// One occurrence of a probe in a run.
struct probe_hit {
  std::string_view name;
  std::uint32_t nth = 0;
  std::uint16_t shard = 0, node = 0;
  duration delay{};  ///< until it occurs: `before_timer` is reported in advance
};

}  // namespace bv::sim
