// A model: its versions, the one that decides, and the one that runs in shadow mode. Definitions are in the events and
// the read model, and not in the state, so that a snapshot stays small.
#include "actors/shared/models/contracts/model.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/models_aggregates.hpp"
#include "actors/shared/models/rules/scorer.hpp"

namespace bv::models::model {
namespace {

using events = std::vector<event>;

constexpr std::size_t versions_max = 50, previous_versions_max = 10;
static_assert(previous_versions_max + 3 < versions_max, "an unused version other than the newest must exist");

result<std::string> digest_of_version(const state& current, std::uint32_t number) {
  const auto found = std::ranges::find(current.versions, number, &version::number);
  if (found != current.versions.end()) return found->digest;
  return unknown("model_version_unknown", "the model has no version " + std::to_string(number), "number");
}

/// 0 if there is room for another version.
std::uint32_t version_to_drop(const state& current) {
  if (current.versions.size() < versions_max) return 0;
  const auto is_unused = [&](const version& stored) {
    return stored.number != current.current && stored.number != current.shadow &&
           std::ranges::count(current.previous, stored.number) == 0;
  };
  return std::ranges::find_if(current.versions, is_unused)->number;
}

/// A version leaves shadow mode before it becomes current.
events becoming_current(const state& current, std::uint32_t number, event change) {
  events decided;
  if (current.shadow == number) decided.emplace_back(shadow_changed{0, ""});
  decided.push_back(std::move(change));
  return decided;
}

}  // namespace

result<events> decide(const state& current, const add_version& cmd, const context& ctx) {
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  BV_TRY(check_definition(cmd.definition));
  if (cmd.definition.missing) BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  const auto hash = digest_of(cmd.definition);
  if (std::ranges::count(current.versions, hash, &version::digest) > 0) return events{};
  const version added{current.versions.empty() ? 1U : current.versions.back().number + 1,
                      hash,
                      static_cast<std::uint32_t>(cmd.definition.features.size()),
                      static_cast<std::uint32_t>(cmd.definition.trees.size()),
                      cmd.note,
                      ctx.now};
  return events{version_added{added, cmd.definition, version_to_drop(current)}};
}

result<events> decide(const state& current, const promote& cmd, const context&) {
  BV_ASSIGN(const auto hash, digest_of_version(current, cmd.number));
  if (cmd.number == current.current) return events{};
  return becoming_current(current, cmd.number, promoted{cmd.number, hash});
}

result<events> decide(const state& current, const roll_back&, const context&) {
  if (current.previous.empty())
    return rejected("no_previous_model", "there is no earlier promotion to return to; promote a version instead");
  const auto number = current.previous.back();
  BV_ASSIGN(const auto hash, digest_of_version(current, number));
  return becoming_current(current, number, rolled_back{number, hash});
}

result<events> decide(const state& current, const start_shadow& cmd, const context&) {
  BV_ASSIGN(const auto hash, digest_of_version(current, cmd.number));
  if (cmd.number == current.current)
    return rejected("model_version_current", "version " + std::to_string(cmd.number) + " is the current one", "number");
  return cmd.number == current.shadow ? events{} : events{shadow_changed{cmd.number, hash}};
}

result<events> decide(const state& current, const stop_shadow&, const context&) {
  return current.shadow == 0 ? events{} : events{shadow_changed{0, ""}};
}

void evolve(state& current, const version_added& evt) {
  std::erase_if(current.versions, [&](const version& stored) { return stored.number == evt.dropped; });
  current.versions.push_back(evt.added);
}

void evolve(state& current, const promoted& evt) {
  if (current.current != 0) current.previous.push_back(current.current);
  if (current.previous.size() > previous_versions_max) current.previous.erase(current.previous.begin());
  current.current = evt.number;
}

void evolve(state& current, const rolled_back& evt) {
  if (!current.previous.empty() && !mutated("model-rollback-keeps-history")) current.previous.pop_back();
  current.current = evt.number;
}

void evolve(state& current, const shadow_changed& evt) { current.shadow = evt.number; }

}  // namespace bv::models::model

bv::aggregate bv::models::make_model() { return make_aggregate<model::contract>(); }
