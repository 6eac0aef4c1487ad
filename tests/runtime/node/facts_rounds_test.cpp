#include "runtime/node/facts_rounds.hpp"

#include <doctest/doctest.h>
#include <caf/send.hpp>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/read_models/projection_runner.hpp"
#include "sim/world/actor_turns.hpp"

using namespace bv;
using namespace bv::runtime;
using namespace std::chrono_literals;

namespace {

/// A projection that is level when the test says so.
class slow_projection final : public mailed_actor {
 public:
  slow_projection(caf::actor_config& config, std::vector<std::function<void()>>& asked)
      : mailed_actor(config), asked_(asked) {}
  caf::behavior make_behavior() override {
    return {[this](tell_when_level& mail) { asked_.push_back(std::move(mail.level)); }};
  }

 private:
  std::vector<std::function<void()>>& asked_;
};

struct asking_node {
  explicit asking_node(bool begins = true) {
    rounds = actors.system().spawn<facts_rounds>(
        [this](duration, std::function<void(result<void>)> done) { levels.push_back(std::move(done)); });
    projection = actors.system().spawn<slow_projection>(asked);
    if (begins) begin();
  }
  ~asking_node() {
    end();
    levels.clear();
    asked.clear();
    run();
  }
  void begin() {
    caf::anon_send(rounds, follow_runners{{read_model_runner{projection}}});
    run();
  }
  void end() {
    for (const auto& one : {rounds, projection}) caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
    run();
  }

  using answer = std::shared_ptr<std::optional<result<void>>>;
  answer ask(duration at_most = 5s, read_model_list models = {}) {
    auto place = std::make_shared<std::optional<result<void>>>();
    caf::anon_send(rounds, ask_current{at_most,
                                       [place](result<void> outcome) {
                                         CHECK_FALSE(place->has_value());
                                         *place = std::move(outcome);
                                       },
                                       std::move(models)});
    run();
    return place;
  }
  void shards_are(const result<void>& outcome) {
    REQUIRE(levels.size() == 1);
    std::exchange(levels, {}).front()(outcome);
    run();
  }
  void projection_is_level() {
    REQUIRE_FALSE(asked.empty());
    for (const auto& level : std::exchange(asked, {})) level();
    run();
  }
  void wait(duration lasts) {
    actors.pass_to(passed += lasts);
    run();
  }
  void run() {
    while (actors.run_one()) {
    }
  }

  sim::actor_turns actors{1, false};
  duration passed{};
  std::vector<std::function<void(result<void>)>> levels;
  std::vector<std::function<void()>> asked;
  caf::actor rounds, projection;
};

std::string code_of(const asking_node::answer& answer) {
  REQUIRE(answer->has_value());
  return **answer ? "fine" : (*answer)->error().code;
}

}  // namespace

TEST_CASE("facts rounds: first the logs are level, then the projections, then whoever asked hears of it") {
  asking_node node(false);
  const auto early = node.ask();
  CHECK(node.levels.empty());  // nothing has begun here
  node.begin();
  CHECK(node.asked.empty());
  node.shards_are({});
  CHECK_FALSE(early->has_value());
  node.projection_is_level();
  CHECK(code_of(early) == "fine");
}

TEST_CASE("facts rounds: who asks while a round is under way waits for the next one, with all others who did") {
  asking_node node;
  const auto first = node.ask();
  const auto second = node.ask(), third = node.ask();
  node.shards_are({});
  node.projection_is_level();
  CHECK(code_of(first) == "fine");
  CHECK_FALSE(second->has_value());
  node.shards_are({});
  node.projection_is_level();
  CHECK(code_of(second) == "fine");
  CHECK(code_of(third) == "fine");
  CHECK(node.levels.empty());
}

TEST_CASE("facts rounds: a read model that hangs delays only the requests that use it, and is asked once") {
  asking_node node;
  const auto first = node.ask();
  node.shards_are({});
  const auto second = node.ask();
  node.shards_are({});
  const auto unrelated = node.ask(5s, std::make_shared<std::vector<const served_projection*>>());
  node.shards_are({});
  CHECK(code_of(unrelated) == "fine");
  CHECK(node.asked.size() == 1);
  node.projection_is_level();
  CHECK(code_of(first) == "fine");
  CHECK_FALSE(second->has_value());
}

TEST_CASE("facts rounds: an error of the logs is the answer") {
  asking_node node;
  const auto asked = node.ask();
  node.shards_are(failure(error_kind::unavailable, "not_level", "nobody leads the shard"));
  CHECK(code_of(asked) == "not_level");
}

TEST_CASE("facts rounds: nobody waits longer than he wants, and a round that is stuck does not hold up the next") {
  asking_node node;
  const auto impatient = node.ask(1s), patient = node.ask(10s);
  node.shards_are({});
  node.wait(1200ms);
  CHECK(code_of(impatient) == "read_models_behind");
  CHECK_FALSE(patient->has_value());
  REQUIRE(node.levels.size() == 1);
  node.projection_is_level();  // of the first round: too late to count
  CHECK_FALSE(patient->has_value());
  node.shards_are({});
  node.projection_is_level();
  CHECK(code_of(patient) == "fine");
}

TEST_CASE("facts rounds: who still waits when the node stops is told so") {
  asking_node node;
  const auto under_way = node.ask(), next = node.ask();
  node.end();
  CHECK(code_of(under_way) == "stopping");
  CHECK(code_of(next) == "stopping");
}
