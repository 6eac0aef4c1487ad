// What a supervisor holds back while the states and responses that it has seen are not committed.
// covers: sagas/engine/supervisor/supervisor_calls.cpp
#include <doctest/doctest.h>

#include "tests/sagas/engine/shop.hpp"
#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

struct sale_before_commit {
  sale_before_commit() {
    world.add_service("bank");
    world.committed_at = world.now() + 1min;
    REQUIRE(world.start("sale", "B1", two_fruits));
    world.run_for(1s);
  }
  saga_world world = a_shop();
};

class workflow_elsewhere final : public workflow {
 public:
  explicit workflow_elsewhere(std::shared_ptr<const workflow> function) : function_(std::move(function)) {}
  [[nodiscard]] std::unique_ptr<workflow_session> open(const entity_key& run, saga_input input) const override {
    return function_->open(run, std::move(input));
  }
  [[nodiscard]] bool is_remote() const override { return true; }

 private:
  const std::shared_ptr<const workflow> function_;
};

TEST_CASE("barrier: commands are sent at once, and a service is called after the commit") {
  auto world = a_shop();
  world.add_service("bank");
  world.committed_at = world.now() + 2s;
  REQUIRE(world.start("sale", "B1", two_fruits));
  world.run_for(1s);
  CHECK(world.effects() == strings{"order/B1: place", "stock/apple: reserve", "stock/pear: reserve"});
  world.run_for(2s);
  CHECK(world.times_called("charge B1") == 1);
  CHECK(world.status("sale-B1") == run::status::completed);
}

TEST_CASE("barrier: a call is not sent if the run is cancelled or overdue by the time of the commit") {
  sale_before_commit waiting;
  SUBCASE("cancelled") { REQUIRE(waiting.world.tell("sale-B1", run::cancel{"changed my mind"})); }
  SUBCASE("overdue") { waiting.world.run_for(30s); }
  waiting.world.run_until_quiet();
  CHECK(waiting.world.times_called("charge B1") == 0);
  CHECK(waiting.world.times_called("release") == 2);
}

TEST_CASE("barrier: a local function runs before the commit, and a remote one after it") {
  for (const bool remote : {false, true}) {
    CAPTURE(remote);
    int runs = 0;
    auto counted = workflow_of("counted", [&](test_run&) {
      ++runs;
      return workflow_result{};
    });
    if (remote) counted.function = std::make_shared<workflow_elsewhere>(counted.function);
    saga_world world({counted});
    world.committed_at = world.now() + 2s;
    start_workflow(world, "counted");
    world.run_for(1s);
    CHECK(runs == (remote ? 0 : 1));
    world.run_for(2s);
    CHECK(runs == 1);
    CHECK(world.status("counted-1") == run::status::completed);
  }
}

}  // namespace
}  // namespace bv::sagas::testing
