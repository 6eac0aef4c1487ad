#include "sim/explore/policy.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"

namespace bv::sim {
namespace {

constexpr float policy_learning_rate = 0.3F, policy_discount = 0.9F;
constexpr std::uint64_t choices_per_random_choice = 20;

}  // namespace

const action_values* policy::find(std::string_view state) const {
  const auto row = rows_.find(state);
  return row == rows_.end() ? nullptr : &row->second;
}

std::size_t policy::choose(std::string_view state, std::span<const std::size_t> allowed,
                           runtime::random_source& random) const {
  BV_ASSERT(!allowed.empty(), "a policy needs an action to choose");
  const auto* const values = find(state);
  if (values == nullptr || random.below(choices_per_random_choice) == 0) return allowed[random.below(allowed.size())];
  std::vector<std::size_t> best;
  for (const auto action : allowed) {
    if (!best.empty() && values->at(action).value > values->at(best.front()).value) best.clear();
    if (best.empty() || values->at(action).value == values->at(best.front()).value) best.push_back(action);
  }
  return best[random.below(best.size())];
}

void policy::learn(const std::vector<policy_step>& steps) {
  float next_value = 0;  // nothing follows the last step
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    if (rows_.size() >= states_max && !rows_.contains(step->state)) {
      next_value = 1;  // as in every state that has an untried action
      continue;
    }
    auto& values = rows_[step->state];
    auto& taken = values.at(step->action);
    if (taken.visits < std::numeric_limits<std::uint32_t>::max()) ++taken.visits;
    const float target = std::max(1 / static_cast<float>(taken.visits), policy_discount * next_value);
    taken.value += policy_learning_rate * (target - taken.value);
    next_value = std::ranges::max(values, {}, &action_value::value).value;
  }
}

}  // namespace bv::sim
