#include "actors/devices/contracts/device.hpp"

#include "actors/devices/tests/known_fleet.hpp"

namespace bv::devices::device {
namespace {

using test::start;

struct lamp_story : test::scenario<contract> {
  explicit lamp_story(std::string_view id = "lamp") : scenario(make_device(), id) {}
};

const registered in_hall{"bv_device:lamp", "Lamp", "hall", {}, start};

std::string hash_of(char digit) { return std::string(64, digit); }
token_added token_of(char digit) { return {{std::string(16, digit), start, hash_of(digit)}}; }

}  // namespace

TEST_CASE("device: put registers it in a known group, and later journals only what differs") {
  lamp_story story;
  story.when(disable{}).rejected("device_unknown", error_kind::not_found);
  story.when(put{"Lamp", "hall", {}}).rejected("device_group_unknown", error_kind::not_found);
  know(story.facts(), registry_table::groups, "hall", fleet::bv_device_group_row{});
  story.when(put{"Lamp", "hall", {}}).then({in_hall}).when(put{"Lamp", "hall", {}}).without_effect();
  story.when(put{"Lamp", "", {"red"}}).then({described{"Lamp", {"red"}}, moved{""}});
  story.when(put{"Lamp", "", {""}}).rejected("device_invalid", error_kind::invalid);
  for (const auto& id : {std::string("a+b"), std::string("#"), std::string(101, 'a')})
    lamp_story(id).when(put{}).rejected("device_invalid", error_kind::invalid);
}

TEST_CASE("device: it has at most four tokens") {
  lamp_story story;
  story.given({in_hall});
  for (const char digit : {'1', '2', '3', '4'}) story.when(add_token{hash_of(digit)}).then({token_of(digit)});
  story.when(add_token{hash_of('4')}).without_effect().when(add_token{hash_of('5')}).rejected("too_many_device_tokens");
  story.when(revoke_token{std::string(16, '1')}).then({token_revoked{std::string(16, '1')}});
  story.when(revoke_token{std::string(16, '1')}).rejected("device_token_unknown", error_kind::not_found);
  story.when(add_token{hash_of('5')}).then({token_of('5')});
}

TEST_CASE("device: a provisioning key gets only a device's first credential") {
  const enrol first{"hall", "Lamp", hash_of('1')}, second{"hall", "Lamp", hash_of('2')};
  lamp_story story;
  story.when(first).then({in_hall, token_of('1')}).when(first).without_effect().when(second).rejected("device_exists");
  story.when(revoke_token{std::string(16, '1')}).when(first).rejected("device_exists");
  lamp_story()
      .given({in_hall})
      .when(enrol{"yard", "", hash_of('1')})
      .rejected("device_exists")
      .when(first)
      .then({token_of('1')});
  lamp_story().given({in_hall, certified{}}).when(first).rejected("device_exists");
}

TEST_CASE(
    "device: a certificate registers it at first contact, unless it was disabled, moved or removed "
    "(thingsboard#4093)") {
  const enrol contact{"hall", "Lamp", ""};
  lamp_story().when(contact).then({in_hall, certified{}}).when(contact).without_effect();
  for (const auto& end : {event(disabled{}), event(moved{"yard"}), event(removed{})})
    lamp_story().given({in_hall, certified{}, end}).when(contact).rejected("device_exists");
}

TEST_CASE("device: the time of a removal outlasts the next registration, which the provisioning key can use") {
  lamp_story story;
  story.given({in_hall, certified{}}).when(remove{}).then({removed{start}});
  know(story.facts(), registry_table::groups, "hall", fleet::bv_device_group_row{});
  story.when(put{"Lamp", "hall", {}}).when(enrol{"hall", "", hash_of('1'), 0}).rejected("device_exists");
  story.when(enrol{"hall", "", hash_of('1'), 1}).then({token_of('1')});
  CHECK(story.now_held().removed_at == start);
}

TEST_CASE("twin: only changes are journaled, and the delta is what the device has not reported") {
  lamp_story story;
  story.given({in_hall}).when(desire{R"({"on": true, "colour": {"r": 1, "g": 2}})"});
  story.then({desired_changed{R"({"colour":{"g":2,"r":1},"on":true})", 2, start}});
  story.when(report{R"({"colour": {"r": 1.0}, "rssi": -60})"});
  CHECK(story.now_held().delta == R"({"colour":{"g":2},"on":true})");
  story.when(report{R"({"rssi": -60, "absent": null})"}).without_effect();
  story.when(report{R"({"on": true, "colour": {"r": 1, "g": 2}, "rssi": null})"});
  story.then({reported_changed{R"({"colour":{"g":2},"on":true,"rssi":null})", 3, start}});
  CHECK(story.now_held().delta == "{}");
}

TEST_CASE("twin: a patch must be an object, fit 8 KiB and name the current version, which survives a removal") {
  lamp_story story;
  story.given({in_hall}).when(desire{"[1]"}).rejected("twin_patch_invalid", error_kind::invalid);
  const auto of_size = [](std::size_t size) { return R"({"a":")" + std::string(size - 8, 'x') + R"("})"; };
  story.when(desire{of_size(8193)}).rejected("twin_too_large");
  story.when(desire{of_size(8192), 1}).then({desired_changed{of_size(8192), 2, start}});
  story.when(desire{R"({"a":1})", 1}).rejected("twin_version_mismatch");
  story.when(remove{}).when(put{});
  CHECK(story.now_held().desired == twin_section{"{}", 3, start});
}

}  // namespace bv::devices::device
