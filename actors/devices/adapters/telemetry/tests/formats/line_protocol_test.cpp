#include "actors/devices/adapters/telemetry/formats/line_protocol.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "actors/devices/adapters/telemetry/tests/formats/recording_sink.hpp"

using namespace bv::telemetry;
using namespace bv::telemetry::testing;

TEST_CASE("line protocol: a series is named by measurement, field and sorted tags") {
  CHECK(points_of("air,room=hall,device=a,floor=1 temperature=19.5,value=2 1772351999000000000\nmass,device=b value=4",
                  "") == "a air.temperature,floor=1,room=hall=19.5@-1; a air,floor=1,room=hall=2@-1; b mass=4; ");
}

TEST_CASE("line protocol: every field type is read") {
  CHECK(points_of(R"(m a=-1.5e3,b=-7i,c=18446744073709551615u,d=t,e=FALSE,f="on",g="a \" b, c=1",h=1.,i=1e-999)") ==
        "d m.a=-1500; d m.b=-7; d m.c=18446744073709551616<i18446744073709551615>; d m.d=1; d m.e=0; d m.f=1; d "
        "m.g!value_not_numeric; d "
        "m.h=1; d m.i=0; ");
  for (const std::string value : {"1.5i", "-1u", "9223372036854775808i", "NaN", "inf", "on", "0x10", "i", ".", "1e"})
    CHECK(points_of("m a=" + value + ",b=1") == "d m.a!value_not_numeric; d m.b=1; ");
  CHECK(points_of("m a=1e999") == "d m.a!value_not_finite; ");
}

TEST_CASE("line protocol: a backslash escapes separators and itself, and is otherwise literal") {
  CHECK(points_of(R"(a\ b\,c,k\=1=C:\x\\ f\ g=1)") == R"(d a b,c.f g,k=1=C:\x\=1; )");
}

TEST_CASE("line protocol: any name survives escaping") {
  CHECK(rc::check([] {
    const auto name = rc::gen::resize(
        20, rc::gen::nonEmpty(rc::gen::container<std::string>(rc::gen::elementOf(std::string("ab ,=\\\"#")))));
    const auto escaped = [](const std::string& text) {
      std::string written;
      for (const char c : text) written.append(c == ' ' || c == ',' || c == '=' || c == '\\' ? "\\" : "").push_back(c);
      return written;
    };
    const auto measurement = "m" + *name, key = *name, tag = *name, field = *name;
    RC_ASSERT(points_of(escaped(measurement) + "," + escaped(key) + "=" + escaped(tag) + " " + escaped(field) + "=1") ==
              "d " + measurement + "." + field + "," + key + "=" + tag + "=1; ");
  }));
}

TEST_CASE("line protocol: the precision is given, or selected by the magnitude") {
  CHECK(points_of("m value=1 1772351999\nm value=2 1772351999000") == "d m=1@-1; d m=2@-1; ");
  CHECK(record("m value=1 29539199", "d", {}, *parse_precision("m")).points == "d m=1@-60; ");
  CHECK(record("m value=1 1772351999000", "d", {}, *parse_precision("s")).points == "d m!time_invalid; ");
  CHECK(parse_precision("sec").error().code == "precision_invalid");
}

TEST_CASE("line protocol: a malformed line loses only itself, and the message names it") {
  std::string many_tags = "m";
  for (int i = 0; i <= 64; ++i) many_tags += ",k" + std::to_string(i) + "=1";
  const std::pair<std::string, std::string> cases[] = {
      {"m", "expected a space and a field"}, {",a=b c=1", "must start with a measurement"},
      {"m,a c=1", "expected a tag"},         {"m a=", "has no value"},
      {"m a=1,", "expected a field"},        {"m a=21,5", "write decimals with a point"},
      {"m a=\"x", "no closing quote"},       {"m a=\"x\"y", "expected a comma or a space"},
      {"m a=1 b=2", "separated by commas"},  {"m,k=1,k=2 a=1", "is repeated"},
      {"m\xff a=1", "must be UTF-8"},        {many_tags + " a=1", "at most 64 tags"}};
  for (const auto& [line, message] : cases) {
    const auto parsed = record("x value=1\n  # a comment\n" + line + "\ny value=2");
    INFO(parsed.points, parsed.messages);
    CHECK(parsed.points.starts_with("d x=1; d "));
    CHECK(parsed.points.ends_with("_invalid; d y=2; "));
    CHECK(parsed.messages.starts_with("line 3: "));
    CHECK(parsed.messages.find(message) != std::string::npos);
  }
}

TEST_CASE("line protocol: the tag `device` names the device unless the sender is known") {
  const auto* const lines = "disk,device=sda1 free=1\ndisk,device=d free=2\ndisk free=3\ndisk,device=d";
  CHECK(points_of(lines, "") == "sda1 disk.free=1; d disk.free=2;  disk.free!device_missing; d !record_invalid; ");
  CHECK(points_of(lines) == "d disk.free,device=sda1=1; d disk.free=2; d disk.free=3; d !record_invalid; ");
}

TEST_CASE("line protocol: the first configured tag names the device, and a line without any has the default") {
  const std::vector<std::string> tags{"host", "device"};
  CHECK(text_points_of("disk,device=sda1,host=a free=1\nair,device=b t=2\nair t=3", {"", arrival, {}, tags, "other"}) ==
        "a disk.free,device=sda1=1; b air.t=2; other air.t=3; ");
  CHECK(text_points_of(R"(irq,device=edge\ timer n=1)", {"", arrival, {}, tags, "other"}) ==
        "other irq.n,device=edge timer=1; ");
}

TEST_CASE("line protocol: a bucket is the first tag, and the names in it keep their escapes") {
  const payload_context context{.device = "d", .arrival = arrival, .bucket = "a,b"};
  CHECK(text_points_of(R"(m,K=x\,y\=z\ 1 f=1)", context) == R"(d m.f,_bucket=a\,b,K=x\,y\=z 1=1; )");
  CHECK(text_points_of("m,_bucket=x f=1", context).ends_with("!record_invalid; "));
}

TEST_CASE("line protocol: integers are exact from 2^53 on") {
  CHECK(points_of("m a=9007199254740992i,b=-9007199254740993i") ==
        "d m.a=9007199254740992; d m.b=-9007199254740992<i-9007199254740993>; ");
}

TEST_CASE("line protocol: any text survives escaping, also with line breaks") {
  CHECK(rc::check([] {
    const auto text =
        *rc::gen::resize(20, rc::gen::container<std::string>(rc::gen::elementOf(std::string("x ,=\\\"#\n\r"))));
    std::string written;
    for (const char c : text) written.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
    RC_ASSERT(text_points_of("m a=\"" + written + "\",b=\"" + written + "\"\nn value=1") ==
              "d m.a=0<t" + text + ">; d m.b=0<t" + text + ">; d n=1; ");
  }));
  CHECK(text_points_of("m a=\"x\nm a=\"y\"") == "d !record_invalid; d m.a=0<ty>; ");
}
