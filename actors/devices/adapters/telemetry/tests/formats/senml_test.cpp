#include "actors/devices/adapters/telemetry/formats/senml.hpp"

#include <doctest/doctest.h>

#include "actors/devices/adapters/telemetry/tests/formats/recording_sink.hpp"

using namespace bv::telemetry;
using namespace bv::telemetry::testing;

TEST_CASE("senml: base fields apply until they are replaced") {
  CHECK(points_of(R"([{"bn": "a:", "bt": 1772351990, "bv": 20.1}, {"n": "x", "v": 0.2}, {"n": "y", "t": 4.5, "v": 1},
                      {"bn": "b:", "bv": 0, "n": "x", "t": -1, "v": 3}])",
                  "") == "a x=20.3@-10; a y=21.1@-5.5; b x=3@-11; ");
}

TEST_CASE("senml: a time below 2^28 is relative to the arrival") {
  CHECK(points_of(R"([{"n": "x", "v": 1, "t": -5}, {"n": "x", "v": 2}, {"n": "x", "v": 3, "t": 268435455},
                      {"n": "x", "v": 4, "t": 268435456}])") ==
        "d x=1@-5; d x=2; d x=3@268435455; d x=4@-1503916544; ");
}

TEST_CASE("senml: booleans, strings and sums are values") {
  CHECK(
      points_of(R"([{"n": "a", "vb": true}, {"n": "b", "vs": "off"}, {"n": "c", "vs": "hall"}, {"n": "e", "vd": "aGk"},
                      {"n": "f"}, {"n": "g", "s": 7}, {"bs": 100, "n": "h", "v": 2, "s": 5}])") ==
      "d a=1; d b=0; d c!value_not_numeric; d e!value_not_numeric; d f!record_invalid; d g.sum=7; d h=2; d "
      "h.sum=105; ");
}

TEST_CASE("senml: the name is split into device and series") {
  const auto* const pack =
      R"([{"n": "urn:dev:ow:10e2:volt", "v": 1}, {"n": "m1/3303/0/5700", "v": 2}, {"n": "mass", "v": 3}])";
  CHECK(points_of(pack, "") == "urn:dev:ow:10e2 volt=1; m1 3303/0/5700=2;  mass!device_missing; ");
  CHECK(points_of(pack, "m1") == "m1 urn:dev:ow:10e2:volt=1; m1 3303/0/5700=2; m1 mass=3; ");
}

TEST_CASE("senml: records without a name are told apart by their unit") {
  CHECK(points_of(
            R"([{"bn": "d", "bu": "%RH", "v": 20}, {"u": "lon", "v": 24.3}, {"bn": "d:mass", "u": "kg", "v": 4}])") ==
        "d %RH=20; d lon=24.3; d mass.kg=4; ");
}

TEST_CASE("senml: an unknown field is ignored unless it ends in an underscore") {
  CHECK(points_of(R"([{"n": "a", "v": 1, "ut": 9, "x": {}}, {"n": "b", "v": 2, "x_": 1}, {"n": "c", "v": 3},
                      {"n": "e", "v": 4, "bx_": 1}, {"n": "f", "v": 5}])") ==
        "d a=1; d b!field_unsupported; d c=3; d e!field_unsupported; d f!field_unsupported; ");
}

TEST_CASE("senml: an invalid record loses only itself, and an invalid base field the records that use it") {
  const auto parsed =
      record(R"([{"n": "a", "v": "1"}, {"n": "b", "v": 1, "vb": true}, {"n": "c d", "v": 1}, {"n": "_e", "v": 1}, null,
                                 {"bt": "now", "n": "f", "v": 1}, {"n": "g", "v": 1}, {"bt": 0, "n": "h", "v": 1}])");
  CHECK(parsed.points ==
        "d a!record_invalid; d b!record_invalid; d c d!series_name_invalid; d _e!series_name_invalid; "
        "d !record_invalid; d f!record_invalid; d g!record_invalid; d h=1; ");
  CHECK(parsed.messages.starts_with("record 1: \"v\" must be a number, not a string"));
}

TEST_CASE("senml: a pack of a later version is rejected as a whole") {
  CHECK(points_of(R"([{"bver": 10, "n": "a", "v": 1}])") == "d a=1; ");
  CHECK(points_of(R"([{"n": "a", "v": 1}, {"bver": 11, "n": "a", "v": 1}])") == "payload_invalid");
  CHECK(record(R"({"n": "a", "v": 1})", "d", payload_format::senml).points == "payload_invalid");
}
