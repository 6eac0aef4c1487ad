#include "actors/shared/models/contracts/model.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/models_aggregates.hpp"
#include "runtime/settings.hpp"
#include "runtime/upgrading.hpp"

namespace bv::models::model {
namespace {

using number_list = std::vector<std::uint32_t>;

add_version with_weight(double weight) { return {{{"amount"}, -4, {weight}, {50.0}, {}}, "a note"}; }

struct model_story : bv::test::scenario<contract> {
  explicit model_story(int version_count) : scenario(make_model(), "checkout") {
    for (int i = 1; i <= version_count; ++i) when(with_weight(i));
  }
  [[nodiscard]] std::string hash(std::size_t number) const { return current_state().versions.at(number - 1).digest; }
};

}  // namespace

TEST_CASE("model: a new version is not used, and an equal definition is not added again") {
  model_story story(2);
  story.when(with_weight(1)).without_effect();
  const auto stored = story.current_state();
  REQUIRE(stored.versions.size() == 2);
  CHECK((stored.versions[1] == version{2, story.hash(2), 1, 0, "a note", bv::test::start}));
  CHECK(story.hash(1) != story.hash(2));
  CHECK(stored.current == 0);
}

TEST_CASE("model: a missing value makes another version, and leaves the digests of other definitions unchanged") {
  model_story story(1);
  CHECK(story.hash(1) == "edbc9fac16d632958a4d328a9213723e409e2418536b26062dbd3e9a9b89658f");
  auto with_missing = with_weight(1);
  with_missing.definition.missing = missing_value{0};
  story.when(with_missing);
  CHECK(story.current_state().versions.size() == 2);
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "6");
  with_missing.definition.missing = missing_value{-1};
  story.when(with_missing).rejected("cluster_upgrading", error_kind::unavailable);
}

TEST_CASE("model: an invalid definition is rejected, and the current version stays") {
  model_story story(1);
  story.when(promote{1}).then({promoted{1, story.hash(1)}});
  auto faulty = with_weight(2);
  faulty.definition.means.clear();
  story.when(faulty).rejected("model_invalid", error_kind::invalid);
  story.when(promote{2}).rejected("model_version_unknown", error_kind::not_found);
  CHECK(story.current_state().current == 1);
}

TEST_CASE("model: each rollback undoes one promotion") {
  model_story story(3);
  story.when(roll_back{}).rejected("no_previous_model");
  story.when(promote{1}).when(promote{3}).when(promote{2});
  story.when(promote{2}).without_effect();
  story.when(roll_back{}).then({rolled_back{3, story.hash(3)}});
  story.when(roll_back{}).then({rolled_back{1, story.hash(1)}});
  story.when(roll_back{}).rejected("no_previous_model");
}

TEST_CASE("model: a version leaves shadow mode when it becomes current") {
  model_story story(2);
  story.when(start_shadow{1}).then({shadow_changed{1, story.hash(1)}});
  story.when(start_shadow{1}).without_effect();
  story.when(promote{1}).then({shadow_changed{0, ""}, promoted{1, story.hash(1)}});
  story.when(start_shadow{1}).rejected("model_version_current");
  story.when(promote{2}).when(start_shadow{1});
  story.when(roll_back{}).then({shadow_changed{0, ""}, rolled_back{1, story.hash(1)}});
  story.when(stop_shadow{}).without_effect();
  story.when(start_shadow{2}).when(stop_shadow{}).then({shadow_changed{0, ""}});
}

TEST_CASE("model: the oldest version that is neither in use nor needed for a rollback makes room") {
  model_story story(50);
  for (std::uint32_t number = 1; number <= 12; ++number) story.when(promote{number});
  story.when(start_shadow{13}).when(with_weight(51)).when(with_weight(52));
  const auto stored = story.current_state();
  CHECK((stored.previous == number_list{2, 3, 4, 5, 6, 7, 8, 9, 10, 11}));
  REQUIRE(stored.versions.size() == 50);
  CHECK(stored.versions.front().number == 2);
  CHECK(stored.versions.back().number == 52);
  story.when(promote{14}).rejected("model_version_unknown", error_kind::not_found);
}

TEST_CASE("model: it is not created while a node of version 0.2 could have to read it") {
  model_story story(0);
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  story.when(with_weight(1)).rejected("cluster_upgrading", error_kind::unavailable);
}

}  // namespace bv::models::model
