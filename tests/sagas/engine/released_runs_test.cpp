// Rolling upgrades, against the saga contract of the last release: its unfinished runs finish here, and nothing that it
// cannot read is written before every node is upgraded.
#include <doctest/doctest.h>

#include <map>
#include <set>

#include "base/schema/contract_files.hpp"
#include "base/schema/json/json.hpp"
#include "runtime/upgrading.hpp"
#include "tests/roots.hpp"
#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

const schema::struct_type& released_event_type() {
  static const auto contracts =
      schema::parse_contracts(
          schema::read_schema_texts(std::string(test::source_root()) + "/protocols/schema/golden", "protocols/schema")
              .value())
          .value();
  return contracts.aggregates.at("saga").event_root();
}

TEST_CASE("released runs: they finish from every status, under the command ids of the release") {
  // The input is "B1 apple".
  const std::string started =
      R"({"started": {"definition": "sale", "version": 1, "input": "QjEgYXBwbGU=", "steps": ["reserve", "charge", "ship", "thank"]}})";
  const std::string reserved = R"({"stepDone": {"step": 0}})";
  const std::map<std::string, strings> journals{
      {"sale-running", {started, reserved}},
      {"sale-compensating",
       {started, reserved,
        R"({"compensationBegan": {"cause": "failure", "from": 1, "refused": [0], "fault": {"code": "declined"}}})"}},
      {"sale-parked",
       {started, reserved, R"({"stepDone": {"step": 1, "next": {"pointOfNoReturn": true}}})",
        R"({"parked": {"refused": [0]}})"}},
      {"approval-waiting",
       {R"({"started": {"definition": "approval", "version": 1, "input": "QjE=", "steps": ["wait"], "next": {"awaitedSignal": "ok"}}})"}}};
  saga_world world({sale(), saga<basket>("approval", version{1}).step("wait").await_signal("ok")});
  world.add_service("bank");
  for (const auto& [id, events] : journals) {
    std::vector<bytes> encoded;
    encoded.reserve(events.size());
    for (const auto& json : events) encoded.push_back(schema::to_message(released_event_type(), json).value());
    world.restore(id, encoded);
  }
  world.crash();
  REQUIRE(world.tell("sale-parked", run::redrive{}));
  REQUIRE(world.tell("approval-waiting", run::receive{"ok", ""}));
  world.run_until_quiet();
  for (const auto* id : {"sale-running", "sale-parked", "approval-waiting"}) CHECK(ending_of(world, id) == "completed");
  CHECK(ending_of(world, "sale-compensating") == "compensated declined");
  std::set<std::string> ids;
  for (const auto& call : world.calls()) ids.insert(call.id + " " + call.voids);
  CHECK(ids == std::set<std::string>{"sale-running#1.0a ", "sale-running#2.0a ", "sale-running#3.0a ",
                                     "sale-compensating#0.0u sale-compensating#0.0a",
                                     "sale-compensating#0.1u sale-compensating#0.1a", "sale-parked#2.0a.1 ",
                                     "sale-parked#3.0a "});
}

/// Locks a bike, and then waits as its input says.
workflow_decision released_trip(test_run& run) {
  run.ask(command("bike", "b1", "lock"), command("bike", "b1", "unlock"));
  if (run.input() == "signal") run.wait({"go"});
  if (run.input() == "sleep") run.sleep(1h);
  if (run.input() == "child") run.ask(child_run("trip", "signal", "signal"));
  if (run.input() == "dock") run.ask(command("dock", "d1", "book"), command("dock", "d1", "free"));
  return workflow_result{'"' + run.input() + '"'};
}

TEST_CASE("released runs: workflows of 7629ad82 finish from each kind of wait, and parked ones can be repaired") {
  const auto folder = std::string(test::source_root()) + "/tests/released/1/7629ad82/schema";
  const auto contracts = schema::parse_contracts(schema::read_schema_texts(folder, "protocols/schema").value()).value();
  const auto planned_command = [](const std::string& step, const std::string& type, const std::string& id) {
    const auto calls = R"([{"kind": "entity", "name": ")" + type + R"(", "id": ")" + id + R"("}])";
    return R"({"stepPlanned": {"step": )" + step + R"(, "plan": {"signature": ")" + type + "/" + id +
           R"(", "calls": )" + calls + R"(, "compensations": )" + calls + "}}}";
  };
  const auto after_lock = [&](const std::string& start, const strings& later) {
    strings events{R"({"started": {"definition": "trip", "version": 1, )" + start + "}}",
                   planned_command("0", "bike", "b1"), R"({"stepEnded": {"step": 0, "outcomes": [{"version": 1}]}})"};
    events.insert(events.end(), later.begin(), later.end());
    return events;
  };
  // The inputs are in base64.
  const auto parked = after_lock(
      R"("input": "ZG9jaw==")", {planned_command("1", "dock", "d1"),
                                 R"({"compensationBegan": {"cause": "failure", "from": 1, "fault": {"code": "down"}}})",
                                 R"({"parked": {"fault": {"code": "no_booking"}, "refused": [0]}})"});
  const std::map<std::string, strings> journals{
      {"trip-signal",
       after_lock(R"("input": "c2lnbmFs", "follower": {"saga": "trip-child", "step": 1})",
                  {R"({"stepPlanned": {"step": 1, "plan": {"signature": "wait for go", "signals": ["go"]}}})"})},
      {"trip-sleep",
       after_lock(
           R"("input": "c2xlZXA=")",
           {R"({"stepPlanned": {"step": 1, "plan": {"signature": "sleep", "until": "1971-01-01T01:00:00Z"}}})"})},
      {"trip-child",
       after_lock(R"("input": "Y2hpbGQ=")", {R"({"stepPlanned": {"step": 1, "plan": {"signature": "start trip-signal",
                                     "calls": [{"kind": "saga", "name": "trip", "id": "signal"}]}}})",
                                             R"({"sagasAwaited": {"calls": [0], "outcomes": [{}]}})"})},
      {"trip-skipped", parked},
      {"trip-redriven", parked}};
  saga_world world({workflow_of("trip", released_trip)});
  for (const auto& [id, events] : journals) {
    std::vector<bytes> encoded;
    encoded.reserve(events.size());
    for (const auto& json : events)
      encoded.push_back(schema::to_message(contracts.aggregates.at("saga").event_root(), json).value());
    world.restore(id, encoded);
  }
  world.crash();
  REQUIRE(world.tell("trip-signal", run::receive{"go", ""}));
  REQUIRE(world.tell("trip-skipped", run::skip{"freed by hand", 0}));
  REQUIRE(world.tell("trip-redriven", run::redrive{}));
  world.run_for(2h);
  for (const std::string wait : {"signal", "sleep", "child"})
    CHECK(ending_of(world, "trip-" + wait) == "completed \"" + wait + '"');
  for (const auto* id : {"trip-skipped", "trip-redriven"}) CHECK(ending_of(world, id) == "compensated down");
  std::set<std::string> ids;
  for (const auto& call : world.calls()) ids.insert(call.id);
  CHECK(ids == std::set<std::string>{"trip-skipped#0.0u", "trip-redriven#1.0u.1", "trip-redriven#0.0u"});
}

struct cluster_at_level_5 final : runtime::facts {
  [[nodiscard]] std::optional<bytes> find(std::string_view, std::string_view key) const override {
    return key == runtime::feature_level_row ? std::optional<bytes>("5") : std::nullopt;
  }
};

TEST_CASE("released runs: workflows and early signals wait for the upgrade, and step lists stay readable") {
  definition owned = sale();
  owned.owner_signals = {"ok"};
  const definitions known({owned, workflow_of("sale", {}, 2), workflow_of("new", {})});
  const cluster_at_level_5 facts;
  run::state state;
  const auto decide_for = [&](const std::string& id, const run::command& cmd) {
    return decide(known, state, cmd, {{1}, entity_key::trusted("default", "saga", id), 0, {}, {}, 0, facts});
  };
  CHECK(decide_for("new-1", run::start{.definition = "new"}).error().code == "cluster_upgrading");
  CHECK(decide_for("sale-1", run::receive{"ok", ""}).error().code == "cluster_upgrading");
  const run::start start{.definition = "sale", .input = "B1", .owner = "ada"};
  const auto events = decide_for("sale-1", run::start_with{start, false, run::receive{"ok", ""}}).value();
  CHECK(state.version == 1);
  REQUIRE(events.size() == 2);
  for (const auto& event : events) CHECK(schema::to_json(released_event_type(), run::contract::encode(event)));
}

}  // namespace
}  // namespace bv::sagas::testing
