// covers: actors/shared/experiments/domain.cpp actors/shared/experiments/sim/*.cpp
#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/testing.hpp>

#include "actors/shared/experiments/contracts/participant.hpp"
#include "actors/shared/experiments/tests/make_run.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::experiments {

bv::domain domain();

namespace {

/// A run has 100 participants and a window of one day.
struct results_fixture {
  void change(const experiment::event& evt, const char* id = "banner") {
    REQUIRE(model.apply<experiment::contract>(id, evt, now));
  }
  void start_run(std::uint32_t number, experiment::goal goal = experiment::goal::reported, const char* id = "banner") {
    auto plan = make_run().plan;
    plan.goal = goal;
    change(experiment::started{number, plan}, id);
  }
  void expose(const std::string& user, const char* variant, std::uint32_t number = 1, const char* id = "banner") {
    REQUIRE(model.apply<participant::contract>(user, participant::exposed{id, number, variant}, now));
  }
  void report(const std::string& user) {
    REQUIRE(model.apply<participant::contract>(user, participant::goal_reported{"banner"}, now));
  }
  void order(const char* id, const commerce::order::event& evt) {
    REQUIRE(model.apply<commerce::order::contract>(id, evt, now));
  }
  void place(const char* id, const char* customer) {
    commerce::order::placed evt{};
    evt.customer = customer;
    order(id, evt);
  }

  [[nodiscard]] std::vector<results::run> runs() const {
    return model.query<results::runs>(results::list_bv_experiments{}, {.now = now}).value().items;
  }
  /// The conversions and participants of each arm of each run.
  [[nodiscard]] std::string counts() const {
    std::string text;
    for (const auto& run : runs()) {
      text += (text.empty() ? "" : ", ") + run.experiment + "#" + std::to_string(run.number);
      for (const auto& arm : run.arms)
        text += " " + std::to_string(arm.conversions) + "/" + std::to_string(arm.participants);
    }
    return text;
  }

  memory_view model{domain().views.front()};
  timestamp now = test::start;
};

}  // namespace

TEST_CASE_FIXTURE(results_fixture, "experiment results: a goal counts once, after the exposure and within its window") {
  start_run(1);
  report("ada");
  for (const auto* user : {"ada", "bob", "cy"}) expose(user, "a");
  expose("dan", "b");
  now = now + std::chrono::hours{24} - duration{1};
  for (const auto* user : {"bob", "bob", "dan", "stranger"}) report(user);
  now = now + duration{1};
  report("cy");
  CHECK(counts() == "banner#1 1/3 1/1");
}

TEST_CASE_FIXTURE(results_fixture, "experiment results: a purchase is an order that is placed and paid in the window") {
  start_run(1, experiment::goal::purchase);
  start_run(1, experiment::goal::reported, "other");
  place("early", "ada");
  for (const auto* user : {"ada", "bob", "cy"}) expose(user, "a");
  expose("cy", "b", 1, "other");
  place("unpaid", "bob");
  order("unpaid", commerce::order::cancelled{"unpaid", now});
  place("first", "cy");
  place("second", "cy");
  for (const auto* id : {"early", "first", "second"}) order(id, commerce::order::paid{now});
  report("ada");
  report("cy");
  CHECK(counts() == "banner#1 1/3 0/0, other#1 0/0 0/1");
  std::vector<results::buyer> buyers;
  REQUIRE(model.contents().page("o/", std::nullopt, 10, buyers));
  CHECK(buyers.empty());
}

TEST_CASE_FIXTURE(results_fixture, "experiment results: the verdict rests on the first participants, and stays") {
  start_run(1);
  for (int i = 0; i < 120; ++i) {
    const auto user = std::to_string(i);
    expose(user, i % 2 == 0 ? "a" : "b");
    if (i % 2 == 1) report(user);
  }
  CHECK(counts() == "banner#1 0/50 50/50");
  CHECK(runs().at(0).verdict == results::verdict::waiting);
  now = now + std::chrono::hours{24};
  const auto decided = runs().at(0);
  CHECK(decided.verdict == results::verdict::different);
  report("0");
  change(experiment::stopped{});
  CHECK(runs().at(0).verdict == decided.verdict);
  CHECK((runs().at(0).arms == decided.arms));
}

TEST_CASE_FIXTURE(results_fixture, "experiment results: a stopped run keeps its counts, and the next starts empty") {
  const auto variant = [&] {
    return model.query<results::assignment>(results::get_bv_assignment{"banner"}, {"bob"}).value().variant;
  };
  start_run(1, experiment::goal::reported, "other");
  CHECK_FALSE(variant().has_value());
  start_run(1);
  CHECK(variant().value_or("") == "a");
  expose("bob", "a");
  change(experiment::stopped{});
  CHECK_FALSE(variant().has_value());
  expose("cy", "a");
  start_run(2);
  change(experiment::stopped{}, "other");
  expose("dan", "b");
  report("bob");
  expose("eve", "b", 2);
  CHECK(variant().value_or("") == "b");
  CHECK(counts() == "banner#2 0/0 0/1, banner#1 0/1 0/0, other#1 0/0 0/0");
  CHECK(runs().at(1).verdict == results::verdict::stopped_early);
}

}  // namespace bv::experiments
