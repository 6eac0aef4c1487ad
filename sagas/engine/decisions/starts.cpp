// The commands that start a run. Each ID runs once, so a repeated start has no effect, except that it can join the run
// or send it a signal.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/sha256.hpp"
#include "runtime/upgrading.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas::decisions {
namespace {

timestamp deadline_of_run(const definition& saga, const void* input, timestamp start) {
  if (const auto own = saga.deadline_of ? saga.deadline_of(input) : std::nullopt) return *own;
  return saga.deadline > duration::zero() ? start + saga.deadline : timestamp{};
}

tl::unexpected<error> invalid_input(std::string message) {
  return run::malformed("saga_input_invalid", std::move(message), "start.input");
}

/// The input in the definition's own format.
result<bytes> stored_input(const definition& saga, const bytes& input, bool is_json) {
  if (!is_json) return input;
  if (!saga.input_from_json) return invalid_input("the saga '" + saga.name + "' cannot be started with a JSON input");
  auto converted = saga.input_from_json(input.empty() ? std::string_view("{}") : std::string_view(input));
  if (!converted) return invalid_input(describe(converted.error()));
  if (converted->size() > input_size_bytes_max)
    return invalid_input("the input must not exceed " + std::to_string(input_size_bytes_max) + " bytes");
  return converted;
}

bool has_same_input(const definitions& known, const run::state& now, const run::start& start, bool is_json) {
  if (start.version != 0 && start.version != now.version && now.iteration == 0) return false;
  auto input = start.input;
  if (is_json) {
    const auto* saga = known.find(now.definition, now.version);
    if (!saga) return false;
    auto converted = stored_input(*saga, input, true);
    if (!converted) return false;
    input = *std::move(converted);
  }
  return now.iteration == 0 ? input == now.input : sha256(input) == now.first_input_hash;
}

/// With a signal, the input matters only if it starts the run.
decision start_again(const definitions& known, run::state& now, const run::start& start, bool is_json,
                     const std::optional<run::receive>& signal, timestamp at) {
  const bool same_saga = now.definition == start.definition;
  // A parent can repeat its call after the command ID is forgotten. It must not deliver the signal again.
  if (same_saga && start.follower && follows(now, *start.follower)) return nothing();
  if (!same_saga || (!signal && !has_same_input(known, now, start, is_json)))
    return run::rejected("saga_exists", "another saga already has this id");
  if (signal) BV_TRY(check_signal(now, signal->name, signals_max, at));
  if (start.follower) {
    BV_TRY(check_not_awaiting(now, *start.follower));
    BV_TRY(check_room_for(now, *start.follower));
  }
  unfolding out(now);
  if (start.follower) out.happened(run::joined{*start.follower});
  if (signal) deliver_signal(known, now, out, {signal->name, signal->payload, at});
  return out.take();
}

tl::unexpected<error> unknown_definition(const std::string& name) {
  return run::unknown("saga_definition_unknown", "there is no definition '" + name + "' of that version",
                      "start.definition");
}

decision start_saga(const definitions& known, run::state& now, const run::start& start, bool is_json,
                    const std::optional<run::receive>& signal, const runtime::context& ctx,
                    saga_input* decoded_input = nullptr) {
  if (now.status != run::status::unstarted) return start_again(known, now, start, is_json, signal, ctx.now);
  const auto* saga = start.version == 0 ? newest_version(known, start.definition, ctx.known)
                                        : known.find(start.definition, start.version);
  if (!saga) return unknown_definition(start.definition);
  BV_ASSIGN(auto encoded, stored_input(*saga, start.input, is_json));
  const auto input = saga->decode_input(encoded);
  if (!input) return invalid_input(describe(input.error()));
  if (saga->function) BV_TRY(check_cluster_upgraded(ctx.known));

  run::started fact{.definition = saga->name,
                    .version = saga->version,
                    .input = std::move(encoded),
                    .steps = {},
                    .deadline_at = deadline_of_run(*saga, input->get(), ctx.now),
                    .next = next_step(*saga, 0, ctx.now),
                    .follower = start.follower,
                    .trace = start.trace,
                    .correlation = start.correlation,
                    .at = ctx.now};
  if (!start.owner.empty()) fact.owner = start.owner;
  if (!saga->owner_signals.empty()) fact.owner_signals = saga->owner_signals;
  fact.steps.reserve(saga->steps.size());
  for (const auto& step : saga->steps) fact.steps.push_back(step.name);
  auto parked = saga->starts_parked ? std::optional(saga->starts_parked(input->get())) : std::nullopt;
  if (parked) {
    parked->at = ctx.now;
    fact.steps = {parked->fault.step};
  }
  auto signals = accepted_early_signals(now, *saga, start.owner, ctx.now);
  if (signal) signals.push_back({signal->name, signal->payload, ctx.now});

  if (decoded_input && !saga->function && !parked) *decoded_input = *input;
  unfolding out(now);
  out.happened(std::move(fact));
  if (parked) out.happened(*std::move(parked));
  for (auto& pending : signals) out.happened(run::signalled{std::move(pending)});
  return out.take();
}

}  // namespace

const definition* newest_version(const definitions& known, const std::string& name, const runtime::facts& facts) {
  const auto* chosen = known.find(name);
  while (chosen && chosen->version > 1) {
    const auto level = std::max(chosen->feature_level, chosen->function ? runtime::level_after_0_2 : 0);
    const auto* earlier = level > 0 ? known.find(name, chosen->version - 1) : nullptr;
    if (!earlier || !runtime::cluster_is_below(facts, level)) break;
    chosen = earlier;
  }
  return chosen;
}

result<void> check_cluster_upgraded(const runtime::facts& facts) {
  if (!runtime::cluster_is_below(facts, runtime::level_after_0_2)) return {};
  return failure(error_kind::unavailable, "cluster_upgrading",
                 "workflows and early signals are available only after every node is upgraded");
}

bool follows(const run::state& now, const run::follower& follower) {
  return std::ranges::any_of(now.followers, [&](const auto& known) {
    return known.saga == follower.saga && known.iteration == follower.iteration && known.step == follower.step &&
           known.branch == follower.branch;
  });
}

result<void> check_room_for(const run::state& now, const run::follower& follower) {
  const auto staying =
      std::ranges::count_if(now.followers, [&](const auto& known) { return !is_superseded(known, follower); });
  if (std::cmp_less(staying, followers_max)) return {};
  return run::rejected("saga_too_many_followers", "the maximum number of sagas have joined this saga");
}

result<void> check_not_awaiting(const run::state& now, const run::follower& follower) {
  if (!now.is_workflow || now.status != run::status::running || now.current == now.history.size()) return {};
  // The function gets this step's timeout and can go on to end the run.
  if (now.history[now.current].plan.returns_faults && now.step_timeout_at != timestamp{}) return {};
  const auto awaits_follower = [&](const branch& one) {
    const bool is_open = now.awaited_calls.empty() || std::ranges::binary_search(now.awaited_calls, one.number);
    return is_open && awaits_saga(one.asked) && saga_id(one.asked.name, one.asked.id) == follower.saga;
  };
  if (std::ranges::none_of(workflow_branches(now), awaits_follower)) return {};
  return run::rejected("saga_awaits_itself", follower.saga + " cannot wait for a run that waits for it");
}

decision on(const definitions& known, run::state& now, const run::start& cmd, const runtime::context& ctx,
            saga_input* decoded_input) {
  return start_saga(known, now, cmd, false, std::nullopt, ctx, decoded_input);
}

decision on(const definitions& known, run::state& now, const run::start_with& cmd, const runtime::context& ctx) {
  return start_saga(known, now, cmd.start, cmd.input_is_json, cmd.signal, ctx);
}

decision on(const definitions& known, run::state& now, const run::start_run& cmd, const runtime::context& ctx) {
  if (!known.find(cmd.definition)) return unknown_definition(cmd.definition);
  const auto prefix = cmd.definition + "-";
  if (!ctx.self.id().starts_with(prefix) || ctx.self.id().size() == prefix.size())
    return run::malformed("saga_id_invalid", "the ID of this saga's runs has the form " + prefix + "BUSINESS_ID", "id");
  const run::start start{.definition = cmd.definition,
                         .input = cmd.input,
                         .trace = std::string(ctx.trace),
                         .correlation = std::string(ctx.correlation),
                         .owner = cmd.owner.value_or(std::string(ctx.principal))};
  return start_saga(known, now, start, true, cmd.signal, ctx);
}

}  // namespace bv::sagas::decisions
