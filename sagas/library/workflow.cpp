// Runs a C++ workflow function for the engine. Each resume() calls the function from its start. An operation whose step
// is stored returns the stored outcome. The first new step is the decision: it is kept in the workflow_execution, and
// the function is left by an exception. Whatever the function does after that, the decision stands.
#include <algorithm>
#include <bitvelocity/workflow.hpp>
#include <stdexcept>

#include "base/schema/json/json.hpp"
#include "base/schema/tombstone.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/linking/link_domains.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv {
namespace {

using shared_contracts = std::shared_ptr<const sagas::contract_directory>;

/// Not a std::exception, so that a workflow's own handlers do not catch it.
struct workflow_suspension {};

/// Keeps `now + length` representable.
constexpr duration workflow_wait_max = std::chrono::years{100};

std::string file_and_line(const std::source_location& line) {
  const std::string_view path = line.file_name();
  return std::string(path.substr(path.rfind('/') + 1)) + ":" + std::to_string(line.line());
}

template <class Options>
sagas::step_request calling_step(std::vector<call> requests, Options& options, bool returns_faults) {
  return {.name = std::move(options.name),
          .calls = std::move(requests),
          .returns_faults = returns_faults,
          .retry = options.retry,
          .timeout = options.timeout,
          .attempt_timeout = options.attempt_timeout,
          .accepted_codes = std::move(options.compensation_accepts)};
}

/// A step with the function that builds its compensations, which may be null.
struct requested_step : sagas::step_request {
  decltype(all_options::compensate_with) compensate_with = {};
};

requested_step single_step(call request, step_options options, bool returns_faults) {
  requested_step step{calling_step({std::move(request)}, options, returns_faults)};
  if (options.compensate) step.compensations.push_back(std::move(options.compensate));
  if (auto& build = options.compensate_with)
    step.compensate_with = [build = std::move(build)](const call_result& done, std::size_t) { return build(done); };
  return step;
}

requested_step concurrent_step(std::vector<call> requests, all_options options, bool returns_faults) {
  if (!options.compensate.empty() && options.compensate.size() != requests.size())
    throw std::invalid_argument("`compensate` needs one element for each call; use std::nullopt for none");
  requested_step step{calling_step(std::move(requests), options, returns_faults), std::move(options.compensate_with)};
  step.compensations = std::move(options.compensate);
  step.max_concurrency = options.max_concurrency;
  return step;
}

}  // namespace

/// One call of a workflow function.
class detail::workflow_execution {
 public:
  workflow_execution(const entity_key& run, const sagas::run::state& state, const workflow_function& function,
                     shared_contracts contracts, const std::vector<sagas::run::outcome>* compensated)
      : run_(run), state_(state), function_(function), contracts_(std::move(contracts)), compensated_(compensated) {}

  result<sagas::workflow_decision> decide(const void* input) {
    const auto title = [this] { return "saga " + std::string(run_.id()); };
    const auto output = runtime::run_user_code(title, [&]() -> result<json_text> {
      workflow_run run(*this);
      try {
        return function_.call(run, input);
      } catch (const workflow_suspension&) {
        return json_text();
      }
    });
    if (decision_) return *std::move(decision_);
    if (!output) {
      auto thrown = output.error();
      if (latest_ != nullptr) thrown.message += " after the step at " + latest_source_;
      return failure(std::move(thrown));
    }
    BV_TRY(replay_.finish(state_, file_and_line(function_.registered_at)));
    return sagas::workflow_result{output->text(), replay_.update()};
  }

  /// The outcomes of a stored step. Does not return if the step is new.
  const std::vector<sagas::run::outcome>& perform(sagas::step_request& step, const std::source_location& line) {
    if (decision_) throw workflow_suspension{};
    step.source = file_and_line(line);
    if (contracts_)
      for (auto& request : step.calls) contracts_->encode_body(request);
    const auto stored = replay_.next(state_, step);
    if (!stored) leave(failure(stored.error()));
    if (*stored == nullptr) leave(checked(std::move(step)));
    latest_ = *stored;
    latest_source_ = step.source;
    return latest_->outcomes;
  }

  std::vector<result<call_result>> try_calls(requested_step& step, const std::source_location& line) {
    std::vector<result<call_result>> results;
    if (step.calls.empty()) return results;
    if (step.compensate_with && !decision_ && replay_.position() >= state_.history.size()) add_compensations(step);
    const auto& outcomes = perform(step, line);
    results.reserve(step.calls.size());
    for (std::size_t i = 0; i < step.calls.size(); ++i) results.push_back(result_of(step.calls[i], outcomes.at(i)));
    return results;
  }

  /// A stored outcome has a fault here only if the code used try_call when the step ran.
  std::vector<call_result> calls(requested_step step, const std::source_location& line) {
    auto tried = try_calls(step, line);
    std::vector<call_result> results;
    results.reserve(tried.size());
    for (auto& outcome : tried) {
      if (!outcome) end(sagas::workflow_rejection{outcome.error().code, outcome.error().message}, line);
      results.push_back(*std::move(outcome));
    }
    return results;
  }

  [[noreturn]] void end(sagas::workflow_decision decision, const std::source_location& line) {
    if (const auto complete = replay_.finish(state_, file_and_line(line)); !complete) leave(failure(complete.error()));
    leave(std::move(decision));
  }

  [[nodiscard]] std::optional<http_response> rejected_response() const {
    if (latest_ == nullptr || latest_->outcomes.size() != 1) return std::nullopt;
    const auto& outcome = latest_->outcomes.front();
    http_response response;
    if (!outcome.fault || outcome.body.empty() || !decode(outcome.body, response)) return std::nullopt;
    return response;
  }

  [[nodiscard]] const entity_key& run() const { return run_; }
  [[nodiscard]] const sagas::run::state& state() const { return state_; }
  [[nodiscard]] timestamp now() const { return replay_.now(state_); }
  [[nodiscard]] sagas::replay& replay() { return replay_; }
  [[nodiscard]] const sagas::run::outcome& last_outcome() const { return latest_->outcomes.back(); }
  [[nodiscard]] const std::type_info& input_type() const { return *function_.input_type; }

 private:
  [[noreturn]] void leave(result<sagas::workflow_decision> decision) {
    if (decision) std::visit([this](auto& chosen) { chosen.update = replay_.update(); }, *decision);
    if (!decision_) decision_ = std::move(decision);
    throw workflow_suspension{};
  }

  void add_compensations(requested_step& step) const {
    if (!step.compensations.empty()) throw std::invalid_argument("a step has `compensate` or `compensate_with`");
    for (std::size_t i = 0; i < step.calls.size(); ++i) {
      auto& compensation = step.compensations.emplace_back(sagas::compensation_from_result());
      if (compensated_ == nullptr || i >= compensated_->size()) continue;
      const auto done = result_of(step.calls[i], (*compensated_)[i]);
      compensation = done ? step.compensate_with(*done, i) : std::nullopt;
    }
  }

  /// A step does not start with a compensation that cannot be made, or with a name that the node does not know.
  [[nodiscard]] result<sagas::workflow_decision> checked(sagas::step_request step) const {
    const auto parked = [&](const error& cause, const char* what) {
      return failure(error_kind::internal, cause.code, what + (" at " + step.source) + ": " + cause.message,
                     cause.context);
    };
    for (const auto& request : step.calls)
      if (request.fault && request.fault->kind == error_kind::internal) return parked(*request.fault, "the call");
    for (std::size_t i = 0; i < step.compensations.size(); ++i) {
      auto& compensation = step.compensations[i];
      if (step.calls[i].fault) compensation.reset();
      if (compensation && contracts_) contracts_->encode_body(*compensation);
      if (compensation && compensation->fault) return parked(*compensation->fault, "the compensation");
    }
    return step;
  }

  [[nodiscard]] result<call_result> result_of(const call& request, const sagas::run::outcome& outcome) const {
    if (const auto& fault = outcome.fault) return failure(error_kind_from(fault->kind), fault->code, fault->message);
    call_result made;
    made.target_ = request.to;
    made.target_name_ = request.name;
    made.outcome_ = outcome;
    made.contracts_ = contracts_;
    if (request.to == call::target::state && contracts_)
      if (const auto contract = contracts_->aggregate(request.name);
          contract && schema::is_gone(**contract, outcome.body))
        made.outcome_ = {};
    return made;
  }

  const entity_key& run_;
  const sagas::run::state& state_;
  const workflow_function& function_;
  const shared_contracts contracts_;                     ///< null in a memory_workflow, where calls by name stay JSON
  const std::vector<sagas::run::outcome>* compensated_;  ///< see workflow_session::plan_compensation(); may be null
  sagas::replay replay_;
  const sagas::run::step_record* latest_ = nullptr;
  std::string latest_source_;
  std::optional<result<sagas::workflow_decision>> decision_;
};

namespace {

class function_session final : public sagas::workflow_session {
 public:
  function_session(entity_key run, sagas::saga_input input, std::shared_ptr<const detail::workflow_function> function,
                   shared_contracts contracts)
      : run_(std::move(run)),
        input_(std::move(input)),
        function_(std::move(function)),
        contracts_(std::move(contracts)) {}

  void resume(const sagas::run::state& state, sagas::decision_handler done) override {
    done(detail::workflow_execution(run_, state, *function_, contracts_, nullptr).decide(input_.get()));
  }
  void plan_compensation(const sagas::run::state& before, const std::vector<sagas::run::outcome>& outcomes,
                         sagas::decision_handler done) override {
    done(detail::workflow_execution(run_, before, *function_, contracts_, &outcomes).decide(input_.get()));
  }

 private:
  const entity_key run_;
  const sagas::saga_input input_;
  const std::shared_ptr<const detail::workflow_function> function_;
  const shared_contracts contracts_;
};

class function_workflow final : public sagas::workflow, public sagas::linkable<sagas::workflow> {
 public:
  function_workflow(std::shared_ptr<const detail::workflow_function> function, shared_contracts contracts)
      : function_(std::move(function)), contracts_(std::move(contracts)) {}

  [[nodiscard]] std::unique_ptr<sagas::workflow_session> open(const entity_key& run,
                                                              sagas::saga_input input) const override {
    return std::make_unique<function_session>(run, std::move(input), function_, contracts_);
  }
  [[nodiscard]] result<std::shared_ptr<const sagas::workflow>> link(const shared_contracts& contracts,
                                                                    const runtime::note_handler&) const override {
    return std::make_shared<const function_workflow>(function_, contracts);
  }

 private:
  const std::shared_ptr<const detail::workflow_function> function_;
  const shared_contracts contracts_;
};

}  // namespace

// --- workflow_run ---

std::string workflow_run::id() const { return std::string(execution_.run().id()); }
std::uint64_t workflow_run::iteration() const { return execution_.state().iteration; }
std::string workflow_run::owner() const { return execution_.state().owner.value_or(""); }
timestamp workflow_run::now() const { return execution_.now(); }

call_result workflow_run::call(bv::call request, step_options options, location line) {
  return std::move(execution_.calls(single_step(std::move(request), std::move(options), false), line).front());
}

result<call_result> workflow_run::try_call(bv::call request, step_options options, location line) {
  auto step = single_step(std::move(request), std::move(options), true);
  return std::move(execution_.try_calls(step, line).front());
}

std::optional<http_response> workflow_run::rejected_response() const { return execution_.rejected_response(); }

std::vector<call_result> workflow_run::all(std::vector<bv::call> requests, all_options options, location line) {
  return execution_.calls(concurrent_step(std::move(requests), std::move(options), false), line);
}

std::vector<result<call_result>> workflow_run::try_all(std::vector<bv::call> requests, all_options options,
                                                       location line) {
  auto step = concurrent_step(std::move(requests), std::move(options), true);
  return execution_.try_calls(step, line);
}

race_result workflow_run::race(std::vector<bv::call> requests, race_options options, location line) {
  if (requests.empty()) throw std::invalid_argument("a race needs at least one call; use wait() for signals alone");
  auto step = concurrent_step(std::move(requests), std::move(options.calls), true);
  step.race = true;
  step.signals = std::move(options.signals);
  if (options.timeout)
    step.until = std::max(now() + std::clamp(*options.timeout, duration::zero(), workflow_wait_max), timestamp{1});
  auto results = execution_.try_calls(step, line);
  const auto& end = execution_.last_outcome();
  if (end.version > 0) return {.winner = end.version - 1, .result = *std::move(results.at(end.version - 1))};
  if (end.fault) return {.fault = error{error_kind_from(end.fault->kind), end.fault->code, end.fault->message}};
  return end.name.empty() ? race_result{} : race_result{.signal = saga_signal{end.name, end.body}};
}

saga_signal workflow_run::wait(std::vector<std::string> signals, location line) {
  if (signals.empty()) throw std::invalid_argument("a wait without a timeout needs at least one signal");
  sagas::step_request step{.signals = std::move(signals)};
  const auto& outcome = execution_.perform(step, line).at(0);
  return {outcome.name, outcome.body};
}

std::optional<saga_signal> workflow_run::wait(std::vector<std::string> signals, duration timeout, location line) {
  return wait(std::move(signals), now() + std::clamp(timeout, duration::zero(), workflow_wait_max), line);
}

std::optional<saga_signal> workflow_run::wait(std::vector<std::string> signals, timestamp until, location line) {
  sagas::step_request step{.signals = std::move(signals), .until = std::max(until, timestamp{1})};
  const auto& outcome = execution_.perform(step, line).at(0);
  if (outcome.name.empty()) return std::nullopt;
  return saga_signal{outcome.name, outcome.body};
}

void workflow_run::sleep(duration length, location line) { wait({}, length, line); }
void workflow_run::sleep_until(timestamp until, location line) { wait({}, until, line); }

std::string workflow_run::callback(std::string signal, location line) {
  if (signal.empty()) throw std::invalid_argument("a callback needs the name of a signal");
  sagas::step_request step{.callback = std::move(signal)};
  return execution_.perform(step, line).at(0).body;
}

void workflow_run::point_of_no_return(location line) {
  sagas::step_request step{.point_of_no_return = true};
  execution_.perform(step, line);
}

void workflow_run::publish(const json_text& status) {
  execution_.replay().publish(status.empty() ? "null" : status.text());
}

void workflow_run::set_attribute(std::string name, std::string value) {
  execution_.replay().set_attribute(std::move(name), std::move(value));
}

void workflow_run::admit(std::string user, std::vector<std::string> signals) {
  execution_.replay().admit({std::move(user), std::move(signals)});
}

std::string workflow_run::last_request() const { return execution_.replay().last_request(); }

void workflow_run::respond(const json_text& result, std::optional<std::string> request) {
  execution_.replay().respond({std::move(request).value_or(last_request()), result.text(), {}});
}

void workflow_run::reject_signal(std::string code, std::string message, std::optional<std::string> request) {
  execution_.replay().respond({std::move(request).value_or(last_request()),
                               {},
                               sagas::run::fault{{}, std::move(code), std::move(message), {}}});
}

bool workflow_run::patched(const std::string& name) { return execution_.replay().patched(execution_.state(), name); }
std::string workflow_run::uuid() { return execution_.replay().uuid(execution_.run(), execution_.state()); }
double workflow_run::random() { return execution_.replay().random(execution_.run(), execution_.state()); }

void workflow_run::continue_encoded(const std::type_info& type, bytes input, location line) {
  if (type != execution_.input_type())
    throw std::invalid_argument("continue_with at " + file_and_line(line) + " needs the workflow's own input type");
  execution_.end(sagas::workflow_continuation{std::move(input)}, line);
}

void workflow_run::reject(std::string code, std::string message, location line) {
  execution_.end(sagas::workflow_rejection{std::move(code), std::move(message)}, line);
}

workflow_builder::workflow_builder(saga_definition definition, detail::workflow_function function)
    : definition_(std::move(definition)) {
  definition_.deadline = {};
  definition_.function = std::make_shared<const function_workflow>(
      std::make_shared<const detail::workflow_function>(std::move(function)), nullptr);
}

}  // namespace bv
