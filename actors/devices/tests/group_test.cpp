#include "actors/devices/contracts/group.hpp"

#include "actors/devices/tests/known_fleet.hpp"

namespace bv::devices::group {

TEST_CASE("device group: only an empty one is removed, and its key and CA go with it") {
  test::scenario<contract> story(make_group(), "hall");
  const std::string hash(64, 'a'), pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  story.when(set_key{hash}).rejected("device_group_unknown", error_kind::not_found);
  story.when(put{"Hall"}).then({created{"Hall", test::start}}).when(put{"Lobby"}).then({renamed{"Lobby"}});
  story.when(set_key{hash}).then({key_set{hash, test::start}}).when(set_authority{pem}).then({authority_set{pem}});
  story.when(set_authority{"subject=CN = Hall\r\n" + pem + "end"}).without_effect();
  for (const auto& bad :
       {pem + "-----BEGIN PRIVATE KEY-----", pem.substr(0, 32), pem.substr(0, 32) + pem, pem.substr(1)})
    story.when(set_authority{bad}).rejected("device_authority_invalid", error_kind::invalid);
  know(story.facts(), registry_table::counters, "group/hall", fleet::counter{1});
  story.when(remove{}).rejected("device_group_not_empty");
  know(story.facts(), registry_table::counters, "group/hall", fleet::counter{0});
  story.when(remove{}).then({removed{}}).when(put{"Hall"});
  CHECK(story.now_held() == state{"Hall", test::start});
}

}  // namespace bv::devices::group
