// The handler runs the function from its start for every decision. It reports the targets of the steps that it has
// replayed, and the node compares them with the stored ones, so a handler needs no knowledge of signatures.
#include "tools/server/remote/remote_workflow.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/trace_context.hpp"
#include "protocols/edge/json_text.hpp"
#include "sagas/engine/core.hpp"
#include "tools/server/remote/run_history.hpp"
#include "tools/server/remote/workflow_response.hpp"

namespace bv::remote {
namespace {

/// A handler responds to `execute` at once, so a code step holds up no batch and no connection. The node asks again
/// after this part of the time for which the code has run, within these bounds.
constexpr int poll_pause_divisor = 4;
constexpr std::chrono::milliseconds poll_pause_min{1}, poll_pause_max{250};
/// How long workflow::execute() polls before it reports that the code is still running.
constexpr std::chrono::milliseconds poll_pauses_max{800};

/// An object that is still open, with the members that identify a run.
edge::json_text begin_run_call(std::string_view op, const remote_function& function, const entity_key& run) {
  edge::json_text out;
  out.open('{').text("op", op).text("tenant", run.tenant()).text("saga", function.saga);
  out.number("version", function.version).text("run", run.id());
  return out;
}

/// One run's history in the form in which the handler replays it.
class replayed_run {
 public:
  replayed_run(std::shared_ptr<const remote_function> function, entity_key run, sagas::saga_input input)
      : function_(std::move(function)), run_(std::move(run)), input_(std::move(input)) {}

  /// Converts the steps that are new since the previous call.
  result<void> update(const sagas::run::state& state) {
    // A reader of an earlier response may still use the outline on another thread.
    const auto outline = std::make_shared<run_outline>(*outline_);
    outline_ = outline;
    auto& outlined = outline->state.history;
    while (outlined.size() < state.history.size()) {
      const auto& record = state.history[outlined.size()];
      BV_ASSIGN(const auto json,
                record_json(*function_->context.known, record, sagas::workflow_time(state, outlined.size() + 1)));
      history_.append(history_.empty() ? "" : ",").append(json);
      auto& plan = outlined.emplace_back().plan;
      plan.signature = record.plan.signature;
      plan.source = record.plan.source;
      plan.calls.resize(record.plan.calls.size());
      outline->past_point_of_no_return = outline->past_point_of_no_return || record.plan.point_of_no_return;
    }
    outline->now = sagas::workflow_time(state, state.history.size());
    return {};
  }

  /// An object that is still open, with all that the function needs to reach its next step.
  [[nodiscard]] edge::json_text begin_call(std::string_view op, const sagas::run::state& state) const {
    auto out = begin_run_call(op, *function_, run_);
    out.number("iteration", state.iteration);
    if (state.owner) out.text("owner", *state.owner);
    if (!state.trace.empty()) out.text("traceparent", traceparent_in(state.trace));
    if (const auto tracestate = tracestate_in(state.trace); !tracestate.empty()) out.text("tracestate", tracestate);
    out.text("startedAt", to_rfc3339(sagas::workflow_time(state, 0)));
    out.raw("input", *static_cast<const std::string*>(input_.get())).raw("history", "[" + history_ + "]");
    if (state.replans) out.flag("replans", true);
    if (state.patches.empty()) return out;
    out.open('[', "patches");
    for (const auto& patch : state.patches)
      out.open('{').text("name", patch.name).number("step", patch.step).close('}');
    out.close(']');
    return out;
  }

  /// Reads a response to `resume` on any thread. It does not own the link.
  [[nodiscard]] auto decision_reader() const {
    const auto& context = function_->context;
    return [known = context.known, types = context.types, input = function_->input, run = outline_](
               const schema::json_node& response) { return read_decision(*known, *input, *run, response); };
  }

  [[nodiscard]] const handler_context& context() const { return function_->context; }
  [[nodiscard]] std::string name() const { return "the function of " + run_.text(); }

 private:
  const std::shared_ptr<const remote_function> function_;
  const entity_key run_;
  const sagas::saga_input input_;
  std::shared_ptr<const run_outline> outline_ = std::make_shared<run_outline>();
  std::string history_;  ///< the steps of the outline as elements of a JSON array
};

/// A call that carries the outcomes of the step that is being compensated. The types of these outcomes follow from that
/// step's calls, which the engine does not pass, so a plain `resume` asks for the step first.
struct call_with_outcomes {
  std::shared_ptr<const catalog> known;
  edge::json_text call;  ///< an object that is still open
  std::vector<sagas::run::outcome> outcomes;
  bool is_sent = false;

  result<std::string> finish(const sagas::step_request& step) {
    is_sent = true;
    BV_ASSIGN(const auto json, compensated_outcomes_json(*known, step, outcomes));
    return call.raw("outcomes", json).close('}').take();
  }
};

class remote_session final : public sagas::workflow_session {
 public:
  explicit remote_session(replayed_run run) : run_(std::move(run)) {}

  void resume(const sagas::run::state& state, sagas::decision_handler done) override {
    if (auto updated = run_.update(state); !updated) return done(failure(updated.error()));
    run_.context().ask<sagas::workflow_decision>(run_.name(), run_.begin_call("resume", state).close('}').take(),
                                                 run_.decision_reader(), std::move(done));
  }

  void plan_compensation(const sagas::run::state& before, const std::vector<sagas::run::outcome>& outcomes,
                         sagas::decision_handler done) override {
    if (auto updated = run_.update(before); !updated) return done(failure(updated.error()));
    auto call = run_.begin_call("resume", before);
    const auto second = std::make_shared<call_with_outcomes>(call_with_outcomes{run_.context().known, call, outcomes});
    const auto next = std::make_shared<follow_up>();
    const auto read = [read_step = run_.decision_reader(), second,
                       next](const schema::json_node& response) -> result<sagas::workflow_decision> {
      BV_ASSIGN(auto decision, read_step(response));
      const auto* const step = std::get_if<sagas::step_request>(&decision);
      const auto needs_result = [](const auto& compensation) { return compensation && compensation->needs_result; };
      if (step && !second->is_sent && std::ranges::any_of(step->compensations, needs_result)) {
        BV_ASSIGN(next->object, second->finish(*step));
      }
      return decision;
    };
    run_.context().ask<sagas::workflow_decision>(run_.name(), call.close('}').take(), read, std::move(done), next);
  }

 private:
  replayed_run run_;
};

edge::json_text& add_attempt(edge::json_text& call, const sagas::code_request& request) {
  return call.text("key", request.key).number("attempt", request.attempt);
}

/// Reads the responses to `execute` and `poll`, and polls again while the code runs.
struct execution_reader {
  std::string poll;
  std::shared_ptr<follow_up> next = std::make_shared<follow_up>();
  std::chrono::milliseconds pauses{};

  result<sagas::code_progress> read(const schema::json_node& response) {
    BV_ASSIGN(auto report, read_execution(response));
    if (!report.progress.has_ended && pauses < poll_pauses_max) {
      *next = {poll, std::clamp(report.elapsed / poll_pause_divisor, poll_pause_min, poll_pause_max)};
      pauses += next->pause;
    }
    return std::move(report.progress);
  }
};

/// A handler that lacks the saga's version is waited for like one that is down, without using up attempts.
sagas::code_handler waiting_for_version(sagas::code_handler done) {
  return [done = std::move(done)](result<sagas::code_progress> progress) {
    if (!progress && progress.error().code == "handler_mismatch") progress.error().code = "handler_unavailable";
    done(std::move(progress));
  };
}

class remote_workflow final : public sagas::workflow {
 public:
  explicit remote_workflow(remote_function function)
      : function_(std::make_shared<const remote_function>(std::move(function))) {}

  std::unique_ptr<sagas::workflow_session> open(const entity_key& run, sagas::saga_input input) const override {
    return std::make_unique<remote_session>(replayed_run(function_, run, std::move(input)));
  }
  [[nodiscard]] bool is_remote() const override { return true; }

  void execute(const entity_key& run, const sagas::saga_input& input, const sagas::run::state& before,
               const std::vector<sagas::run::outcome>& outcomes, const sagas::code_request& request,
               const sagas::code_handler& done) const override {
    auto poll = begin_run_call("poll", *function_, run);
    add_attempt(poll, request).flag("cancels", request.cancels).close('}');
    const auto reader = std::make_shared<execution_reader>(execution_reader{poll.take()});
    const auto ask = [&](std::string object, auto read) {
      function_->context.ask<sagas::code_progress>("the code step " + request.name + " of " + run.text(),
                                                   std::move(object), std::move(read), waiting_for_version(done),
                                                   reader->next);
    };
    const auto read_progress = [reader](const schema::json_node& response) { return reader->read(response); };
    if (request.is_poll) return ask(reader->poll, read_progress);

    replayed_run replayed(function_, run, input);
    if (auto updated = replayed.update(before); !updated) return done(failure(updated.error()));
    auto call = replayed.begin_call("execute", before);
    add_attempt(call, request).text("name", request.name).number("call", request.call);
    call.flag("compensation", request.compensation);
    if (!request.heartbeat.empty()) call.text("heartbeat", request.heartbeat);
    if (!request.compensation) return ask(call.close('}').take(), read_progress);

    const auto second =
        std::make_shared<call_with_outcomes>(call_with_outcomes{function_->context.known, std::move(call), outcomes});
    ask(replayed.begin_call("resume", before).close('}').take(),
        [read_step = replayed.decision_reader(), second,
         reader](const schema::json_node& response) -> result<sagas::code_progress> {
          if (second->is_sent) return reader->read(response);
          const auto decision = read_step(response);
          if (!decision && decision.error().code == "saga_diverged") return failure(decision.error());
          if (!decision) return failure(code_step_diverged(describe(decision.error())));
          const auto* const step = std::get_if<sagas::step_request>(&*decision);
          if (!step) return failure(code_step_diverged("it ends before that step"));
          BV_ASSIGN(reader->next->object, second->finish(*step));
          return sagas::code_progress{};
        });
  }

 private:
  const std::shared_ptr<const remote_function> function_;
};

}  // namespace

std::shared_ptr<const sagas::workflow> make_remote_workflow(remote_function function) {
  return std::make_shared<const remote_workflow>(std::move(function));
}

}  // namespace bv::remote
