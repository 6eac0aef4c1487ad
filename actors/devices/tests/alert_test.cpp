#include "actors/devices/contracts/alert.hpp"

#include "actors/devices/tests/known_fleet.hpp"

namespace bv::devices::alert {

TEST_CASE("alert: it is raised, acknowledged and cleared once each") {
  using test::start;
  const cause why{"freezer", "warm", "Too warm", alert_rule::severity::critical, "temperature is 3, above -15"};
  test::scenario<contract> story(make_alert(), "a1");
  story.by("ada").when(acknowledge{}).rejected("alert_unknown", error_kind::not_found);
  story.when(raise{why, {}, start}).then({raised{"a1", why, {}, start}}).when(raise{why, {}, start}).without_effect();
  story.when(acknowledge{}).then({acknowledged{"ada", start}}).by("bob").when(acknowledge{}).without_effect();
  CHECK(story.now_held().status == status::acknowledged);
  story.when(clear{}).then({cleared{"bob", start}}).when(resolve{start}).without_effect();

  test::scenario<contract> ended(make_alert(), "a2");
  ended.given({raised{"a2", why, {}, start}}).when(resolve{start}).then({cleared{"", start}});
  CHECK(ended.when(clear{}).without_effect().when(acknowledge{}).now_held().status == status::cleared);
}

}  // namespace bv::devices::alert
