#include "tools/server/node/region/region_health.hpp"

#include <doctest/doctest.h>

#include "tools/server/node/telemetry/metrics_page.hpp"

namespace node_tests {

TEST_CASE("region health: a follower without a primary serves, and a fenced or diverged node does not") {
  namespace region = bv::runtime::region;
  region::status status;
  status.self.role = region::role::follower;
  status.self.follow_state = region::follow_state::no_source;
  std::vector<std::string> warnings;
  bv::tools::add_region_warnings(status, warnings);
  CHECK(warnings == std::vector<std::string>{"primary_unreachable"});
  CHECK(bv::tools::check_region_ready(status));
  status.linking = true;
  CHECK(bv::tools::check_region_ready(status).error().code == "recovering");

  status.self.follow_state = region::follow_state::diverged;
  status.self.follow_problem.code = "region_history_differs";
  CHECK(bv::tools::check_region_ready(status).error().code == "region_history_differs");

  status.self = {.role = region::role::fenced};
  status.primary_url = "https://west.example";
  CHECK(bv::tools::check_region_ready(status).error().code == "region_fenced");
  CHECK(bv::tools::check_region_ready(status).error().context == "https://west.example");
}

TEST_CASE("region health: metrics count the other nodes that are heard from") {
  bv::runtime::region::status status;
  status.self = {.region = "west", .role = bv::runtime::region::role::follower, .self = true};
  status.self.lag = std::chrono::milliseconds{250};
  status.nodes = {{.region = "east"}, {.region = "east", .silent = true}, status.self};
  bv::tools::metrics_page page;
  bv::tools::measure_region(status, true, page);
  const auto text = page.text();
  for (const char* line :
       {"bv_region_role{role=\"follower\"} 1\n", "bv_region_role{role=\"primary\"} 0\n", "bv_region_lag_seconds 0.25\n",
        "bv_region_nodes_linked{region=\"east\"} 1\n", "bv_region_nodes_linked{region=\"west\"} 0\n",
        "bv_region_remote_nodes_linked 1\n", "bv_region_payments_held 1\n"}) {
    CAPTURE(line);
    CHECK(text.find(line) != std::string::npos);
  }
}

}  // namespace node_tests
