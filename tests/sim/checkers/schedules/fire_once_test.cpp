#include <doctest/doctest.h>

#include "base/schema/sagas/schedule.hpp"
#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {

TEST_CASE("schedules_fire_once: each due time needs a run or a record of why there is none") {
  namespace schedule = sagas::schedule;
  history past;
  const auto log = [&](std::vector<schedule::event> events) { past.log<schedule::contract>("job", std::move(events)); };
  const auto problems = [&] { return text_of(past.judge_by("schedules_fire_once")); };
  const auto reports = [&](const char* text) { return problems().find(text) != std::string::npos; };
  log({schedule::configured{{.rule = "every minute"}, false}, schedule::planned{{}, {{ms(60'000)}}}});
  past.pass(2min);
  const schedule::planned next{{}, {{ms(180'000)}}};
  const schedule::due second{ms(120'000)}, manual{ms(120'000), 1};
  const auto admit = [&] {
    log({schedule::missed{{}, 1, {}}, schedule::queued{second}, next, schedule::admitted{{second, "run"}}});
  };

  SUBCASE("a time is lost") {
    log({schedule::queued{second}, next});
    CHECK(reports("2 times were due, but 1 are accounted for"));
  }
  SUBCASE("a time is handled twice") {
    log({schedule::queued{second}, schedule::queued{second}, next});
    CHECK(reports("is handled twice"));
  }
  SUBCASE("a run is never started") {
    admit();
    past.pass(1h);
    CHECK(reports("has not started"));
    log({schedule::started{second, "run", {}}});
    CHECK(reports("is recorded as started, but was not"));
  }
  SUBCASE("runs overlap") {
    admit();
    past.log<run::contract>("run", {run::started{}});
    log({schedule::started{second, "run", {}}});
    CHECK(problems().empty());
    log({schedule::queued{manual}, schedule::admitted{{manual, "next"}}});
    CHECK(reports("before default/saga/run has ended"));
  }
}

}  // namespace bv::sim::testing
