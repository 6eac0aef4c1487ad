// covers: actors/devices/domain.cpp actors/devices/sagas/monitor_feed.cpp actors/devices/sagas/reactions.cpp
// covers: actors/devices/views/alerts.cpp actors/devices/views/lists.cpp
#include "actors/devices/contracts/fleet.hpp"

#include "actors/devices/contracts/device.hpp"
#include "actors/devices/contracts/group.hpp"
#include "actors/devices/sagas/round.hpp"
#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/domains.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/notifications/domain/contracts/outbox.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::devices {
namespace {

using namespace std::chrono_literals;
using alert_rule::condition_kind;
using names = std::vector<std::string>;

struct fleet_node : test::hand_run_node {
  fleet_node() : hand_run_node(*all_domains()) {
    tell<group::contract>("cold", group::put{"Cold rooms"});
    tell<device::contract>("f1", device::put{"Kühlraum Nord", "cold", {"dairy"}});
    tell<device::contract>("f2", device::put{"Kühlraum Süd", "cold", {}});
    tell<device::contract>("lamp", device::put{"Lamp", "", {}});
  }

  /// Points at steps of 1 ms, of which the last is `lead` from now.
  void send(const std::string& device, const std::vector<double>& values, duration lead = {}) {
    telemetry::chunk_writer chunk;
    auto at_ms = (time.now() + lead).ns / 1'000'000 - std::ssize(values);
    for (const auto value : values) chunk.add(device, "t", ++at_ms, value);
    const auto partition = telemetry::partition_key("default", telemetry::partition_of(device));
    tell<telemetry::partition::contract>(std::string(partition.id()), telemetry::partition::append{chunk.finish(), {}},
                                         "");
  }
  void send_point(timestamp time, double value, const telemetry::point_details& details) {
    telemetry::chunk_writer chunk;
    chunk.add("f1", "t", telemetry::to_ms(time), value, details);
    tell_store(telemetry::partition::append_detailed{{chunk.finish(), {}}});
  }
  void tell_store(const auto& command) {
    tell<telemetry::partition::contract>(std::to_string(telemetry::partition_of("f1")), command, "");
  }
  void pass(duration span) {
    for (; span > 0s; span -= 100ms) advance(100ms);
  }
  void watch_cold_rooms(alert_rule::condition test) {
    tell<alert_rule::contract>("r", alert_rule::definition{.name = "Check <it>",
                                                           .group = "cold",
                                                           .conditions = {std::move(test)},
                                                           .notify = {{"ada", "ada@example.com"}}});
  }
  names alerting() {
    pass(2s);
    return listed({.alerting = true});
  }
  names listed(const fleet::list_bv_devices& query) {
    names all;
    for (const auto& row : answer<fleet::bv_devices_page>(query).items) all.push_back(row.id);
    return all;
  }
  std::uint64_t monitor_version(const std::string& device) {
    std::uint64_t version = 0;
    node->entities().view({.entity = entity_key::trusted("default", "bv_monitor", device)},
                          [&](const result<runtime::entity_view>& seen) { version = seen.value().version; });
    run();
    return version;
  }
};

}  // namespace

TEST_CASE("fleet: devices are listed by group and by words, in pages") {
  fleet_node fleet;
  CHECK(fleet.listed({.q = "KUHL dairy"}) == names{"f1"});
  CHECK(fleet.listed({.group = "cold"}) == names{"f1", "f2"});
  const auto first = fleet.answer<fleet::bv_devices_page>(fleet::list_bv_devices{.limit = 2});
  CHECK(first.devices == 3);
  CHECK(fleet.listed({.cursor = first.next_cursor}) == names{"lamp"});
  fleet.tell<device::contract>("f1", device::remove{});
  fleet.tell<device::contract>("lamp", device::put{"Lamp", "cold", {}});
  CHECK(fleet.listed({.group = "cold"}) == names{"f2", "lamp"});
  CHECK(fleet.answer<fleet::bv_device_groups_page>(fleet::list_bv_device_groups{}).items ==
        std::vector<fleet::bv_device_group_row>{{"cold", "Cold rooms", 2}});
}

TEST_CASE("fleet: a group's rule raises an alert with one notification, for its devices only") {
  fleet_node fleet;
  fleet.watch_cold_rooms({condition_kind::above, "t", 8});
  for (const auto* device : {"f1", "lamp", "unregistered"}) fleet.send(device, {9});
  CHECK(fleet.alerting() == names{"f1"});
  CHECK(fleet.monitor_version("lamp") + fleet.monitor_version("unregistered") == 0);
  CHECK(fleet.answer<fleet::bv_alert_rules_page>(fleet::list_bv_alert_rules{.device = "f2"}).items.size() == 1);
  CHECK(fleet.answer<fleet::bv_alert_rules_page>(fleet::list_bv_alert_rules{.device = "lamp"}).items.empty());
  const auto letters = fleet.answer<notifications::outbox::letters_page>(notifications::outbox::list_letters{}).items;
  REQUIRE(letters.size() == 1);
  const auto letter = fleet.look<notifications::letter::contract>(letters.front().id);
  CHECK(letter.content.subject == "[warning] Check <it>: f1");
  CHECK(letter.email == "ada@example.com");

  const auto open = [&] { return fleet.answer<fleet::bv_alerts_page>(fleet::list_bv_alerts{.open = true}).items; };
  fleet.tell<alert::contract>(open().at(0).id, alert::clear{}, "ada");
  fleet.send("f1", {10});
  CHECK(fleet.alerting().empty());
  fleet.send("f1", {1});
  fleet.pass(2s);
  fleet.send("f1", {10});
  CHECK(fleet.alerting() == names{"f1"});
  const auto history = fleet.answer<fleet::bv_alerts_page>(fleet::list_bv_alerts{.device = "f1"}).items;
  REQUIRE(history.size() == 2);
  CHECK((history[0] == open().at(0) && history[1].cleared_by == "ada"));
}

TEST_CASE("fleet: a point from the future hides no later one, and removing a series clears its alert") {
  fleet_node fleet;
  fleet.watch_cold_rooms({condition_kind::above, "t", 8});
  fleet.send("f1", {1}, 58min);
  fleet.send("f1", {9});
  fleet.send("f2", {1});
  fleet.send("f2", {9}, 58min);
  CHECK(fleet.alerting() == names{"f1", "f2"});
  const auto partition = telemetry::partition_key("default", telemetry::partition_of("f1"));
  fleet.tell<telemetry::partition::contract>(std::string(partition.id()), telemetry::partition::forget{"f1", {}}, "");
  CHECK(fleet.alerting() == names{"f2"});
  fleet.send("f1", {9}, -1min);
  fleet.send("f2", {1});
  CHECK(fleet.alerting() == names{"f1"});
}

TEST_CASE("fleet: a silence rule reaches devices that never send, and follows the group's members") {
  fleet_node fleet;
  fleet.watch_cold_rooms({condition_kind::silent, "", 0, 1});
  fleet.tell<device::contract>("f3", device::put{"", "cold", {}});
  fleet.pass(3s);
  CHECK(fleet.alerting() == names{"f1", "f2", "f3"});
  fleet.tell<device::contract>("f1", device::disable{});
  fleet.tell<device::contract>("f2", device::put{"", "", {}});
  CHECK(fleet.alerting() == names{"f3"});
  fleet.tell<alert_rule::contract>("r", alert_rule::remove{});
  CHECK(fleet.alerting().empty());
}

TEST_CASE(
    "fleet: 100 points a second are stored without waiting for rules, and cause one record a second "
    "(thingsboard#6295)") {
  fleet_node fleet;
  fleet.watch_cold_rooms({condition_kind::above, "t", 8});
  fleet.pass(2s);
  const auto before = fleet.monitor_version("f1");
  for (int i = 0; i < 300; ++i) fleet.send("f1", {i % 2 == 0 ? 7.0 : 9.0});  // each is acknowledged within 10 ms
  CHECK(fleet.alerting() == names{"f1"});
  CHECK(fleet.look<monitor::contract>("f1").series.front().value == 9);
  CHECK(fleet.monitor_version("f1") - before <= 4 * 3);  // four rounds, with at most three events in each record
}

TEST_CASE("fleet: an upload that needs several commands is evaluated to its last point") {
  fleet_node fleet;
  fleet.watch_cold_rooms({condition_kind::above, "t", 8});
  std::vector<double> values(2 * points_per_command_max + 1, 1);
  values.back() = 9;
  fleet.send("f2", values);
  CHECK(fleet.alerting() == names{"f2"});
}

TEST_CASE("fleet: rules see a correction of the newest point and its deletion") {
  fleet_node fleet;
  fleet.watch_cold_rooms({condition_kind::above, "t", 8});
  const auto time = fleet.time.now();
  fleet.send_point(time, 1, {});
  fleet.send_point(time, 9, {});
  CHECK(fleet.alerting().empty());
  fleet.send_point(time, 9, {.replaces = true});
  CHECK(fleet.alerting() == names{"f1"});
  fleet.send_point(time - 1s, 1, {.replaces = true});
  fleet.send_point(time + 2s, 0, {.exact = "tidle"});
  CHECK(fleet.alerting() == names{"f1"});
  fleet.tell_store(telemetry::partition::delete_range{"f1", "t", time - 5s, time - 1ms});
  CHECK(fleet.alerting() == names{"f1"});
  fleet.tell_store(telemetry::partition::delete_range{"f1", "t", time - 1ms, time + 1ms});
  CHECK(fleet.alerting().empty());
}

TEST_CASE("fleet: a will does not end a silence, and a text does") {
  for (const char* series : {"", "t"}) {
    fleet_node fleet;
    fleet.watch_cold_rooms({condition_kind::silent, series, 0, 5});
    fleet.pass(6s);
    fleet.send_point(fleet.time.now(), 0, {.is_offline = true});
    CHECK(fleet.alerting() == names{"f1", "f2"});
    fleet.send_point(fleet.time.now(), 0, {.exact = "tidle"});
    CHECK(fleet.alerting() == names{"f2"});
  }
}

}  // namespace bv::devices
