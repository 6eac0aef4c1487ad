#include "actors/devices/adapters/telemetry/formats/profiles.hpp"

#include <doctest/doctest.h>

#include "actors/devices/adapters/telemetry/formats/profile_message.hpp"
#include "actors/devices/adapters/telemetry/tests/formats/recording_sink.hpp"

using namespace bv::telemetry;
using namespace bv::telemetry::testing;

namespace {

std::string published(std::string_view topic, std::string_view payload,
                      const std::vector<std::string>& entries = {"tasmota", "zigbee2mqtt", "shelly"}) {
  const auto profiles = parse_profiles(entries);
  if (!profiles) return profiles.error().message;
  const auto match = match_topic(*profiles, topic);
  if (!match) return "no telemetry";
  recording_sink sink;
  parse_message(*match, payload, arrival, sink);
  return sink.points;
}

}  // namespace

TEST_CASE("profiles: Tasmota's sensors, relays and will become points") {
  CHECK(published("tele/attic/SENSOR",
                  R"({"Time":"2026-03-01T09:00:00","DS18B20":{"Id":"316000012345","Temperature":19.4},
    "ENERGY":{"TotalStartTime":"2025-01-01T00:00:00","Power":[5,7]},"AM2301":{"Humidity":null},"TempUnit":"C"})") ==
        "attic DS18B20.Temperature=19.4; attic ENERGY.Power.0=5; attic ENERGY.Power.1=7; ");
  CHECK(published("tele/attic/STATE",
                  R"({"Uptime":"0T01:00:00","Heap":25,"POWER":"ON","Wifi":{"SSId":"x","Signal":-61}})") ==
        "attic POWER=1; attic Wifi.Signal=-61; ");
  CHECK(published("stat/attic/POWER2", "OFF") == "attic POWER2=0; ");
  CHECK(published("tele/attic/LWT", "Offline") == "attic online=0; ");
  CHECK(published("tele/attic/SENSOR", R"({"Time":)") == "attic !malformed_json; ");
  CHECK(published("tele/attic/SENSOR", R"({"a":nan,"b":[-inf,2],"\"nan":3})") == "attic b.1=2; attic \"nan=3; ");
}

TEST_CASE("profiles: a device's time is used if it has a zone and its clock is set") {
  CHECK(published("tele/a/SENSOR", R"({"Time":"2026-03-01T08:59:58+01:00","x":1})") == "a x=1@-2; ");
  CHECK(published("tele/a/SENSOR", R"({"Time":"1970-01-01T00:00:12+00:00","x":1})") == "a x=1; ");
  CHECK(published("a/events/rpc", R"({"method":"NotifyStatus","params":{"ts":3.4,"x":1}})") == "a x=1; ");
}

TEST_CASE("profiles: a Zigbee2MQTT friendly name becomes a device ID") {
  CHECK(published("zigbee2mqtt/kitchen/floor lamp",
                  R"({"state":"ON","color":{"x":0.3},"action":"single","update":{"progress":1}})") ==
        "kitchen.floor_lamp state=1; kitchen.floor_lamp color.x=0.3; ");
  CHECK(published("zigbee2mqtt/Tür", R"({"contact":false})") == "T~c3~bcr contact=0; ");
  CHECK(published("zigbee2mqtt/a/b/availability", R"({"state":"offline"})") == "a.b online=0; ");
  CHECK(published("zigbee2mqtt/a/availability", "online") == "a online=1; ");
  CHECK(published("zigbee2mqtt/" + std::string(100, 'n'), R"({"x":1})") == std::string(100, 'n') + " x=1; ");
  CHECK(published("zigbee2mqtt/a", "").empty());
}

TEST_CASE("profiles: Shelly Gen1 sends one value per topic") {
  CHECK(published("shellies/plug-C18B/relay/0/power", "41.25") == "plug-C18B relay.0.power=41.25; ");
  CHECK(published("shellies/plug-C18B/relay/0", "on") == "plug-C18B relay.0=1; ");
  CHECK(published("shellies/plug-C18B/online", "false") == "plug-C18B online=0; ");
  CHECK(published("shellies/a/light/0/status", R"({"ison":true,"mode":"white","brightness":40})") ==
        "a light.0.status.ison=1; a light.0.status.brightness=40; ");
  CHECK(published("shellies/a/temperature_status", "Normal").empty());
}

TEST_CASE("profiles: Shelly Gen2's notifications and status topics give the same series") {
  const std::string status =
      R"({"id":0,"source":"button","output":false,"aenergy":{"total":12.5,"by_minute":[1,2,3],"minute_ts":9}})";
  CHECK(published("plus1/status/switch:0", status) == "plus1 switch:0.output=0; plus1 switch:0.aenergy.total=12.5; ");
  for (const auto* topic : {"plus1/events/rpc", "shellies/plus1/events/rpc"})
    CHECK(published(topic, R"({"method":"NotifyStatus","params":{"ts":1772352000.25,"sys":{"uptime":4},"switch:0":)" +
                               status + "}}") ==
          "plus1 switch:0.output=0@0.25; plus1 switch:0.aenergy.total=12.5@0.25; ");
  CHECK(published("plus1/events/rpc", R"({"method":"NotifyEvent","params":{"events":[{"x":1}]}})").empty());
  CHECK(published("plus1/status/sys", R"({"uptime":4})").empty());
}

TEST_CASE("profiles: commands and discovery are not telemetry") {
  for (const auto* topic :
       {"cmnd/a/POWER", "stat/a/RESULT", "stat/a/POWERON", "tele/a/INFO1", "tele//SENSOR", "tele/a", "zigbee2mqtt",
        "zigbee2mqtt/bridge/state", "zigbee2mqtt/a/set", "zigbee2mqtt/a/b/set/state", "zigbee2mqtt/a/get",
        "shellies/announce", "shellies/a/relay/0/command", "shellies/a/roller/0/command/pos", "shellies/a/info",
        "shellies/a/rpc", "plus1/rpc", "plus1/command/switch:0", "$SYS/online"}) {
    INFO(std::string(topic));
    CHECK(published(topic, R"({"x":1})") == "no telemetry");
  }
}

TEST_CASE("profiles: the config sets topics, and renames and drops series") {
  const std::vector<std::string> entries{"json:site/+/{device} t=temperature note=", "value:home/{device}/#",
                                         "senml:s/{device}", "influx:i/{device}", "tasmota:{device}/tele/#"};
  CHECK(published("site/1/a", R"({"t": 5, "note": "text", "u": 6})", entries) == "a temperature=5; a u=6; ");
  CHECK(published("site/1/a/b", "{}", entries) == "no telemetry");
  CHECK(published("home/a/air/humidity", " 41\r\n", entries) == "a air.humidity=41; ");
  CHECK(published("home/a", "wet", entries) == "a value!value_not_numeric; ");
  CHECK(published("s/a", R"([{"n": "x", "v": 1}])", entries) == "a x=1; ");
  CHECK(published("i/a", "m x=1", entries) == "a m.x=1; ");
  CHECK(published("a/tele/LWT", "Online", entries) == "a online=1; ");
  CHECK(published("tele/a/LWT", "Online", entries) == "no telemetry");
}

TEST_CASE("profiles: an invalid entry is quoted with its cause") {
  const std::pair<std::string, std::string> cases[] = {{"tasmotta", "the kind must be"},
                                                       {"", "the kind must be"},
                                                       {"json", "exactly one level {device}"},
                                                       {"json:{device}/{device}", "exactly one level {device}"},
                                                       {"json:#/{device}", "# at the end"},
                                                       {"json:{device}/a+", "must be a name"},
                                                       {"tasmota:tele/{device}", "must end in /#"},
                                                       {"tasmota POWER", "FIELD=SERIES"}};
  for (const auto& [entry, cause] : cases) {
    const auto message = published("", "", {entry});
    INFO(message);
    CHECK(message.starts_with('"' + entry + "\": "));
    CHECK(message.find(cause) != std::string::npos);
  }
  CHECK(published("", "", std::vector<std::string>(65, "tasmota")) == "there may be at most 64 profiles");
}

TEST_CASE("profiles: a name that is too long for an ID is shortened, and stays distinct") {
  const auto profiles = parse_profiles({"zigbee2mqtt"}).value();
  const auto id_of = [&](const std::string& name) { return match_topic(profiles, "zigbee2mqtt/" + name)->device; };
  const std::string name = "Датчик температуры кухня";
  CHECK(id_of(name).size() == 100);
  CHECK(id_of(name).starts_with("~d0~94~d0~b0"));
  CHECK(id_of(name) != id_of(name + "2"));
  CHECK(id_of(name + "/availability") == id_of(name));
  CHECK(id_of(std::string(100, 'n')) == std::string(100, 'n'));
  CHECK(published("zigbee2mqtt/" + name, R"({"x":1})") == id_of(name) + " x=1; ");
}

TEST_CASE("profiles: only a vendor's availability message reports that a device is offline") {
  const auto profiles = parse_profiles({"tasmota", "zigbee2mqtt", "shelly"}).value();
  const auto is_offline = [&](const char* topic, const char* payload) {
    return reports_offline(match_topic(profiles, topic).value(), payload);
  };
  CHECK(is_offline("tele/a/LWT", "Offline"));
  CHECK(is_offline("zigbee2mqtt/a/availability", R"({"state":"offline"})"));
  CHECK(is_offline("shellies/a/online", "false"));
  CHECK_FALSE(is_offline("tele/a/LWT", "Online"));
  CHECK_FALSE(is_offline("stat/a/POWER", "OFF"));
}
