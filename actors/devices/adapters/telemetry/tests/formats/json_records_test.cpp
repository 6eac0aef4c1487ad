#include "actors/devices/adapters/telemetry/formats/json_records.hpp"

#include <doctest/doctest.h>

#include "actors/devices/adapters/telemetry/formats/json_fields.hpp"
#include "actors/devices/adapters/telemetry/tests/formats/recording_sink.hpp"

using namespace bv::telemetry;
using namespace bv::telemetry::testing;

TEST_CASE("json: nested keys and array indexes are joined by dots") {
  CHECK(points_of(R"({"air": {"temperature": 19.5, "time": 3}, "phases": [230, -1e3], "open": true, "none": null})") ==
        "d air.temperature=19.5; d air.time=3; d phases.0=230; d phases.1=-1000; d open=1; ");
}

TEST_CASE("json: a string is a value if it is a number or a switch state") {
  CHECK(points_of(R"({"a": "21.50", "b": "OFF", "c": "eco", "d": "21,5", "e": "nan", "f": 1e999, "g": 1})") ==
        "d a=21.5; d b=0; d c!value_not_numeric; d d!value_not_numeric; d e!value_not_numeric; d f!value_not_finite; d "
        "g=1; ");
}

TEST_CASE("json: all spellings of a time give the same time") {
  for (const std::string time :
       {"1772351998.5", "1772351998500", "1772351998500000", "1772351998500000000", R"("1772351998500")",
        R"("2026-03-01T07:59:58.5Z")", R"("2026-03-01T06:59:58.5-0100")", R"("2026-03-01 08:59:58.500+01:00")"})
    for (const std::string key : {"time", "timestamp", "ts"})
      CHECK(points_of((R"({"a": 1, ")" + key).append("\": ").append(time).append("}")) == "d a=1@-1.5; ");
  CHECK(points_of(R"({"a": 1, "time": null})") == "d a=1; ");
}

TEST_CASE("json: an invalid time rejects each point of its record only") {
  const auto parsed =
      record(R"([{"a": 1}, {"time": "2026-03-01T08:00:00", "a": 2, "b": 3}, {"ts": 1e30, "a": 4}, 7, {"a": 5}])");
  CHECK(parsed.points == "d a=1; d a!time_invalid; d b!time_invalid; d a!time_invalid; d !record_invalid; d a=5; ");
  CHECK(parsed.messages.starts_with("record 2: '2026-03-01T08:00:00' has no time zone"));
}

TEST_CASE("json: records name their device unless the sender is known") {
  const auto* const batch = R"([{"device": "a", "x": 1}, {"x": 2}, {"device": "b c", "x": 3}, {"device": 7, "x": 4}])";
  CHECK(points_of(batch, "") == "a x=1;  x!device_missing;  x!device_invalid;  x!device_invalid; ");
  CHECK(points_of(batch, "a") == "a x=1; a x=2; a x!device_mismatch; a x!device_invalid; ");
}

TEST_CASE("json: a series name has 1 to 1,024 bytes and no control characters") {
  const std::string longest(1024, 'n');
  CHECK(points_of("{\"" + longest + "\": 1}") == "d " + longest + "=1; ");
  CHECK(points_of("{\"" + longest + "n\": 1}") == "d " + longest.substr(0, 48) + "...!series_name_invalid; ");
  CHECK(points_of(R"({"": 1, "a\nb": 2, "Küche °C": 3})") ==
        "d !series_name_invalid; d a?b!series_name_invalid; d Küche °C=3; ");
}

TEST_CASE("json: with one record per line, a malformed line loses only itself") {
  const auto parsed = record("{\"a\": 1}\r\n\r\n{\"a\": \r\n{\"a\": 3}\r\n");
  CHECK(parsed.points == "d a=1; d !record_invalid; d a=3; ");
  CHECK(parsed.messages.starts_with("line 3: "));
}

TEST_CASE("json: a malformed document writes no point") {
  CHECK(points_of("[{\"a\": 1},\n{\"a\": }]") == "malformed_json");
  CHECK(record(R"({"a": NaN})").messages.ends_with("send null instead"));
  CHECK(record("21.5", "d", payload_format::json).points == "payload_invalid");
}

TEST_CASE("json: a kept text also has the number that it spells, and must be short") {
  CHECK(text_points_of(R"({"a": "charging", "b": "1.10", "c": "ON", "d": "12e999", "e": "", "f": 9007199254740993})") ==
        "d a=0<tcharging>; d b=1.1<n1.10>; d c=1<nON>; d d=0<t12e999>; d e=0<t>; "
        "d f=9007199254740992<i9007199254740993>; ");
  CHECK(text_points_of(R"({"a": ")" + std::string(4097, 'x') + R"(", "b": 1})") == "d a!text_invalid; d b=1; ");
}
