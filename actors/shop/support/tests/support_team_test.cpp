#include "actors/shop/support/contracts/support_team.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/support_aggregates.hpp"

namespace bv::support::team {
namespace {

TEST_CASE("team: agents set their own availability, and there are at most 100") {
  test::scenario<contract> fixture(make_support_team(), "main");
  fixture.by("mia").when(set_availability{"Mia", true}).then({availability_set{{"mia", "Mia", true}}});
  fixture.when(set_availability{"Mia", true}).without_effect();
  for (int number = 2; number <= 100; ++number) fixture.given({availability_set{{std::to_string(number), "", true}}});
  fixture.when(set_availability{"Mia", false}).then({availability_set{{"mia", "Mia", false}}});
  fixture.by("sam").when(set_availability{"Sam", true}).rejected("team_full");
  fixture.when(remove_agent{"mia"}).then({agent_removed{"mia"}}).when(remove_agent{"mia"}).without_effect();
  fixture.when(set_availability{"Sam", true}).then({availability_set{{"sam", "Sam", true}}});
}

TEST_CASE("team: only the team `main` exists") {
  test::scenario<contract>(make_support_team(), "other")
      .when(set_deadline{60})
      .rejected("team_unknown", error_kind::not_found);
}

}  // namespace
}  // namespace bv::support::team
