#include "tools/cli/admin/time_line.hpp"

#include <doctest/doctest.h>

#include <boost/json.hpp>

#include "tools/server/node/telemetry/flight_report.hpp"

namespace bv::tools {
namespace {

using namespace std::chrono_literals;
using runtime::flight_kind;

constexpr timestamp some_moment{1'700'000'000'000'000'000};

}  // namespace

TEST_CASE("time line: what took long enough has a bar where it was, an election always, and all is summed up") {
  const auto report =
      flight_report({{flight_kind::commit, some_moment, 20ms, {storage::shard_id{3}, "2 entities", 512}, 4},
                     {flight_kind::fsync, some_moment + 1ms, 500us, {}},
                     {flight_kind::election, some_moment + 40ms, {}, {storage::shard_id{0}, "term 2"}}},
                    1ms);
  CHECK(draw_time_line(report) ==
        "     at ms   took ms  from 2023-11-14T22:13:20Z                 what        shard\n"
        "     0.000    20.000 |#####################                   | commit          3  2 entities (512 bytes), "
        "and 4 shorter\n"
        "    40.000     0.000 |                                       #| election        0  term 2\n"
        "1 shorter ones are not listed\n"
        "\n"
        "               kept    total ms  longest ms       bytes\n"
        "commit            1      20.000      20.000         512\n"
        "fsync             1       0.500       0.500           0\n"
        "election          1       0.000       0.000           0\n");
  CHECK(draw_time_line(flight_report({}, {})) == "nothing was recorded in that time\n");
}

TEST_CASE("time line: of too many the longest are listed, and what is rare, in the order of time") {
  std::vector<runtime::flight_entry> all{{flight_kind::compaction, some_moment, 1us, {}}};
  for (std::int64_t i = 1; i <= 3000; ++i) all.push_back({flight_kind::fsync, some_moment + i * 1ms, i * 1us, {}});
  const auto report = flight_report(all, {});
  const auto& listed = report.at("entries").as_array();
  REQUIRE(listed.size() == flight_entries_max);
  CHECK(listed[0].at("kind") == "compaction");
  CHECK(listed[1].at("took_us") == 1002);
  CHECK(report.at("left_out") == 1001);
}

}  // namespace bv::tools
