// A user's exposures. The node computes the variant, so a client cannot choose its arm.
#include "actors/shared/experiments/contracts/participant.hpp"

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>

#include "actors/experiments_aggregates.hpp"
#include "actors/shared/experiments/contracts/assignment.hpp"
#include "actors/shared/experiments/rules/statistics.hpp"

namespace bv::experiments::participant {

using events = std::vector<event>;

/// A user who has met this many different experiments is not counted in further ones.
constexpr std::size_t exposures_max = 1000;

decision<event> decide(const state& current, const expose& cmd, const context& ctx) {
  const auto run = bv::lookup<results::run>(ctx, view_name, latest_run_key(cmd.experiment));
  const auto variant = run ? assign(*run, ctx.self.id()) : std::nullopt;
  if (!variant)
    return rejected("experiment_not_assigned", "'" + cmd.experiment + "' is not running, or you take no part in it");
  const auto* last = current.exposures.find(cmd.experiment);
  // After a change of leaders, the read model can be at an earlier run than the last exposure.
  const bool is_repeated = last && last->run >= run->number && !mutated("experiment-exposure-repeated");
  if (is_repeated || is_full(*run) || (!last && current.exposures.size() >= exposures_max)) return events{};
  return events{exposed{cmd.experiment, run->number, *variant}};
}

decision<event> decide(const state& current, const report_goal& cmd, const context&) {
  const auto* last = current.exposures.find(cmd.experiment);
  if (!last || last->goal_reported) return events{};
  return events{goal_reported{cmd.experiment}};
}

void evolve(state& current, const exposed& evt) {
  current.exposures.put(exposure{evt.experiment, evt.run, evt.variant, false});
}
void evolve(state& current, const goal_reported& evt) {
  if (auto* last = current.exposures.find(evt.experiment)) last->goal_reported = true;
}

}  // namespace bv::experiments::participant

bv::aggregate bv::experiments::make_participant() { return make_aggregate<participant::contract>(); }
