#include "actors/shop/closing/contracts/bv_day_end.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/closing_aggregates.hpp"
#include "runtime/upgrading.hpp"

namespace bv::closing::bv_day_end {
namespace {

const period thursday{"2026-11-19", "UTC", test::start - std::chrono::hours{56}, test::start - std::chrono::hours{32}};
const period friday{"2026-11-20", "UTC", thursday.ends, test::start - std::chrono::hours{8}};

struct job_fixture : test::scenario<contract> {
  job_fixture() : scenario(make_bv_day_end(), "main") {}
};

TEST_CASE("day end: of two runs that close the same day, only the first does") {
  job_fixture job;
  job.when(close_day{"", thursday, {}}).without_effect();
  job.when(enable{"books@shop.example", 2}).then({enabled{"books@shop.example", 2, test::start}});
  job.when(close_day{"", thursday, {}}).then({day_closed{{thursday, {}, true, test::start}, "books@shop.example"}});
  job.when(close_day{"", thursday, {}}).without_effect();

  summary unequal;
  unequal.comparisons.push_back({book::ledger, flow::sales, "USD", 25'00, 0});
  job.when(enable{}).then({enabled{"", 0, test::start}});
  job.when(close_day{thursday.day, friday, unequal}).then({day_closed{{friday, unequal, false, test::start}, ""}});
  CHECK(job.current_state().closed_days == 2);
  CHECK(job.current_state().days_with_differences == 1);
}

TEST_CASE("day end: the schedule is set once for each zone, and again after the settings are saved") {
  job_fixture job;
  job.when(follow_zone{"UTC"}).without_effect().when(disable{}).without_effect();
  job.given({enabled{"", 2, test::start}});
  job.when(follow_zone{"UTC"}).then({zone_followed{"UTC"}}).when(follow_zone{"UTC"}).without_effect();
  job.given({enabled{"", 0, test::start}}).when(follow_zone{"UTC"}).then({zone_followed{"UTC"}});
  CHECK(job.current_state().past_days == 2);
  job.when(disable{}).then({disabled{test::start}}).when(follow_zone{"Asia/Tokyo"}).without_effect();
}

TEST_CASE("day end: it is enabled only for the shop `main`, and only once every node is upgraded") {
  test::scenario<contract>(make_bv_day_end(), "other").when(enable{}).rejected("shop_unknown", error_kind::not_found);
  job_fixture job;
  job.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  job.when(enable{}).rejected("cluster_upgrading", error_kind::unavailable);
}

}  // namespace
}  // namespace bv::closing::bv_day_end
