#include "runtime/region/merge/local_decisions.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/schema/contract.hpp"
#include "base/signature.hpp"
#include "runtime/entities/decided_events.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/entities/entity.hpp"
#include "runtime/entities/noted_facts.hpp"
#include "runtime/handler_fault.hpp"
#include "runtime/refusal.hpp"
#include "runtime/user_code.hpp"

namespace bv::runtime::region {
namespace {

error decisions_overloaded() {
  return {error_kind::overloaded, "overloaded", "too many requests are in flight; nothing was done", {}, 100};
}

error decision_timed_out() {
  return {error_kind::timeout, "deadline_passed",
          "no response before the deadline; retrying with the same command id is safe"};
}

error outbox_full() {
  return {error_kind::unavailable,
          "outbox_full",
          "this region cannot hold more writes until the primary region has imported them; retry later",
          {},
          5000};
}

bool are_mergeable(const schema::aggregate_contract& contract, const std::vector<encoded_event>& events) {
  return std::ranges::all_of(events, [&](const encoded_event& event) {
    const auto* const type = contract.find_event(event.ordinal);
    return type != nullptr && type->mergeable && !type->replaced_by;
  });
}

command_request outbox_request(const command_request& original, std::uint64_t outbox_version, timestamp mirror_time,
                               std::vector<encoded_event> events) {
  std::vector<outbox::decided_event> decided;
  decided.reserve(events.size());
  for (auto& event : events) decided.push_back({event.ordinal, std::move(event.payload)});
  return {.entity = original.entity,
          .command = encode_decided(std::move(decided), hash64(original.command)),
          .command_id = original.command_id,
          .from = {.principal = original.from.principal,
                   .trace = original.from.effective_trace(),
                   .correlation = format_outbox_correlation({mirror_time, original.from.effective_correlation()}),
                   .source = origin::node},
          .deadline = original.deadline,
          .expected_version = outbox_version};
}

}  // namespace

bool is_decided_locally(const aggregate_type& type, const command_request& request) {
  if (request.expected_version || request.link.id != 0 || !request.voids.empty() || request.wants_events) return false;
  const auto* const command = type.contract().find_command(command_name(type.contract(), request.command));
  return command != nullptr && command->mergeable;
}

void local_decisions::ask(const aggregate_type& type, command_request request, receipt_handler answer) {
  if (command_count_ >= requests_max) return answer(failure(decisions_overloaded()));
  if (request.deadline == timestamp{}) request.deadline = env_.time.now() + default_timeout;
  ++command_count_;
  env_.log.pin(request.entity);
  auto& queue = queues_[request.entity];
  queue.push_back({&type, std::move(request), std::move(answer)});
  if (queue.size() == 1) begin(queue.front());
}

void local_decisions::begin(command& cmd) {
  if (env_.time.now() >= cmd.request.deadline) return finish(cmd, failure(decision_timed_out()));
  if (claims_.must_wait(cmd.request.entity, cmd.request.deadline))
    return env_.executor.post_after(poll_interval, [this, &cmd] { begin(cmd); });
  const auto on_version = [this, &cmd](const result<entity_view>& in_outbox) {
    if (!in_outbox) return finish(cmd, failure(in_outbox.error()));
    cmd.outbox_end = env_.log.end();
    view_mirror(cmd, in_outbox->version);
  };
  env_.outbox.view({cmd.request.entity, cmd.request.deadline, consistency::stale},
                   env_.executor.bind<result<entity_view>>(on_version));
}

void local_decisions::view_mirror(command& cmd, std::uint64_t outbox_version) {
  if (env_.time.now() >= cmd.request.deadline) return finish(cmd, failure(decision_timed_out()));
  const auto on_base = [this, &cmd, outbox_version](const result<entity_view>& base) {
    base ? decide(cmd, outbox_version, *base) : finish(cmd, failure(base.error()));
  };
  env_.mirror.view({cmd.request.entity, cmd.request.deadline, consistency::stale},
                   env_.executor.bind<result<entity_view>>(on_base));
}

result<std::optional<entity_view>> local_decisions::current_view(const aggregate_type& type, const entity_key& entity,
                                                                 const entity_view& base) const {
  BV_TRY(env_.catch_up());
  auto current = env_.log.with_pending(type, entity, base);
  if (!current) hide_exception_text(current.error());
  return current;
}

void local_decisions::decide(command& cmd, std::uint64_t outbox_version, const entity_view& base) {
  const auto& entity = cmd.request.entity;
  const auto loaded = current_view(*cmd.type, entity, base);
  if (!loaded) return finish(cmd, failure(loaded.error()));
  const auto& current = *loaded;
  // Not is_current(): on a node whose mirror trails a busy sibling's, the newest event always waits for its causes.
  if (!env_.log.has_read(cmd.outbox_end))
    return env_.executor.post_after(poll_interval, [this, &cmd, outbox_version] { view_mirror(cmd, outbox_version); });
  if (!current) return view_mirror(cmd, outbox_version);
  if (current->deleted) return finish(cmd, failure(entity_deleted(entity)));
  evaluate(cmd, std::max(outbox_version, env_.log.outbox_version(entity)), *current, false);
}

/// A rejection may rest on an outbox that lacks another node's latest write, or on read models that trail `current`.
void local_decisions::evaluate(command& cmd, std::uint64_t outbox_version, const entity_view& current,
                               bool facts_current) {
  const noted_facts known(env_.known);
  auto events = run_rules(cmd, current, known);
  if (events && !are_mergeable(cmd.type->contract(), *events))
    return unless_repeated(cmd, current.version, [this, &cmd] {
      env_.primary.ask(cmd.request, std::move(cmd.answer));
      pop(cmd);
    });
  if (events && env_.log.is_full()) return finish(cmd, failure(outbox_full()));
  if (events) return append(cmd, outbox_version, current.version, *std::move(events));

  const auto& why = events.error();
  if (!is_refusal(why.kind) || why.kind == error_kind::invalid) return finish(cmd, failure(why));
  if (!std::exchange(cmd.refreshed, true)) return after_level([this, &cmd] { begin(cmd); });
  if (!known.looked_up()) return reject(cmd, current.version, why);
  if (facts_current) return reject(cmd, current.version, for_now(failure(why)).value());
  const auto again = [this, &cmd, outbox_version, current](const result<void>& caught_up) {
    caught_up ? evaluate(cmd, outbox_version, current, true) : finish(cmd, failure(caught_up.error()));
  };
  env_.mirror.when_current(cmd.request.deadline, env_.executor.bind<result<void>>(again));
}

result<std::vector<encoded_event>> local_decisions::run_rules(const command& cmd, const entity_view& current,
                                                              const facts& known) {
  const auto& request = cmd.request;
  const context ctx{.now = env_.time.now(),
                    .self = request.entity,
                    .version = current.version,
                    .principal = signature::of(request.from.principal).principal,
                    .command_id = request.command_id,
                    .random = random_.next(),
                    .known = known,
                    .by_operator = request.from.is_operator,
                    .trace = request.from.effective_trace(),
                    .correlation = request.from.effective_correlation(),
                    .roles = request.from.roles};
  const auto name = [&] { return describe_command(cmd.type->contract(), request.entity, request.command); };
  auto events = run_user_code(name, [&]() -> result<std::vector<encoded_event>> {
    BV_ASSIGN(const auto state, cmd.type->decode(current.state));
    return cmd.type->handle(*state, request.command, ctx);
  });
  if (events || events.error().kind != error_kind::internal) return events;
  env_.notes({.level = note_level::error,
              .message = name() + " failed: " + describe(events.error()),
              .entity = request.entity.text(),
              .user_fault = is_handler_fault(events.error())});
  hide_exception_text(events.error());
  return events;
}

void local_decisions::reject(command& cmd, std::uint64_t version, const error& why) {
  unless_repeated(cmd, version, [this, &cmd, why] { finish(cmd, failure(why)); });
}

/// A decision may be the effect of this command's first attempt, whose response then counts.
void local_decisions::unless_repeated(command& cmd, std::uint64_t version, std::function<void()> action) {
  if (cmd.request.command_id.empty()) return action();
  // No entity has this version, so the outbox either repeats its first response or does nothing.
  auto probe = outbox_request(cmd.request, std::numeric_limits<std::uint64_t>::max(), {}, {});
  const auto on_response = [this, &cmd, version, action = std::move(action)](const result<receipt>& first) {
    if (!first && first.error().code == "version_mismatch") return action();
    auto response = first;
    if (response) response->version = version;
    finish(cmd, std::move(response));
  };
  env_.outbox.ask(std::move(probe), env_.executor.bind<result<receipt>>(on_response));
}

void local_decisions::append(command& cmd, std::uint64_t outbox_version, std::uint64_t version,
                             std::vector<encoded_event> events) {
  const auto on_response = [this, &cmd, outbox_version, version](const result<receipt>& stored) {
    if (!stored && stored.error().code == "version_mismatch") {
      cmd.has_claim = true;
      claims_.claim(cmd.request.entity, cmd.request.deadline);
      return after_level([this, &cmd] { begin(cmd); });
    }
    if (!stored) return finish(cmd, stored);
    auto accepted = *stored;
    const auto added = stored->version - std::min(stored->version, outbox_version);
    accepted.version = version + added;
    respond_when_visible(cmd, added > 0 ? stored->version : 0, accepted);
  };
  env_.outbox.ask(outbox_request(cmd.request, outbox_version, env_.mirror_time(), std::move(events)),
                  env_.executor.bind<result<receipt>>(on_response));
}

/// The client's next read on this node must see the events. They are committed, so the response is never an error.
void local_decisions::respond_when_visible(command& cmd, std::uint64_t outbox_version, const receipt& accepted) {
  const bool visible = env_.catch_up() && env_.log.outbox_version(cmd.request.entity) >= outbox_version;
  if (visible || env_.time.now() >= cmd.request.deadline) return finish(cmd, accepted);
  auto again = [this, &cmd, outbox_version, accepted] { respond_when_visible(cmd, outbox_version, accepted); };
  if (!env_.log.is_current()) return env_.executor.post_after(poll_interval, std::move(again));
  after_level(
      [this, &cmd, accepted, again = std::move(again)] { env_.log.is_current() ? finish(cmd, accepted) : again(); });
}

/// Runs `action` once the log has what the local cluster has committed, or that has failed.
void local_decisions::after_level(std::function<void()> action) const {
  env_.level_outbox(level_timeout,
                    env_.executor.bind<result<void>>([this, action = std::move(action)](const result<void>& /*level*/) {
                      static_cast<void>(env_.catch_up());
                      action();
                    }));
}

void local_decisions::finish(command& cmd, result<receipt> response) {
  cmd.answer(std::move(response));
  pop(cmd);
}

void local_decisions::pop(const command& cmd) {
  const auto& entity = cmd.request.entity;
  if (cmd.has_claim) claims_.release(entity, cmd.request.deadline);
  const auto queue = queues_.find(entity);
  env_.log.unpin(entity);
  --command_count_;
  queue->second.pop_front();
  if (queue->second.empty()) return static_cast<void>(queues_.erase(queue));
  // Not a direct call, because a long queue of expired commands would recurse.
  env_.executor.post([this, &next = queue->second.front()] { begin(next); });
}

void local_decisions::view(const aggregate_type& type, view_request request, view_handler answer) {
  if (reads_.size() >= requests_max) return answer(failure(decisions_overloaded()));
  if (request.deadline == timestamp{}) request.deadline = env_.time.now() + default_timeout;
  env_.log.pin(request.entity);
  load(reads_.insert(reads_.end(), {&type, std::move(request), std::move(answer)}));
}

void local_decisions::load(std::list<read>::iterator position) {
  const auto on_base = [this, position](const result<entity_view>& base) {
    const auto& entity = position->request.entity;
    auto loaded = base ? current_view(*position->type, entity, *base) : failure(base.error());
    if (!loaded)
      position->answer(failure(loaded.error()));
    else if (auto& current = *loaded)
      position->answer(*std::move(current));
    else
      return load(position);
    env_.log.unpin(entity);
    reads_.erase(position);
  };
  env_.mirror.view(position->request, env_.executor.bind<result<entity_view>>(on_base));
}

void local_decisions::fail_all(const error& why) {
  for (const auto& [entity, queue] : std::exchange(queues_, {}))
    for (const auto& cmd : queue) cmd.answer(failure(why));
  for (const auto& waiting : std::exchange(reads_, {})) waiting.answer(failure(why));
}

}  // namespace bv::runtime::region
