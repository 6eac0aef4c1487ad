// Signals from operators, sagas, a run's owner and callback URLs.
//
// Before a run has started, its owner is unknown. A user's early signal is therefore stored with its sender, and is
// dropped at the start unless the sender is the owner.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/mutation.hpp"
#include "base/schema/validation.hpp"
#include "base/sha256.hpp"
#include "base/text/utf8.hpp"
#include "sagas/engine/decisions/decisions.hpp"

namespace bv::sagas::decisions {
namespace {

using principals = std::vector<std::string>;  ///< of a user; empty for operators and sagas

/// The same for every cause, so that it says nothing about the run.
tl::unexpected<error> signal_forbidden() {
  return failure(error_kind::forbidden, "forbidden",
                 "saga accepts 'receive' from operators, and from the owner of a run for its owner signals");
}

tl::unexpected<error> too_many_signals(std::size_t limit) {
  return run::rejected("saga_too_many_signals", "at most " + std::to_string(limit) + " signals can be pending");
}

/// Whether the run will make room by itself. Retrying for a run that does not would hold back a reaction for good.
bool reads_signals(const run::state& now, timestamp at) {
  if (now.status == run::status::parked) return false;
  // A full queue accepts a signal whenever the run has read one.
  if (is_active(now) || at < now.signals.back().at + full_queue_patience) return true;
  return now.waits_until != timestamp{} && now.waits_until < at + full_queue_patience;
}

tl::unexpected<error> full_queue(const run::state& now, std::size_t limit, timestamp at) {
  constexpr int retry_after_ms = 100;
  auto rejection = too_many_signals(limit);
  if (!reads_signals(now, at) || mutated("full-signal-queue-rejects")) return rejection;
  rejection.value().kind = error_kind::overloaded;
  rejection.value().retry_after_ms = retry_after_ms;
  return rejection;
}

/// Whether the sender repeats a signal that is pending, has been read or has a response.
bool is_repeated(const run::state& now, const run::signal& signal) {
  if (!signal.request) return false;
  const auto has_request = [&](const auto& holder) { return holder.request == signal.request; };
  const auto has_read = [&](const run::step_record& step) {
    return !step.outcomes.empty() && has_request(step.outcomes.back());
  };
  return std::ranges::any_of(now.signals, has_request) || std::ranges::any_of(now.responses, has_request) ||
         std::ranges::any_of(now.early_signals, has_request, &run::early_signal::signal) ||
         std::ranges::any_of(now.history, has_read);
}

bool may_send(const run::state& now, const principals& senders, const std::string& name) {
  if (now.owner && lists(senders, *now.owner) && lists(now.owner_signals, name)) return true;
  return std::ranges::any_of(now.participants, [&](const run::participant& participant) {
    return lists(senders, participant.user) && lists(participant.signals, name);
  });
}

principals principals_of(const runtime::context& ctx, principals guests) {
  guests.emplace(guests.begin(), ctx.principal);
  return guests;
}

bool takes_early_signals(const definition* saga) { return saga && (saga->function || !saga->owner_signals.empty()); }

bool has_expired(const run::early_signal& early, timestamp at) { return early.signal.at < at - early_signal_lifetime; }

decision receive_early(const definitions& known, run::state& now, run::signal signal, principals senders,
                       const runtime::context& ctx) {
  const auto* saga = known.find_by_run_id(ctx.self.id());
  const bool from_user = !senders.empty();
  if (from_user && (!saga || !lists(saga->owner_signals, signal.name))) return signal_forbidden();
  if (!takes_early_signals(saga)) return unknown_saga();
  if (is_repeated(now, signal)) return nothing();
  // Users can send these to any ID, so a raised limit does not apply.
  BV_TRY(check_payload({}, signal.payload, "receive.payload"));
  std::size_t pending = 0, own = 0;
  for (const auto& early : now.early_signals) {
    if (has_expired(early, ctx.now)) continue;
    ++pending;
    if (from_user && lists(early.senders, senders.front())) ++own;
  }
  // The start may bring one more.
  const auto pending_max = from_user ? signals_for_users_max : signals_max - 1;
  if (own >= early_signals_per_user_max) return too_many_signals(early_signals_per_user_max);
  if (pending >= pending_max) return too_many_signals(pending_max);
  BV_TRY(check_cluster_upgraded(ctx.known));
  unfolding out(now);
  out.happened(run::signalled_early{{std::move(signal), std::move(senders)}});
  return out.take();
}

decision receive_signal(const definitions& known, run::state& now, run::signal signal, principals senders,
                        const runtime::context& ctx) {
  BV_TRY(check_payload(known, signal.payload, "receive.payload"));
  if (now.status == run::status::unstarted)
    return receive_early(known, now, std::move(signal), std::move(senders), ctx);
  const bool from_user = !senders.empty();
  if (from_user && !may_send(now, senders, signal.name)) return signal_forbidden();
  if (is_repeated(now, signal)) return nothing();
  BV_TRY(check_signal(known, now, signal, from_user ? signals_for_users_max : signals_max));
  unfolding out(now);
  deliver_signal(known, now, out, std::move(signal));
  return out.take();
}

}  // namespace

result<void> check_payload(const definitions& known, const std::string& payload, std::string_view field) {
  const auto limit = known.settings().response_size_bytes_max();
  if (payload.size() <= limit) return {};
  const auto characters = static_cast<std::size_t>(std::ranges::count_if(payload, starts_character));
  if (characters <= limit && payload.size() <= known.settings().request_size_bytes_max()) return {};
  if (characters <= limit)
    return schema::too_long(field, static_cast<std::uint32_t>(known.settings().request_size_bytes_max()),
                            payload.size(), "bytes");
  return schema::too_long(field, static_cast<std::uint32_t>(limit), characters, "characters");
}

result<void> check_signal(const definitions& known, const run::state& now, const run::signal& signal,
                          std::size_t pending_max) {
  if (is_over(now.status)) return failure(ended_error(now, signal.at));
  const bool ends_wait = now.status == run::status::running && lists(now.awaited_signals, signal.name) &&
                         (now.waits_until == timestamp{} || signal.at <= now.waits_until);
  if (ends_wait) return {};
  if (now.signals.size() >= pending_max) return full_queue(now, pending_max, signal.at);
  // Only a raised limit allows such a payload.
  if (signal.payload.size() <= saga_settings().request_size_bytes_max()) return {};
  auto size_bytes = signal.payload.size();
  for (const auto& pending : now.signals) size_bytes += pending.payload.size();
  if (size_bytes > known.settings().history_size_bytes_max()) return full_queue(now, now.signals.size(), signal.at);
  return {};
}

void deliver_signal(const definitions& known, const run::state& now, unfolding& out, run::signal signal) {
  const auto name = signal.name;
  const auto at = signal.at;
  out.happened(run::signalled{std::move(signal)});
  if (now.is_workflow) return end_wait_if_due(now, out, at);
  // A poll that is in flight needs nothing more: its report is based on an older version, so it is repeated.
  const auto* saga = known.find(now.definition, now.version);
  if (now.status != run::status::running || !check_resumable(saga, now)) return;
  const auto& progress = now.steps[now.current];
  if (saga->steps[now.current].wake_signal == name && progress.fault && progress.retry_at > at)
    out.happened(run::attempt_failed{static_cast<std::uint16_t>(now.current), progress.failed_attempts, *progress.fault,
                                     at, at});
}

std::vector<run::signal> accepted_early_signals(const run::state& now, const definition& saga, const std::string& owner,
                                                timestamp at) {
  std::vector<run::signal> accepted;
  if (!takes_early_signals(&saga)) return accepted;
  for (const auto& early : now.early_signals) {
    const bool permitted =
        early.senders.empty() || (lists(early.senders, owner) && lists(saga.owner_signals, early.signal.name));
    if (permitted && !has_expired(early, at)) accepted.push_back(early.signal);
  }
  return accepted;
}

/// The API gateway passes this command on only from operators. A scenario's clients bypass the gateway, and may signal
/// a step list that has no owner signals.
decision on(const definitions& known, run::state& now, const run::receive& cmd, const runtime::context& ctx) {
  const bool from_user = !ctx.principal.empty() && !ctx.by_operator;
  const bool checks_sender =
      from_user && (now.status == run::status::unstarted ? takes_early_signals(known.find_by_run_id(ctx.self.id()))
                                                         : now.is_workflow || !now.owner_signals.empty());
  return receive_signal(known, now, {cmd.name, cmd.payload, ctx.now},
                        checks_sender ? principals_of(ctx, {}) : principals{}, ctx);
}

decision on(const definitions& known, run::state& now, const run::receive_from_user& cmd, const runtime::context& ctx) {
  if (ctx.principal.empty()) return signal_forbidden();
  return receive_signal(known, now, {cmd.signal.name, cmd.signal.payload, ctx.now}, principals_of(ctx, cmd.guests),
                        ctx);
}

decision on(const definitions& known, run::state& now, const run::request& cmd, const runtime::context& ctx) {
  if (cmd.from_user && ctx.principal.empty()) return signal_forbidden();
  BV_TRY(check_cluster_after_0_3(ctx.known));
  return receive_signal(known, now, {cmd.signal.name, cmd.signal.payload, ctx.now, cmd.id},
                        cmd.from_user ? principals_of(ctx, cmd.guests) : principals{}, ctx);
}

decision on(const definitions& known, run::state& now, const run::use_callback& cmd, const runtime::context& ctx) {
  const auto secret_hash = sha256(cmd.secret);
  const auto payload_hash = sha256(cmd.payload);
  const auto callback = std::ranges::find(now.callbacks, secret_hash, &run::callback::secret_hash);
  if (callback == now.callbacks.end()) return run::unknown("saga_callback_unknown", "there is no such callback URL");
  if (callback->payload_hash == payload_hash) return nothing();
  if (!callback->payload_hash.empty())
    return run::rejected("saga_callback_used", "this callback URL was already used with another payload");
  run::signal signal{callback->signal, cmd.payload, ctx.now};
  BV_TRY(check_payload(known, signal.payload, "useCallback.payload"));
  BV_TRY(check_signal(known, now, signal, signals_max));
  unfolding out(now);
  out.happened(run::callback_used{secret_hash, payload_hash});
  deliver_signal(known, now, out, std::move(signal));
  return out.take();
}

}  // namespace bv::sagas::decisions
