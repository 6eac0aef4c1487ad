// Two independent numbers from one hash decide whether a user takes part, and in which arm. A larger share therefore
// only adds users. Other programs may repeat this computation (docs/apps/experiments.md), so it must never change.
#include "actors/shared/experiments/contracts/assignment.hpp"

#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <cstdint>

#include "actors/shared/experiments/contracts/bv_experiments.hpp"

namespace bv::experiments {
namespace {

std::uint64_t big_endian(std::string_view digits) {
  std::uint64_t number = 0;
  for (const char digit : digits) number = number << 8U | static_cast<unsigned char>(digit);
  return number;
}

}  // namespace

std::string latest_run_key(std::string_view id) { return join_key({"e", id, ""}); }

std::optional<std::string> assign(const results::run& run, std::string_view user) {
  std::uint64_t weights = 0;
  for (const auto& arm : run.plan.arms) weights += arm.weight;
  if (weights == 0 || run.stopped_at != timestamp{}) return std::nullopt;
  const auto hash = sha256(join_key({run.experiment, std::to_string(run.number), user}));
  if (big_endian(std::string_view(hash).substr(0, 8)) % 100 >= run.plan.share_percent) return std::nullopt;
  auto slot = big_endian(std::string_view(hash).substr(8, 8)) % weights;
  if (mutated("experiment-share-moves-users")) slot = (slot + run.plan.share_percent) % weights;
  auto arm = run.plan.arms.begin();
  for (; slot >= arm->weight; ++arm) slot -= arm->weight;
  return arm->variant;
}

std::optional<std::string> variant_of(const table& all, std::string_view id) {
  const auto run = all.lookup<results::run>(view_name, latest_run_key(id));
  if (!run || !all.has_scope("bv_experiment:join")) return std::nullopt;
  return assign(*run, all.principal());
}

}  // namespace bv::experiments
