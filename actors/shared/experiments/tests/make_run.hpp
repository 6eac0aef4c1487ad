#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/shared/experiments/contracts/bv_experiments.hpp"

namespace bv::experiments {

/// The first run of "banner", without participants. Its variants are "a", "b" and so on.
inline results::run make_run(const std::vector<std::uint32_t>& weights = {1, 1}, std::uint32_t size = 100) {
  results::run run{.experiment = "banner", .number = 1, .plan = {.goal = experiment::goal::reported, .size = size}};
  for (const auto weight : weights) {
    const std::string variant(1, static_cast<char>('a' + run.arms.size()));
    run.plan.arms.push_back({variant, weight});
    run.arms.push_back({.variant = variant});
  }
  return run;
}

}  // namespace bv::experiments
