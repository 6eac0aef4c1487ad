// The commands that start a run. Each ID runs once, so a repeated start has no effect, except that it can join the run
// or send it a signal. Only a parent's restart, and a signal for a repeatable workflow, start an ended run again.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/schema/validation.hpp"
#include "base/sha256.hpp"
#include "runtime/upgrading.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/decisions/restart_count.hpp"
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

/// A start, whichever command has brought it.
struct start_request {
  const run::start& start;
  bool is_json = false;
  const run::receive* signal = nullptr;
  std::string_view parent = {};  ///< if there is no follower
};

start_request request_of(const run::start_with& cmd, std::string_view parent = {}) {
  return {cmd.start, cmd.input_is_json, cmd.signal ? &*cmd.signal : nullptr, parent};
}

/// The input in the definition's own format.
result<bytes> stored_input(const definitions& known, const definition& saga, const start_request& request) {
  const auto& input = request.start.input;
  const auto limit = known.settings().request_size_bytes_max();
  if (!request.is_json) {
    if (input.size() <= limit) return input;
    return schema::too_long("start.input", static_cast<std::uint32_t>(limit), input.size(), "bytes");
  }
  if (!saga.input_from_json) return invalid_input("the saga '" + saga.name + "' cannot be started with a JSON input");
  auto converted = saga.input_from_json(input.empty() ? std::string_view("{}") : std::string_view(input));
  if (!converted) return invalid_input(describe(converted.error()));
  if (converted->size() > limit)
    return invalid_input("the input must not exceed " + std::to_string(limit) +
                         " bytes, unless the config raises sagas.payload_size_bytes_max");
  return converted;
}

bool has_same_input(const definitions& known, const run::state& now, const start_request& request) {
  if (request.start.version != 0 && request.start.version != now.version && now.iteration == 0) return false;
  auto input = request.start.input;
  if (request.is_json) {
    const auto* saga = known.find(now.definition, now.version);
    if (!saga) return false;
    auto converted = stored_input(known, *saga, request);
    if (!converted) return false;
    input = *std::move(converted);
  }
  return now.iteration == 0 ? input == now.input : sha256(input) == now.first_input_hash;
}

tl::unexpected<error> unknown_definition(const std::string& name) {
  return run::unknown("saga_definition_unknown", "there is no definition '" + name + "' of that version",
                      "start.definition");
}

/// All of the event that the definition and the input determine.
run::started started_event(const definition& saga, bytes input, const void* decoded, timestamp at) {
  run::started fact{.definition = saga.name,
                    .version = saga.version,
                    .input = std::move(input),
                    .steps = {},
                    .deadline_at = deadline_of_run(saga, decoded, at),
                    .next = next_step(saga, 0, at),
                    .trace = {},
                    .correlation = {},
                    .at = at,
                    .owner_can_read = saga.owner_can_read,
                    .repeatable = saga.repeatable && saga.function};
  if (!saga.owner_signals.empty()) fact.owner_signals = saga.owner_signals;
  fact.steps.reserve(saga.steps.size());
  for (const auto& step : saga.steps) fact.steps.push_back(step.name);
  return fact;
}

struct checked_start {
  const definition* saga = nullptr;
  saga_input input;
  run::started fact;
};

result<checked_start> check_start(const definitions& known, const start_request& request, const runtime::context& ctx) {
  const auto& start = request.start;
  const auto* saga = start.version == 0 ? newest_version(known, start.definition, ctx.known)
                                        : known.find(start.definition, start.version);
  if (!saga) return unknown_definition(start.definition);
  BV_ASSIGN(auto encoded, stored_input(known, *saga, request));
  auto input = saga->decode_input(encoded);
  if (!input) return invalid_input(describe(input.error()));
  if (saga->function) BV_TRY(check_cluster_upgraded(ctx.known));
  if (saga->repeatable) BV_TRY(check_cluster_after_0_3(ctx.known));
  auto fact = started_event(*saga, std::move(encoded), input->get(), ctx.now);
  fact.trace = start.trace;
  fact.correlation = start.correlation;
  return checked_start{saga, *std::move(input), std::move(fact)};
}

bool is_restart(const start_request& request) {
  return request.start.follower && restart_count::from_stored(request.start.follower->restarts).done > 0;
}

/// Whether the start makes an ended run run again.
bool starts_anew(const definitions& known, const run::state& now, const start_request& request) {
  if (is_restart(request)) return now.status == run::status::compensated || now.status == run::status::cancelled;
  const auto* saga = request.signal && is_over(now.status) ? known.find(now.definition) : nullptr;
  return saga && saga->repeatable && saga->function;
}

/// With a signal, the input matters only if it starts the run.
decision start_again(const definitions& known, run::state& now, const start_request& request,
                     const runtime::context& ctx) {
  const auto& start = request.start;
  const bool same_saga = now.definition == start.definition;
  // A parent can repeat its call after the command ID is forgotten. It must not deliver the signal again.
  if (same_saga && start.follower && follows(now, *start.follower)) return nothing();
  if (!same_saga || (!request.signal && !is_restart(request) && !has_same_input(known, now, request)))
    return run::rejected("saga_exists", "another saga already has this id");
  std::optional<run::restarted> restart;
  if (starts_anew(known, now, request)) {
    BV_ASSIGN(auto checked, check_start(known, request, ctx));
    restart = {std::move(checked.fact)};
    restart->start.owner = now.owner;
    restart->start.parent = now.parent;
  }
  std::optional<run::signal> signal;
  if (request.signal && (restart || !is_restart(request)))
    signal = {request.signal->name, request.signal->payload, ctx.now};
  if (signal && !restart) BV_TRY(check_signal(known, now, *signal, signals_max));
  if (start.follower) {
    BV_TRY(check_not_awaiting(now, *start.follower));
    BV_TRY(check_room_for(now, *start.follower));
  }
  // The start's signal may still be pending from the failed attempt.
  const auto is_pending = [&](const run::signal& pending) {
    return pending.name == signal->name && pending.payload == signal->payload;
  };
  if (signal && is_restart(request) && std::ranges::any_of(now.signals, is_pending)) signal.reset();
  unfolding out(now);
  if (restart) out.happened(*std::move(restart));
  if (start.follower) out.happened(run::joined{*start.follower});
  if (signal) deliver_signal(known, now, out, *std::move(signal));
  return out.take();
}

decision start_saga(const definitions& known, run::state& now, const start_request& request,
                    const runtime::context& ctx, saga_input* decoded_input = nullptr) {
  if (request.signal) BV_TRY(check_payload(known, request.signal->payload, "signal.payload"));
  if (now.status != run::status::unstarted) return start_again(known, now, request, ctx);
  const auto& start = request.start;
  BV_ASSIGN(auto checked, check_start(known, request, ctx));
  auto& [saga, input, fact] = checked;
  fact.follower = start.follower;
  if (!start.owner.empty()) fact.owner = start.owner;
  if (start.follower) fact.parent = start.follower->saga;
  if (!request.parent.empty()) fact.parent = request.parent;
  auto parked = saga->starts_parked ? std::optional(saga->starts_parked(input.get())) : std::nullopt;
  if (parked) {
    parked->at = ctx.now;
    fact.steps = {parked->fault.step};
  }
  auto signals = accepted_early_signals(now, *saga, start.owner, ctx.now);
  if (request.signal) signals.push_back({request.signal->name, request.signal->payload, ctx.now});

  if (decoded_input && !saga->function && !parked) *decoded_input = std::move(input);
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

result<void> check_cluster_after_0_3(const runtime::facts& facts) {
  if (!runtime::cluster_is_below(facts, runtime::level_after_0_3)) return {};
  return failure(error_kind::unavailable, "cluster_upgrading",
                 "this feature of sagas is available only after every node is upgraded from 0.3.0");
}

std::optional<run::restarted> repetition(const definitions& known, const run::state& now, timestamp at) {
  const bool has_ended_itself = now.status == run::status::completed || now.status == run::status::compensated;
  const auto* saga = known.find(now.definition, now.version);
  if (!has_ended_itself || !now.may_repeat || now.signals.empty() || !saga) return std::nullopt;
  const auto& input = now.has_continued ? now.start_input : now.input;
  const auto decoded = saga->decode_input(input);
  if (!decoded) return std::nullopt;
  auto fact = started_event(*saga, input, decoded->get(), at);
  fact.trace = now.trace;
  fact.correlation = now.correlation;
  fact.owner = now.owner;
  fact.parent = now.parent;
  return run::restarted{std::move(fact)};
}

bool follows(const run::state& now, const run::follower& follower) {
  return std::ranges::any_of(now.followers, [&](const auto& known) {
    return known.saga == follower.saga && known.iteration == follower.iteration && known.step == follower.step &&
           known.branch == follower.branch && known.restarts >= follower.restarts;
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
  if (now.history[now.current].plan.returns_faults && (now.step_timeout_at != timestamp{} || is_waiting(now)))
    return {};
  const auto awaits_follower = [&](const branch& one) {
    const bool is_open = now.awaited_calls.empty() || std::ranges::binary_search(now.awaited_calls, one.number);
    return is_open && awaits_saga(one.asked) && saga_id(one.asked.name, one.asked.id) == follower.saga;
  };
  if (std::ranges::none_of(workflow_branches(now), awaits_follower)) return {};
  return run::rejected("saga_awaits_itself", follower.saga + " cannot wait for a run that waits for it");
}

decision on(const definitions& known, run::state& now, const run::start& cmd, const runtime::context& ctx,
            saga_input* decoded_input) {
  return start_saga(known, now, {cmd}, ctx, decoded_input);
}

decision on(const definitions& known, run::state& now, const run::start_with& cmd, const runtime::context& ctx) {
  return start_saga(known, now, request_of(cmd), ctx);
}

decision on(const definitions& known, run::state& now, const run::start_child& cmd, const runtime::context& ctx) {
  return start_saga(known, now, request_of(cmd.start, cmd.parent), ctx);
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
  return start_saga(known, now, {start, true, cmd.signal ? &*cmd.signal : nullptr}, ctx);
}

decision on(const definitions& known, run::state& now, const run::start_from_user& cmd, const runtime::context& ctx) {
  // By the ID, so that a user cannot take an ID that belongs to another saga with a longer name.
  const auto* saga = known.find_by_run_id(ctx.self.id());
  const bool permitted = saga && saga->users_can_start && saga->name == cmd.start.definition &&
                         !ctx.principal.empty() &&
                         (!cmd.start.signal || lists(saga->owner_signals, cmd.start.signal->name));
  if (!permitted)
    return failure(error_kind::forbidden, "forbidden",
                   "this startRun is for operators; a user can start only a saga that declares users_can_start, and "
                   "add only one of its owner_signals");
  const bool is_owner = now.owner && (*now.owner == ctx.principal || lists(cmd.guests, *now.owner));
  if (now.status != run::status::unstarted && !is_owner)
    return run::rejected("saga_exists", "another saga already has this id");
  auto as_owner = cmd.start;
  as_owner.owner.reset();
  return on(known, now, as_owner, ctx);
}

}  // namespace bv::sagas::decisions
