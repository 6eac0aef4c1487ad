#include "sagas/engine/supervisor/saga_trace.hpp"

#include <doctest/doctest.h>

#include <map>
#include <set>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view start_traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
using span_paths = std::multiset<std::string>;

void start_traced(saga_world& world, const std::string& name, const bytes& input = {},
                  std::string_view traceparent = start_traceparent) {
  REQUIRE(world.tell(
      name + "-1", run::start{.definition = name, .input = input, .trace = std::string(traceparent), .owner = "ada"}));
}

/// "saga sale/step charge" for each distinct span ID. A missing parent appears as "?".
span_paths paths_of_spans(const saga_world& world) {
  std::map<std::uint64_t, runtime::finished_span> by_id;
  for (const auto& ended : world.tracing.recent()) by_id[ended->context.span_id] = ended;
  const auto root_id = parse_traceparent(start_traceparent).value().span_id;
  span_paths paths;
  for (const auto& [id, ended] : by_id) {
    auto path = ended->name;
    for (auto parent_id = ended->parent_id; parent_id != root_id;) {
      const auto parent = by_id.find(parent_id);
      path.insert(0, parent == by_id.end() ? "?/" : parent->second->name + "/");
      parent_id = parent == by_id.end() ? root_id : parent->second->parent_id;
    }
    paths.insert(path);
  }
  return paths;
}

runtime::span last_span_named(const saga_world& world, std::string_view name) {
  runtime::span found;
  for (const auto& ended : world.tracing.recent())
    if (ended->name == name) found = *ended;
  REQUIRE_FALSE(found.name.empty());
  return found;
}

/// Does not count attempts, which a crash repeats.
script bank_down_for(saga_world& world, duration outage) {
  return [&world, until = world.now() + outage](const seen_call& call) {
    return bank_says(call, world.now() < until ? reaction::fail() : reaction::ok());
  };
}

TEST_CASE("saga trace: steps, a retry and outside calls form a tree, and a service gets the span of its call") {
  saga_world world({sale()});
  world.add_service("bank");
  world.participants = bank_down_for(world, 50ms);
  start_traced(world, "sale", encode(two_fruits));
  world.run_until_quiet();
  const span_paths expected{"saga sale",
                            "saga sale/step reserve",
                            "saga sale/step charge",
                            "saga sale/step charge/call bank",
                            "saga sale/step charge/retry charge",
                            "saga sale/step charge/retry charge/call bank",
                            "saga sale/step ship",
                            "saga sale/step thank"};
  CHECK((paths_of_spans(world) == expected));
  CHECK(world.tracing.metrics().finished == expected.size());

  std::map<std::string, bool> failed_by_traceparent;
  for (const auto& ended : world.tracing.recent())
    if (ended->name == "call bank") failed_by_traceparent[ended->traceparent()] = ended->failed;
  for (const auto& call : world.calls())
    if (call.who == "bank") CHECK(failed_by_traceparent.at(call.request.trace) == (call.attempt == 1));

  const auto whole = last_span_named(world, "saga sale");
  CHECK(std::string(whole.text("bv.saga.status")) == "completed");
  CHECK(std::string(whole.text("bv.saga.business_id")) == "1");
  CHECK(std::string(whole.text(runtime::span_key::user_id)) == "ada");
}

TEST_CASE("saga trace: a rejected step is followed by compensations") {
  saga_world world({sale()});
  world.add_service("bank");
  world.participants = rejecting("charge B1");
  start_traced(world, "sale", encode(two_fruits));
  world.run_until_quiet();
  CHECK(paths_of_spans(world).count("saga sale/compensate reserve") == 1);
  CHECK(std::string(last_span_named(world, "step charge").text(runtime::span_key::rejection)) == "no_way");
  CHECK(std::string(last_span_named(world, "saga sale").text("bv.saga.status")) == "compensated");
}

TEST_CASE("saga trace: wherever the node crashes, the next supervisor completes the same tree") {
  for (int crash_at = 0, turns = 0; crash_at <= turns; ++crash_at) {
    CAPTURE(crash_at);
    saga_world world({sale()});
    world.add_service("bank");
    world.participants = bank_down_for(world, 50ms);
    start_traced(world, "sale", encode(two_fruits));
    turns = 0;
    do {
      if (turns++ == crash_at) world.crash();
    } while (world.step());
    const auto paths = paths_of_spans(world);
    for (const auto& path : paths) CHECK_MESSAGE(path.starts_with("saga sale"), path);
    for (const char* path : {"saga sale", "saga sale/step reserve", "saga sale/step charge", "saga sale/step thank"})
      CHECK(paths.count(path) == 1);
  }
}

TEST_CASE("saga trace: an unsampled run has no spans, and passes its traceparent on") {
  const std::string unsampled = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00";
  saga_world world(
      {workflow_of("pay", [](test_run& run) { return workflow_result{run.ask(request("bank", "x")).body}; })});
  world.add_service("bank");
  start_traced(world, "pay", {}, unsampled);
  world.run_until_quiet();
  CHECK(world.tracing.metrics().finished == 0);
  CHECK(world.calls().at(0).request.trace == unsampled);
}

TEST_CASE("saga trace: the longest tracestate reaches a child's call and every span") {
  const auto tracestate = "a=" + std::string(254, 'x') + ",b=" + std::string(253, 'x');
  REQUIRE(tracestate.size() == tracestate_size_max);
  saga_world world(
      {workflow_of("parent", [](test_run& run) { return workflow_result{run.ask(child_run("child", "7")).body}; }),
       workflow_of("child", [](test_run& run) { return workflow_result{run.ask(request("bank", "x")).body}; })});
  world.add_service("bank");
  start_traced(world, "parent", {}, make_trace(std::string(start_traceparent), tracestate));
  world.run_until_quiet();
  CHECK(tracestate_in(world.calls().at(0).request.trace) == tracestate);
  CHECK(last_span_named(world, "call bank").tracestate == tracestate);
  for (const auto& ended : world.tracing.recent()) CHECK(ended->tracestate == tracestate);
}

TEST_CASE("saga trace: a workflow's sleep outlasts a crash, its child is below its step, and names have no IDs") {
  const auto parent = [](test_run& run) {
    run.ask(command("lock", "secret", "take"));
    run.sleep(1h);
    run.ask(child_run("child", "7"));
    return workflow_result{};
  };
  saga_world world({workflow_of("trip", parent), workflow_of("child", [](test_run&) { return workflow_result{}; })});
  start_traced(world, "trip");
  world.run_for(30min);
  world.crash();
  world.run_until_quiet();
  const span_paths expected{"saga trip", "saga trip/step lock", "saga trip/step sleep", "saga trip/step child",
                            "saga trip/step child/saga child"};
  CHECK((paths_of_spans(world) == expected));
  const auto sleep = last_span_named(world, "step sleep");
  CHECK((sleep.end - sleep.start >= 1h));
}

TEST_CASE("saga trace: each iteration of a workflow has its own span") {
  saga_world world({workflow_of("loop", [](test_run& run) -> workflow_decision {
    run.ask(command("rider", "ada", "bill"));
    if (run.iteration() == 1) return workflow_result{};
    return workflow_continuation{"again"};
  })});
  start_traced(world, "loop");
  world.run_until_quiet();
  const span_paths expected{"saga loop", "saga loop", "saga loop/step rider", "saga loop/step rider"};
  CHECK((paths_of_spans(world) == expected));
}

}  // namespace
}  // namespace bv::sagas::testing
