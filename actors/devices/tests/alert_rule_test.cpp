#include "actors/devices/contracts/alert_rule.hpp"

#include <limits>

#include "actors/devices/tests/known_fleet.hpp"

namespace bv::devices::alert_rule {
namespace {

const definition too_warm{"Too warm", "freezer", "", {{condition_kind::above, "temperature", -15}}};

}  // namespace

TEST_CASE("alert rule: its events name the previous target, which must exist and have room") {
  test::scenario<contract> story(make_alert_rule(), "warm");
  auto for_group = too_warm;
  std::swap(for_group.device, for_group.group);
  story.when(too_warm).rejected("device_unknown", error_kind::not_found);
  story.when(for_group).rejected("device_group_unknown", error_kind::not_found);
  know(story.facts(), registry_table::devices, "freezer", fleet::bv_device_row{});
  know(story.facts(), registry_table::groups, "freezer", fleet::bv_device_group_row{});
  story.when(too_warm).then({defined{too_warm, {}}}).when(too_warm).without_effect();
  story.when(for_group).then({defined{for_group, {"freezer", ""}}}).when(remove{}).then({removed{{"", "freezer"}}});
  story.when(remove{}).rejected("alert_rule_unknown", error_kind::not_found);
  monitor::plan full;
  while (full.rules.size() < 32) full.rules.put({std::to_string(full.rules.size())});
  know(story.facts(), registry_table::attached, "freezer/", full);
  story.when(too_warm).rejected("too_many_alert_rules");
}

TEST_CASE("alert rule: an incomplete or contradictory definition is rejected") {
  std::vector<definition> invalid(9, too_warm);
  invalid[0].group = "cold";
  invalid[1].device = "";
  invalid[2].conditions = {{condition_kind::silent, ""}};
  invalid[3].conditions = {{condition_kind::above, "", 1}};
  invalid[4].conditions = {{condition_kind::above, "t", 1, 60}};
  invalid[5].conditions = {{condition_kind::anomaly, "t", 1.5}};
  invalid[6].conditions = {{condition_kind::below, "t", std::numeric_limits<double>::quiet_NaN()}};
  invalid[7].notify = {{"", ""}};
  invalid[8].notify = {{"a/b", ""}};
  for (const auto& rule : invalid)
    test::scenario<contract>(make_alert_rule(), "warm").when(rule).rejected("alert_rule_invalid", error_kind::invalid);
}

}  // namespace bv::devices::alert_rule
