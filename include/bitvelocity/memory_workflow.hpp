// One run of a workflow without a node, for unit tests. The test supplies the result of each step.
//
//     bv::memory_workflow run(rental_saga(), "r1", ride{"b1", "ada"});
//     run.expect(bv::to<bike::contract>("b1", bike::take{"ada"})).accept<bike::contract>({bike::taken{"ada"}});
//     run.expect(bv::to_http("locks", "POST", {"locks", "b1", "unlock"})).fail("http_409");
//     CHECK(run.status() == "compensated");
//
// A function that does not fit the current step throws `std::logic_error`, which fails the test.
#pragma once

#include <bitvelocity/workflow.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sagas/engine/workflow/workflow.hpp"

namespace bv {

/// It has no retries, restarts of children, timeouts of calls, deadline or contracts of other languages.
/// Callback URLs are "callback:SIGNAL".
class memory_workflow {
 public:
  template <class Input>
  memory_workflow(saga_definition definition, std::string_view id, const Input& input, timestamp now = {}) {
    const auto request = bv::to_saga(definition.name, std::string(id), input);
    start(std::move(definition), request, now);
  }

  /// Checks the next call that needs a result. The calls of one step get their results in order.
  memory_workflow& expect(const call& expected);

  /// That call succeeds without a response. For a state, the entity does not exist.
  memory_workflow& accept();
  /// A command succeeds with these events.
  template <class Contract>
  memory_workflow& accept(const std::vector<typename Contract::event_type>& events) {
    sagas::run::outcome accepted{.version = events.size()};
    accepted.events.reserve(events.size());
    for (const auto& event : events) accepted.events.push_back(Contract::encode(event));
    return finish_call(std::move(accepted));
  }
  memory_workflow& accept(const std::vector<named_event>& events);
  /// The response of a query or a service, or a state.
  template <schema::reflected Response>
  memory_workflow& respond(const Response& response) {
    return finish_call({.body = encode(response), .version = 1});
  }
  /// The same for a call by name, or a saga's output.
  memory_workflow& respond_json(const json_text& response);
  /// A status of 400 or more is a rejection.
  memory_workflow& respond_http(const http_response& response);
  /// The call is rejected.
  memory_workflow& fail(std::string code, std::string message = {});

  /// Ends a wait or a race with this signal, after `delay`.
  memory_workflow& signal(std::string name, std::string payload = {}, duration delay = {});
  /// Ends a wait, a race or a sleep at its time.
  memory_workflow& time_out();

  /// "running", "completed", "compensated" or "parked".
  [[nodiscard]] std::string status() const;
  /// Why the run was compensated or parked.
  [[nodiscard]] const error& fault() const { return fault_; }
  [[nodiscard]] const json_text& output() const { return output_; }
  /// The calls that compensate the steps so far, in the order in which they would be made.
  [[nodiscard]] std::vector<call> compensations() const { return {compensations_.rbegin(), compensations_.rend()}; }
  /// The status that the function has published last; empty if there is none.
  [[nodiscard]] json_text published() const { return json_text(state_.published.value_or("")); }
  /// Empty if the function has not set it.
  [[nodiscard]] std::string attribute(std::string_view name) const;
  /// The function's response to the last signal, if it has given one.
  [[nodiscard]] const std::optional<result<json_text>>& signal_response() const { return signal_response_; }
  [[nodiscard]] timestamp now() const { return now_; }
  [[nodiscard]] std::uint64_t iteration() const { return state_.iteration; }

  /// For tests whose types are known only at run time: starts the run that `request` names, with its owner.
  memory_workflow(saga_definition definition, const call& request, timestamp now) {
    state_.owner = request.owner;
    start(std::move(definition), request, now);
  }
  /// The next call that needs a result, and a way to supply any result.
  [[nodiscard]] const call& next_call() const;
  memory_workflow& finish_call(sagas::run::outcome outcome);

 private:
  void start(saga_definition definition, const call& request, timestamp now);
  void resume();
  bool follow(sagas::workflow_decision decision);
  void end(sagas::run::status status, error cause);
  void end_wait(sagas::run::outcome ending);
  void add_compensations();
  void apply(const sagas::run::update& update);
  void record_step();
  [[nodiscard]] std::unique_ptr<sagas::workflow_session> open_session() const;

  saga_definition definition_;
  std::string id_;
  sagas::run::state state_;
  timestamp now_;
  sagas::step_request step_;
  std::vector<sagas::run::outcome> outcomes_;  ///< of step_
  std::vector<call> compensations_;
  bool past_point_of_no_return_ = false;
  error fault_;
  json_text output_;
  std::uint64_t signals_ = 0;
  std::optional<result<json_text>> signal_response_;
};

}  // namespace bv
