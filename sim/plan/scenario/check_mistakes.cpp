#include "sim/plan/scenario/check_mistakes.hpp"

#include <chrono>
#include <cstdlib>
#include <string>

#include "sim/plan/scenario/format.hpp"
#include "sim/plan/scenario/part_names.hpp"
#include "sim/plan/scenario/recorded_tables.hpp"

namespace bv::sim {
namespace {

/// Returns why a fault does not fit the plan, or nothing.
struct mistake_obstacle {
  const plan& what;

  std::string operator()(const wrong_config_fault&) const {
    return what.where.clustered() ? of_directories() : "wrong_config requires a cluster: set replicas";
  }
  std::string operator()(const old_directory_fault&) const { return of_copies(); }
  std::string operator()(const second_copy_fault&) const { return what.where.has_regions() ? "" : of_copies(); }

  std::string operator()(const missing_files_fault& mistake) const {
    const bool is_identity = mistake.files == missing_files_fault::kind::identity;
    if (is_identity && !what.where.clustered()) return "only a cluster member has an identity file: set replicas";
    if (!is_identity && what.where.tier != storage_tier::rocks)
      return "the log has files only on the rocks tier: set tier = \"rocks\"";
    return of_directories();
  }

  std::string operator()(const wrong_clock_fault& mistake) const {
    // A node without peers accepts a jump that has lasted as long as its size.
    if (std::chrono::abs(mistake.ahead_by) - mistake.lasts < std::chrono::minutes{1})
      return "ahead_by must exceed lasts by at least 1m, in either direction; use do = \"clock\" for smaller offsets";
    if (mistake.at_boot && mistake.ahead_by > duration::zero() && !tolerates_one_failure(what.where))
      return "without a majority to compare with, a clock that is ahead at boot looks like downtime: use one cluster "
             "with at least 3 replicas, or do = \"outage\"";
    return {};
  }

  std::string operator()(const auto&) const { return {}; }

  [[nodiscard]] std::string of_directories() const {
    if (what.where.has_regions()) return "this fault cannot be simulated together with regions";
    return has_fault<restore_fault>(what) ? "this fault cannot be simulated together with a restore" : "";
  }
  [[nodiscard]] std::string of_copies() const {
    if (what.where.has_regions() || tolerates_one_failure(what.where)) return of_directories();
    return "only a majority can detect a copied data directory: set nodes and replicas to at least 3";
  }
};

}  // namespace

bool tolerates_one_failure(const topology& where) {
  return !where.has_regions() && std::min(where.replicas, where.bootstrap_nodes()) >= 3;
}

duration ordinary_clock_skew(const plan& what, timestamp now) {
  auto settings = what.clocks;
  for (const auto& planned : what.faults)
    if (const auto* jump = std::get_if<clock_fault>(&planned.what)) settings.push_back(jump->to);
  const duration drift_per_ppm = (now - world_begin_of(what)) / 1'000'000;
  duration skew{};
  for (const auto& setting : settings)
    skew = std::max<duration>(skew, std::chrono::abs(setting.ahead_by) + drift_per_ppm * std::abs(setting.drift_ppm));
  return skew;
}

std::vector<error> check_mistakes(const plan& what) {
  std::vector<error> problems;
  for (std::size_t i = 0; i < what.faults.size(); ++i) {
    const auto& action = what.faults[i].what;
    if (const auto obstacle = std::visit(mistake_obstacle{what}, action); !obstacle.empty())
      problems.push_back(
          {error_kind::invalid, "plan_value", obstacle, part::fault(i, format::fault_kinds[action.index()])});
  }
  return problems;
}

}  // namespace bv::sim
