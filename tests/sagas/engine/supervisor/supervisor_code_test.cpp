#include <doctest/doctest.h>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// A workflow of one code step. `respond` answers each request for it a second later.
struct code_world {
  struct coded_workflow final : workflow {
    [[nodiscard]] std::unique_ptr<workflow_session> open(const entity_key&, saga_input) const override {
      return std::make_unique<test_session>(
          [this](test_run& run) { return workflow_result{run.step(step).at(0).body}; }, decision_courier(), "");
    }
    void execute(const entity_key&, const saga_input&, const run::state&, const std::vector<run::outcome>&,
                 const code_request& request, const code_handler& done) const override {
      owner->requests.push_back(request);
      owner->world.after(1s, [this, request, done] { done(owner->respond(request)); });
    }
    step_request step;
    code_world* owner = nullptr;
  };

  explicit code_world(step_request step) : world({coded(std::move(step))}) { start_workflow(world, "import"); }

  definition coded(step_request step) {
    const auto function = std::make_shared<coded_workflow>();
    function->step = std::move(step);
    function->step.calls = {call{call::target::code, "rows"}};
    function->owner = this;
    auto made = workflow_of("import", {});
    made.function = function;
    observed = function;
    return made;
  }

  std::function<result<code_progress>(const code_request&)> respond;
  std::vector<code_request> requests;
  std::weak_ptr<const workflow> observed;
  saga_world world;
};

// A remote workflow owns the threads that run its callbacks. If a callback were its last owner, a thread would join itself.
TEST_CASE("code steps: a pending request does not own its workflow") {
  code_world code({});
  long owners_while_pending = 0;
  code.respond = [&](const code_request&) {
    owners_while_pending = code.observed.use_count();
    return code_progress{.has_ended = true};
  };
  code.world.run_for(10s);
  REQUIRE(code.requests.size() == 1);
  CHECK(owners_while_pending == code.observed.use_count());
}

TEST_CASE("code steps: an attempt whose heartbeats stop is retried from its last details, under the same key") {
  code_world code({.heartbeat_timeout = 5s});
  std::uint64_t heartbeats = 0;
  code.respond = [&](const code_request& request) {
    if (request.attempt == 2) return code_progress{.has_ended = true, .result = request.heartbeat};
    heartbeats = std::min<std::uint64_t>(heartbeats + 1, 100);  // for longer than the default timeout
    return code_progress{.heartbeats = heartbeats, .heartbeat = std::to_string(heartbeats)};
  };
  code.world.run_until_quiet();
  CHECK(ending_of(code.world, "import-1") == "completed 100");
  CHECK(code.requests.front().key == code.requests.back().key);
  CHECK(std::ranges::count(code.requests, false, &code_request::is_poll) == 2);
}

TEST_CASE("code steps: the details of a heartbeat survive a crash") {
  code_world code({});
  code.respond = [](const code_request&) { return code_progress{.heartbeats = 1, .heartbeat = "7"}; };
  code.world.run_for(1500ms);
  code.world.crash();
  code.world.run_for(100ms);
  CHECK_FALSE(code.requests.back().is_poll);
  CHECK(code.requests.back().attempt == 1);
  CHECK(code.requests.back().heartbeat == "7");
}

TEST_CASE("code steps: code that never ends times out") {
  code_world code({.retry = no_retry()});
  code.respond = [](const code_request&) { return code_progress{}; };
  code.world.run_until_quiet();
  CHECK(ending_of(code.world, "import-1") == "compensated code_timeout");
}

TEST_CASE("code steps: a cancellation asks the code to stop, and the compensation waits for that") {
  code_world code({.compensations = {call{call::target::code, "undo"}}});
  code.respond = [](const code_request& request) { return code_progress{request.cancels || request.compensation}; };
  code.world.run_for(1500ms);
  REQUIRE(code.world.tell("import-1", run::cancel{}));
  code.world.run_until_quiet();
  REQUIRE(code.requests.size() == 4);
  CHECK(code.requests[2].cancels);
  CHECK(code.requests[3].compensation);
  CHECK(code.world.status("import-1") == run::status::cancelled);
}

}  // namespace
}  // namespace bv::sagas::testing
