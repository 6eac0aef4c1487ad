#include "sagas/engine/schedules/decide.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"
#include "base/mutation.hpp"
#include "runtime/refusal.hpp"
#include "runtime/upgrading.hpp"
#include "sagas/engine/schedules/rule.hpp"

namespace bv::sagas::schedule {
namespace {

/// SAGA-SCHEDULE-20270101T080000Z, and "-manualN" for a trigger. A schedule ID that makes it too long is hashed.
std::string run_id_of(const std::string& saga, std::string_view schedule_id, const due& time) {
  auto suffix = to_rfc3339(time.scheduled_at);
  std::erase_if(suffix, [](char letter) { return letter == '-' || letter == ':'; });
  if (time.trigger > 0) suffix += "-manual" + std::to_string(time.trigger);
  const bool fits = saga.size() + schedule_id.size() + suffix.size() + 2 <= entity_key::part_size_max;
  return saga + "-" + (fits ? std::string(schedule_id) : to_hex(hash128(schedule_id)).substr(0, 24)) + "-" + suffix;
}

/// The rule's time that is nearest to `planned`, if it is later; otherwise `planned`.
timestamp later_equivalent(const time_rule& rule, timestamp planned) {
  const auto later = rule.next_times(planned, 1);
  if (later.empty()) return planned;
  const bool earlier_is_nearer = rule.times_between(planned - (later.front() - planned), planned, 0).count > 0;
  return earlier_is_nearer ? planned : later.front();
}

/// Handles one command, and keeps the state up to date with each of its events.
class decision {
 public:
  decision(const input_encoder& encode_input, state& current, const runtime::context& ctx)
      : encode_input_(encode_input), state_(current), ctx_(ctx) {}

  result<void> operator()(const settings& wanted) {
    if (exists() && state_.declared) return declared_in_code();
    BV_TRY(check_settings(wanted, encode_input_));
    return configure(wanted, false);
  }

  /// The declaring node has checked the saga and the input. During a rolling restart, this node may not know them.
  result<void> operator()(const declare& cmd) { return configure(cmd.settings, true); }

  result<void> operator()(const pause& cmd) {
    if (!exists()) return unknown_schedule();
    static_cast<void>(reset_if_ahead());  // an unusable rule must not prevent the pause
    if (state_.paused) {
      if (!cmd.reason.empty() && cmd.reason != state_.pause_reason) add(paused{cmd.reason});
      return {};
    }
    stop("the schedule was paused", [](const due& time) { return time.trigger == 0; });
    add(paused{cmd.reason});
    return {};
  }

  result<void> operator()(const resume&) {
    if (!exists()) return unknown_schedule();
    BV_TRY(reset_if_ahead());
    if (!state_.paused) return {};
    BV_ASSIGN(const auto rule, stored_rule());
    add(resumed{});
    plan(rule, mutated("pause-made-up") ? state_.handled_through : ctx_.now);
    return {};
  }

  result<void> operator()(const trigger& cmd) {
    if (!exists()) return unknown_schedule();
    if (state_.queue.size() >= queue_max)
      return runtime::for_now(
          rejected("schedule_queue_full", std::to_string(queue_max) + " runs are already waiting to start"));
    const auto time = cmd.scheduled_at == timestamp{} ? ctx_.now : cmd.scheduled_at;
    enqueue({timestamp{} + std::chrono::floor<std::chrono::seconds>(duration{time.ns}), state_.triggers + 1, false,
             ctx_.now});
    return {};
  }

  result<void> operator()(const remove&) {
    // For a saga this is often a compensation, which must succeed even if its step had no effect.
    if (!exists()) return ctx_.principal.empty() ? result<void>() : unknown_schedule();
    if (state_.declared) return declared_in_code();
    remove_schedule();
    return {};
  }

  result<void> operator()(const undeclare&) {
    if (exists() && state_.declared) remove_schedule();
    return {};
  }

  result<void> operator()(const tick&) {
    BV_TRY(reset_if_ahead());
    return handle_due_times();
  }

  result<void> operator()(const observe_run& cmd) {
    if (cmd.run_id != state_.previous_run) return {};
    if (cmd.ended || mutated("overlap-ignored"))
      add(run_ended{cmd.run_id});
    else if (state_.settings.overlap == overlap_policy::skip)
      skip_queued("the run " + cmd.run_id + " had not ended", [](const due& time) { return !time.catch_up; });
    return {};
  }

  result<void> operator()(const report_start& cmd) {
    if (!state_.starting || state_.starting->run_id != cmd.run_id) return {};
    if (cmd.failure)
      add(failed{state_.starting->due, *cmd.failure, ctx_.now});
    else
      add(started{state_.starting->due, cmd.run_id, ctx_.now});
    return {};
  }

  /// Admits the next run if nothing holds it back, and returns all events.
  std::vector<event> finish() {
    const auto& chosen = state_.settings;
    const bool is_free = state_.previous_run.empty() || chosen.overlap == overlap_policy::allow;
    if (is_free && !state_.starting && !state_.queue.empty()) {
      const auto time = state_.queue.front();
      add(admitted{
          {time, run_id_of(chosen.saga, ctx_.self.id(), time), chosen.saga, input_for(chosen, time.scheduled_at)}});
    }
    return std::move(events_);
  }

 private:
  static tl::unexpected<error> unknown_schedule() { return unknown("schedule_unknown", "there is no such schedule"); }
  static tl::unexpected<error> declared_in_code() {
    return rejected("schedule_declared", "the schedule is declared in code; change or remove it there, or pause it");
  }

  [[nodiscard]] bool exists() const { return ctx_.version > 0 && !state_.removed; }

  void add(event happened) {
    evolve(state_, happened);
    events_.push_back(std::move(happened));
  }

  /// Fails only on a node whose time zone database lacks a zone that another node has accepted.
  [[nodiscard]] result<time_rule> stored_rule() const {
    auto rule = time_rule::parse(state_.settings.rule, state_.settings.zone);
    if (!rule) rule.error().kind = error_kind::internal;
    return rule;
  }

  result<void> configure(const settings& wanted, bool declared) {
    if (exists() && state_.settings == wanted && state_.declared == declared) return {};
    if (runtime::cluster_is_below(ctx_.known, runtime::level_after_0_2))
      return failure(error_kind::unavailable, "cluster_upgrading", "schedules need every node to be upgraded");
    BV_ASSIGN(const auto rule, time_rule::parse(wanted.rule, wanted.zone));
    const bool returns = state_.removed && state_.declared && declared && wanted.rule == state_.settings.rule &&
                         wanted.zone == state_.settings.zone &&
                         ctx_.now - state_.handled_through <= redeclaration_window;
    static_cast<void>(handle_due_times());  // of the old rule; if that is unusable, it must still be replaceable
    add(configured{wanted, declared});
    if (!state_.paused)
      plan(rule, returns || mutated("changed-rule-fires-past-time") ? state_.handled_through : ctx_.now);
    return {};
  }

  void remove_schedule() {
    stop("the schedule was removed", [](const due&) { return true; });
    add(removed{});
  }

  /// Accounts for the times that are due, and plans no further ones.
  void stop(const std::string& reason, bool (*is_dropped)(const due&)) {
    static_cast<void>(handle_due_times());
    skip_queued(reason, is_dropped);
    add(planned{std::max(ctx_.now, state_.handled_through), {}});
  }

  void plan(const time_rule& rule, timestamp after) {
    planned fact{std::max(after, state_.handled_through), {}};
    for (const auto time : rule.next_times(fact.after, upcoming_count)) fact.upcoming.push_back({time});
    add(std::move(fact));
  }

  /// A time that has already run can become due again. Its run has the same ID, so it does not start twice.
  result<void> reset_if_ahead() {
    if (!is_ahead_of(state_, ctx_.now)) return {};
    BV_ASSIGN(const auto rule, stored_rule());
    for (const auto& time : std::vector(state_.queue))
      if (time.trigger == 0 && time.scheduled_at > ctx_.now) add(skipped{time, "the clock was set back", ctx_.now});
    add(planned{ctx_.now, {}});
    if (!state_.paused) plan(rule, ctx_.now);
    return {};
  }

  result<void> handle_due_times() {
    if (state_.upcoming.empty() || ctx_.now < next_due(state_)) return {};
    BV_ASSIGN(const auto rule, stored_rule());
    const auto policy = state_.settings.missed;
    const std::size_t latest_max = policy == missed_policy::all ? state_.settings.catch_up_max : 1;
    // An update of the time zone database can move the rule's times, even those that have fired. The planned time then
    // fires in place of its new equivalent, so that none is repeated or lost.
    const auto planned_time = next_due(state_);
    const bool moved = rule.next_times(state_.handled_through, 1) != std::vector{planned_time};
    const auto after = moved ? later_equivalent(rule, planned_time) : state_.handled_through;
    auto times = rule.times_between(after, ctx_.now, latest_max);
    if (moved) {
      times.first = planned_time;
      ++times.count;
      if (times.latest.size() < latest_max) times.latest.insert(times.latest.begin(), planned_time);
    }
    const bool is_late = !times.latest.empty() && ctx_.now - times.latest.back() > lateness_max;
    if (is_late && policy == missed_policy::skip) times.latest.clear();
    if (times.count > times.latest.size() && !mutated("missed-times-not-counted"))
      add(missed{times.first, times.count - times.latest.size(), ctx_.now});
    const bool catches_up = policy == missed_policy::all && (is_late || times.count > 1);
    for (const auto time : times.latest) enqueue({time, 0, catches_up, ctx_.now});
    plan(rule, std::max(after, ctx_.now));
    return {};
  }

  void enqueue(const due& time) {
    if (state_.settings.overlap == overlap_policy::replace && !time.catch_up)
      skip_queued("a later time replaced it", [](const due& earlier) { return !earlier.catch_up; });
    if (state_.queue.size() < queue_max)
      add(queued{time});
    else
      add(skipped{time, "the queue was full", ctx_.now});
  }

  void skip_queued(const std::string& reason, bool (*is_dropped)(const due&)) {
    for (const auto& time : std::vector(state_.queue))
      if (is_dropped(time)) add(skipped{time, reason, ctx_.now});
  }

  const input_encoder& encode_input_;
  state& state_;
  const runtime::context& ctx_;
  std::vector<event> events_;
};

}  // namespace

result<std::vector<event>> decide(const input_encoder& encode_input, state& current, const command& cmd,
                                  const runtime::context& ctx) {
  decision handler(encode_input, current, ctx);
  BV_TRY(std::visit(handler, cmd));
  return handler.finish();
}

}  // namespace bv::sagas::schedule
