// Compares a copy of the read model with a naive count. The platform's `read_models_follow` checks the nodes' own rows.
#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/system_invariant.hpp>
#include <map>

#include "actors/experiments_simulation.hpp"
#include "actors/shared/experiments/contracts/assignment.hpp"
#include "actors/shared/experiments/contracts/bv_experiments.hpp"
#include "actors/shared/experiments/contracts/participant.hpp"
#include "actors/shared/experiments/sim/mutants.hpp"
#include "actors/shared/experiments/views/read_model.hpp"

namespace bv::experiments {
namespace {

struct experiments_count_once {
  struct member {
    std::string variant;
    timestamp exposed_at;
    bool is_counted = false, has_converted = false;
  };
  struct reference_run {
    results::run definition;  ///< with a share of 100 %
    std::map<std::string, member, std::less<>> members = {};
    bool is_stopped = false;
  };

  memory_view model{read_model()};
  std::map<std::string, std::vector<reference_run>> runs;

  invariant_violation on(const happened<experiment::event>& fact) {
    auto& history = runs[std::string(fact.id)];
    if (const auto* evt = std::get_if<experiment::started>(&fact.event)) {
      history.push_back({results::run{std::string(fact.id), evt->run, evt->plan}});
      history.back().definition.plan.share_percent = 100;
    }
    if (std::holds_alternative<experiment::stopped>(fact.event)) history.back().is_stopped = true;
    return violation_of(model.apply<experiment::contract>(fact));
  }

  invariant_violation on(const happened<participant::event>& fact) {
    const std::string user(fact.id);
    if (const auto* evt = std::get_if<participant::exposed>(&fact.event)) {
      auto& history = runs[evt->experiment];
      if (evt->run > history.size()) return user + " is exposed to " + evt->experiment + " before its start";
      auto& run = history[evt->run - 1];
      if (assign(run.definition, user) != evt->variant) return user + " is in the wrong arm of " + evt->experiment;
      const bool is_counted = !run.is_stopped && run.members.size() < run.definition.plan.size;
      if (!run.members.emplace(user, member{evt->variant, fact.at, is_counted}).second)
        return user + " is exposed twice to a run of " + evt->experiment;
    } else {
      for (auto& run : runs[std::get<participant::goal_reported>(fact.event).experiment]) {
        const auto found = run.members.find(user);
        const auto& plan = run.definition.plan;
        if (found != run.members.end() && !run.is_stopped && plan.goal == experiment::goal::reported &&
            fact.at - found->second.exposed_at < std::chrono::seconds{plan.window_seconds})
          found->second.has_converted = true;
      }
    }
    return violation_of(model.apply<participant::contract>(fact));
  }

  invariant_violation at_end() {
    const auto page = model.query<results::runs>(results::list_bv_experiments{.limit = 100});
    if (!page) return describe(page.error());
    for (const auto& run : page->items)
      for (const auto& arm : run.arms) {
        std::uint32_t participants = 0, conversions = 0;
        for (const auto& [user, state] : runs.at(run.experiment).at(run.number - 1).members) {
          if (!state.is_counted || state.variant != arm.variant) continue;
          ++participants;
          if (state.has_converted) ++conversions;
        }
        if (arm.participants != participants || arm.conversions != conversions)
          return "the counts of " + arm.variant + " in " + run.experiment + " differ from the events";
      }
    return std::nullopt;
  }

  static invariant_violation violation_of(const result<void>& applied) {
    return applied ? std::nullopt : invariant_violation(describe(applied.error()));
  }
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book =
      sim::playbook_with({make_system_invariant<experiments_count_once, experiment::contract, participant::contract>(
          "experiments_count_once", "A user counts once in a run, in a stable arm, and converts only in time.")});
  book->scenarios = scenarios();
  book->mutants = mutants;
  return book;
}

}  // namespace bv::experiments
