#include "sagas/engine/schedules/decide.hpp"

#include <doctest/doctest.h>

#include "tests/runtime/no_facts.hpp"

namespace bv::sagas::schedule::decide_test {

TEST_CASE("schedules: one that was planned by a clock far ahead is reset") {
  const auto key = entity_key::trusted("default", "bv_schedule", "job");
  const test::no_facts facts;
  const auto now = parse_rfc3339("2027-02-01T09:30:00Z").value();
  for (const auto& commands : std::vector<std::vector<command>>{{tick{}}, {resume{}}, {pause{}, resume{}}}) {
    state job;
    job.settings = settings_of({.name = "job", .rule = "@hourly", .saga = "quick"});
    job.declared = true;
    job.handled_through = now + std::chrono::days{200};
    job.queue.push_back({.scheduled_at = job.handled_through});
    for (const auto& cmd : commands) REQUIRE(decide({}, job, cmd, {now, key, 1, "", "", 0, facts}));
    CHECK(to_rfc3339(next_due(job)) == "2027-02-01T10:00:00Z");
    CHECK(!has_work(job));
  }
}

}  // namespace bv::sagas::schedule::decide_test
