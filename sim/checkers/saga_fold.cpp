#include "sim/checkers/saga_fold.hpp"

#include <algorithm>

#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

class reader {
 public:
  explicit reader(saga_facts& now) : now_(now) {}

  std::string operator()(const sagas::run::started& fact) {
    if (now_.status != sagas::run::status::unstarted) return "is started twice";
    now_.definition = fact.definition;
    now_.version = fact.version;
    now_.input = fact.input;
    now_.steps = fact.steps;
    now_.is_workflow = fact.steps.empty();
    now_.times_done.resize(fact.steps.size());
    now_.times_undone.resize(fact.steps.size());
    now_.started_at = fact.at;
    now_.deadline_at = fact.deadline_at;
    now_.status = sagas::run::status::running;
    begin(fact.next);
    return {};
  }
  std::string operator()(const sagas::run::restarted& fact) {
    auto wrong = now_.over() ? std::string() : "restarts while it is " + status_name();
    auto unread = std::move(now_.pending_signal_counts);
    now_ = {};
    now_.was_restarted = true;
    now_.pending_signal_counts = std::move(unread);
    (*this)(fact.start);
    return wrong;
  }
  std::string operator()(const sagas::run::step_done& fact) {
    const auto wrong = in(sagas::run::status::running, "runs step " + name_of(fact.step), fact.step);
    if (fact.step >= now_.steps.size()) return wrong;
    now_.current = fact.step + 1u;
    begin(fact.next);
    return ++now_.times_done[fact.step] > 1 ? "runs step " + name_of(fact.step) + " twice" : wrong;
  }
  std::string operator()(const sagas::run::step_undone& fact) {
    const auto wrong = in(sagas::run::status::compensating, "compensates step " + name_of(fact.step), fact.step);
    if (fact.step >= now_.steps.size()) return wrong;
    if (fact.step > 0) now_.current = fact.step - 1u;
    return ++now_.times_undone[fact.step] > 1 ? "compensates step " + name_of(fact.step) + " twice" : wrong;
  }
  std::string operator()(const sagas::run::compensation_began& fact) {
    auto wrong = in(sagas::run::status::running, "starts compensating", now_.current);
    // A call that was rejected had no effect, so the saga may still turn back.
    if (now_.point_of_no_return_passed && fact.refused.empty())
      wrong = "starts compensating after its point of no return";
    if (now_.is_workflow && fact.from + 1U < now_.steps.size())
      wrong = "starts compensating without its last step " + name_of(static_cast<std::uint32_t>(now_.steps.size() - 1));
    now_.status = sagas::run::status::compensating;
    now_.current = fact.from;
    begin({});
    return wrong;
  }
  std::string operator()(const sagas::run::completed&) {
    const auto wrong = in(sagas::run::status::running, "completes", static_cast<std::uint32_t>(now_.steps.size()));
    return end(sagas::run::status::completed, wrong);
  }
  std::string operator()(const sagas::run::compensated& fact) {
    auto wrong = in(sagas::run::status::compensating, "is compensated", now_.current);
    if (!now_.times_undone.empty() && now_.times_undone.front() == 0)
      wrong = "finishes compensating before its first step is compensated";
    return end(
        fact.cause == sagas::run::cause::cancel ? sagas::run::status::cancelled : sagas::run::status::compensated,
        wrong);
  }
  std::string operator()(const sagas::run::parked& fact) {
    const bool at_work = now_.status == sagas::run::status::running || now_.status == sagas::run::status::compensating;
    const auto wrong = at_work ? std::string() : "is parked while it is " + status_name();
    now_.status = sagas::run::status::parked;
    now_.was_parked = true;
    now_.fault = fact.fault;
    return wrong;
  }
  std::string operator()(const sagas::run::redriven& fact) {
    const auto wrong = in(sagas::run::status::parked, "is redriven", now_.current);
    now_.status = fact.into;
    return wrong;
  }
  std::string operator()(const sagas::run::discarded&) {
    return end(sagas::run::status::discarded, in(sagas::run::status::parked, "is discarded", now_.current));
  }
  std::string operator()(const sagas::run::attempt_failed& fact) {
    if (now_.status == sagas::run::status::running || now_.status == sagas::run::status::compensating) return {};
    return "fails at step " + name_of(fact.step) + " while it is " + status_name();
  }
  std::string operator()(const sagas::run::signalled& fact) {
    ++now_.pending_signal_counts[fact.signal.name];
    return alive("is signalled");
  }
  std::string operator()(const sagas::run::member_ended& fact) {
    if (fact.member.step == now_.current) {
      const bool wins = now_.step_races_calls && fact.member.status == sagas::run::status::completed;
      now_.awaited_calls.erase(fact.member.branch);
      if (wins) now_.awaited_calls.clear();
    }
    return alive("is notified of a member's end");
  }
  std::string operator()(const sagas::run::joined&) { return {}; }
  std::string operator()(const sagas::run::followers_informed&) {
    return now_.over() || now_.was_restarted ? std::string()
                                             : "notifies its followers of its end while it is " + status_name();
  }
  std::string operator()(const sagas::run::step_planned& fact) {
    auto wrong = in(sagas::run::status::running, "plans step '" + fact.name + "'", fact.step);
    if (fact.step < now_.steps.size() && !now_.was_parked) wrong = "plans step " + name_of(fact.step) + " twice";
    if (fact.step >= now_.steps.size()) resize_steps(fact.step + 1U);
    now_.steps[fact.step] = fact.name;
    const auto& plan = fact.plan;
    begin({.timeout_at = plan.timeout_ns > 0 ? fact.at + duration{plan.timeout_ns} : timestamp{},
           .point_of_no_return = plan.point_of_no_return});
    now_.step_returns_faults = plan.returns_faults;
    now_.step_races_calls = plan.race && !plan.calls.empty();
    now_.awaited_signals = plan.signals;
    now_.waits_until = plan.until;
    return wrong;
  }
  std::string operator()(const sagas::run::step_ended& fact) {
    auto wrong = fact.step < now_.steps.size() ? take_signal(fact) : "ends a step that it has not planned";
    auto misplaced = (*this)(sagas::run::step_done{fact.step, {}, {}, fact.at});
    return misplaced.empty() ? wrong : misplaced;
  }
  std::string operator()(const sagas::run::sagas_awaited& fact) {
    now_.awaited_calls = {fact.calls.begin(), fact.calls.end()};
    // A compensation that needs a call's result first stores the outcome of that call.
    if (now_.status == sagas::run::status::compensating) return {};
    return in(sagas::run::status::running, "waits for other sagas", now_.current);
  }
  std::string operator()(const sagas::run::continued& fact) {
    auto wrong = in(sagas::run::status::running, "continues", static_cast<std::uint32_t>(now_.steps.size()));
    resize_steps(0);
    now_.current = 0;
    now_.input = fact.input;
    now_.point_of_no_return_passed = false;
    return wrong;
  }
  std::string operator()(const sagas::run::returned&) { return alive("returns"); }
  std::string operator()(const sagas::run::delayed&) { return alive("is delayed"); }
  std::string operator()(const sagas::run::callback_created& fact) {
    const auto pending = std::exchange(now_.pending_signal_counts[fact.signal], 0);
    possibly_dropped(fact.signal) += pending;
    return alive("creates a callback URL");
  }
  std::string operator()(const sagas::run::callback_used&) { return alive("gets a callback"); }
  std::string operator()(const sagas::run::signalled_early&) {
    return now_.status == sagas::run::status::unstarted ? "" : "stores an early signal while it is " + status_name();
  }
  std::string operator()(const sagas::run::child_restarted& fact) {
    now_.awaited_calls.clear();
    if (now_.status == sagas::run::status::parked) return {};  // by a redrive
    return in(sagas::run::status::running, "restarts a child", fact.step);
  }
  std::string operator()(const sagas::run::compensation_planned& fact) {
    return in(sagas::run::status::compensating, "plans the compensation of step " + name_of(fact.step), fact.step);
  }
  std::string operator()(const sagas::run::repaired&) {
    return in(sagas::run::status::parked, "is repaired", now_.current);
  }
  std::string operator()(const sagas::run::published&) { return alive("publishes a status"); }
  std::string operator()(const sagas::run::attributes_changed&) { return alive("changes its attributes"); }
  std::string operator()(const sagas::run::participant_added&) { return alive("admits a user"); }
  std::string operator()(const sagas::run::patched&) { return alive("follows a patch"); }
  std::string operator()(const sagas::run::heartbeat_recorded&) { return alive("records a heartbeat"); }
  std::string operator()(const sagas::run::responded&) { return {}; }
  std::string operator()(const sagas::run::children_informed&) { return {}; }

 private:
  void resize_steps(std::size_t count) {
    now_.steps.resize(count);
    now_.times_done.resize(count);
    now_.times_undone.resize(count);
  }
  /// A new callback URL can drop pending signals. They are counted under a key that is not a signal name.
  std::size_t& possibly_dropped(const std::string& name) { return now_.pending_signal_counts["?" + name]; }
  std::string take_signal(const sagas::run::step_ended& fact) {
    if (now_.awaited_signals.empty() || fact.outcomes.empty() || fact.outcomes.back().name.empty()) return {};
    const auto& name = fact.outcomes.back().name;  // a race has the outcomes of its calls first
    auto& certain = now_.pending_signal_counts[name];
    auto& pending = certain > 0 ? certain : possibly_dropped(name);
    if (pending == 0) return "receives the signal '" + name + "' more often than it was sent";
    --pending;
    return {};
  }
  [[nodiscard]] std::string status_name() const { return std::string(to_string(now_.status)); }
  [[nodiscard]] std::string name_of(std::uint32_t step) const {
    return step < now_.steps.size() ? "'" + now_.steps[step] + "'" : std::to_string(step);
  }
  [[nodiscard]] std::string in(sagas::run::status must, const std::string& what, std::uint32_t step) const {
    if (now_.status != must) return what + " while it is " + status_name();
    if (step != now_.current) return what + " while it is at step " + name_of(now_.current);
    return {};
  }
  [[nodiscard]] std::string alive(const std::string& what) const {
    return now_.over() || now_.status == sagas::run::status::unstarted ? what + " while it is " + status_name()
                                                                       : std::string();
  }
  void begin(const sagas::run::next& next) {
    now_.step_timeout_at = next.timeout_at;
    now_.point_of_no_return_passed = now_.point_of_no_return_passed || next.point_of_no_return;
    now_.step_returns_faults = now_.step_races_calls = false;
    now_.awaited_signals.clear();
    now_.waits_until = {};
    now_.awaited_calls.clear();
  }
  std::string end(sagas::run::status how, std::string wrong) {
    now_.status = how;
    return wrong;
  }

  saga_facts& now_;
};

}  // namespace

timestamp saga_facts::due() const {
  if (status != sagas::run::status::running) return {};
  auto earliest = waits_until;
  const auto consider = [&](timestamp at) {
    if (at != timestamp{} && (earliest == timestamp{} || at < earliest)) earliest = at;
  };
  if (!point_of_no_return_passed) consider(deadline_at);
  if (!point_of_no_return_passed || step_returns_faults) consider(step_timeout_at);
  return earliest;
}

bool saga_facts::waits() const {
  if (status != sagas::run::status::running) return false;
  const auto is_pending = [&](const std::string& name) {
    const auto count = pending_signal_counts.find(name);
    return count != pending_signal_counts.end() && count->second > 0;
  };
  if (std::ranges::any_of(awaited_signals, is_pending)) return false;
  if (step_races_calls) return !awaited_calls.empty();
  return !awaited_signals.empty() || waits_until != timestamp{} || !awaited_calls.empty();
}

bool saga_facts::over() const {
  return status == sagas::run::status::completed || status == sagas::run::status::compensated ||
         status == sagas::run::status::cancelled || status == sagas::run::status::discarded;
}

std::string fold(saga_facts& now, const sagas::run::event& happened) { return std::visit(reader(now), happened); }

}  // namespace bv::sim
