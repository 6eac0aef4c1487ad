// covers: tools/repl/simulated/simulated_client.cpp
// covers: tools/server/lua/interpreter/extension.cpp
#include "tools/repl/simulated/simulated_world.hpp"

#include <doctest/doctest.h>

#include <boost/json/serialize.hpp>
#include <string>

#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/scenario.hpp"
#include "tests/sim/shop.hpp"

namespace repl_simulated_tests {

using namespace bv;
using namespace bv::repl;

namespace {

/// A session in a world with one shelf.
struct scripts {
  explicit scripts(const std::string& more = "")
      : world(begin(more)), node(world->connect("dev")), lua(*node, options()) {}

  static std::unique_ptr<simulated_world> begin(const std::string& more) {
    const auto scenario = sim::read_scenario(
        "name = \"typed\"\n[phases]\nchaos = \"1h\"\n[processor]\napprove_percent = 100\n[[shelf]]\nsku = "
        "\"MUG\"\nstock = 5\n" +
            more,
        "typed.toml", sim::hosted());
    REQUIRE_MESSAGE(scenario.has_value(), describe(scenario.error()));
    auto made = simulated_world::begin(sim::draw(*scenario, 1));
    REQUIRE_MESSAGE(made.has_value(), describe(made.error()));
    return *std::move(made);
  }
  session_options options() {
    session_options how;
    how.time = world.get();
    how.extension = world->extension();
    how.print = [this](const std::vector<boost::json::value>& said) {
      for (const auto& one : said) printed.append(printed.empty() ? "" : " ").append(boost::json::serialize(one));
    };
    return how;
  }
  std::string run(std::string_view chunk) {
    printed.clear();
    const auto outcome = lua.evaluate(chunk);
    return outcome ? printed : outcome.error().code + ": " + outcome.error().message;
  }

  std::unique_ptr<simulated_world> world;
  std::unique_ptr<rpc::node_client> node;
  std::string printed;
  session lua;
};

constexpr auto buy = R"(cart("ada"):add_item{sku = "MUG", quantity = 2}
                        order_id = cart("ada"):checkout().order_id
                        return await(order(order_id), function(o) return o.status == "paid" end, 20).status)";

}  // namespace

TEST_CASE("simulated world: actors answer as anywhere, and time passes only while a script waits") {
  scripts on;
  CHECK(on.run(buy) == "\"paid\"");
  CHECK(on.run("before = sim.time() return sim.time() - before") == "0E0");
  CHECK(
      on.run(
          "before = sim.time() sleep(3600) return sim.time() - before >= 3600, now() > at \"2030-01-01T01:00:00Z\"") ==
      "true true");
  CHECK(on.run("return #orders().items, order(order_id):history()[1].name") == "1 \"placed\"");
}

TEST_CASE("simulated world: a fault is put in by hand, and in the end all is judged") {
  scripts on;
  CHECK(on.run(buy) == "\"paid\"");
  CHECK(on.run("sim.fault(\"crash\", {down = \"20s\"}) return sim.nodes()[1].up") == "false");
  // Whoever asks meanwhile is answered when the node is back: the patience of ten seconds is not enough.
  CHECK(on.run("return cart(\"ada\").version").starts_with("node_unreachable: "));
  CHECK(on.run("sim.run_until(function() return sim.nodes()[1].serving end, 30) return order(order_id).state.status") ==
        "\"paid\"");
  const auto ended = on.run("return sim.finish()");
  CHECK_MESSAGE(ended.find("\"verdict\":\"ok\"") != ended.npos, ended);
  CHECK(on.run("return sim.finish()").starts_with("world_over: "));
  CHECK(on.run("return cart(\"ada\").version").starts_with("world_over: "));
}

TEST_CASE("simulated world: a wait of centuries ends, and a wait beyond 2249 is rejected before time passes") {
  scripts on;
  CHECK(on.run("sim.run(7.4e9)").starts_with("number_out_of_range: "));
  CHECK(on.run("return sim.time() < 1") == "true");
  CHECK(on.run("sim.run(6.9e9) return now() > at \"2248-01-01T00:00:00Z\"") == "true");
  CHECK(on.run("sim.run(9e9)").starts_with("number_out_of_range: "));
  CHECK(on.run("return cart(\"ada\"):add_item{sku = \"MUG\"}.version") == "1");
}

TEST_CASE("simulated world: an idle cluster passes 40 days in fewer steps than it needs for ten minutes") {
  const auto steps_for = [](duration span) {
    const auto world = scripts::begin("[world]\nnodes = 3\nreplicas = 3\n");
    std::uint64_t steps = 0;
    world->pass(world->now() + span, [&] { return ++steps == 0; });
    CHECK(world->now().time_since_epoch() == span);
    return steps;
  };
  CHECK(steps_for(std::chrono::days{40}) < steps_for(std::chrono::minutes{10}));
}

TEST_CASE("simulated world: an interruption ends a long wait at once") {
  scripts on("[world]\nnodes = 3\nreplicas = 3\n");
  struct interrupting_time final : session_time {
    explicit interrupting_time(simulated_world& simulated) : world(simulated) {}
    [[nodiscard]] std::chrono::steady_clock::time_point now() const override { return world.now(); }
    [[nodiscard]] std::chrono::steady_clock::time_point end() const override { return world.end(); }
    void pass(std::chrono::steady_clock::time_point until, const std::function<bool()>& enough) override {
      lua->interrupt();
      world.pass(until, enough);
    }
    simulated_world& world;
    session* lua = nullptr;
  } time(*on.world);
  auto options = on.options();
  options.time = &time;
  session lua(*on.node, std::move(options));
  time.lua = &lua;
  const auto outcome = lua.evaluate("sim.run(60)");
  REQUIRE_FALSE(outcome.has_value());
  CHECK(outcome.error().code == "interrupted");
  CHECK(on.run("return sim.time() < 1") == "true");
}

TEST_CASE("simulated world: the scenario's clients and faults are at work, and what happened is told") {
  scripts on(
      "[[client]]\nname = \"eva\"\nsteps = [ { ask = \"cart/eva\", command = \"addItem\", body = '{\"sku\": \"MUG\"}' "
      "} ]\n");
  const auto told = on.run("return sim.run(2)");
  CHECK_MESSAGE(told.find("cart/eva v1 itemAdded") != told.npos, told);
  CHECK(on.run("return cart(\"eva\").version, #sim.run(0)") == "1 0");
  CHECK(on.run("return #sim.step(3) >= 3 or sim.time() > 3600") == "true");
}

TEST_CASE("simulated world: what is no fault is refused as in a scenario's file, and nothing happens") {
  scripts on;
  const auto wrong = on.run("sim.fault(\"crash\", {dwn = \"2s\"})");
  CHECK_MESSAGE(wrong.starts_with("scenario_invalid: "), wrong);
  CHECK(wrong.find("down") != wrong.npos);
  CHECK(on.run("sim.fault{}").starts_with("wrong_type: "));
  CHECK(on.run("return sim.nodes()[1].serving") == "true");
  CHECK(on.run("sim.run_until(function() return false end, 1)").starts_with("run_timeout: "));
}

}  // namespace repl_simulated_tests
