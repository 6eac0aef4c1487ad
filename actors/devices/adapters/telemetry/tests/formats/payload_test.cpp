#include "actors/devices/adapters/telemetry/formats/payload.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"
#include "actors/devices/adapters/telemetry/tests/formats/recording_sink.hpp"
#include "actors/devices/telemetry/contracts/exact_value.hpp"
#include "base/schema/validation.hpp"

using namespace bv::telemetry;
using namespace bv::telemetry::testing;

namespace {

const std::vector<std::string> same_points = {
    "[\n{\"device\": \"a\", \"x\": 1.5},\n{\"device\": \"b\", \"y\": 2, \"time\": 1772351999}\n]",
    "{\"device\": \"a\", \"x\": 1.5}\n{\"device\": \"b\", \"y\": 2, \"time\": 1772351999}",
    "[{\"n\": \"a:x\", \"v\": 1.5},\n{\"bn\": \"b:\", \"n\": \"y\", \"v\": 2, \"t\": -1}]",
    "x,device=a value=1.5\ny,device=b value=2 1772351999"};

std::string with_line_ends(const std::string& text, std::string_view line_end) {
  std::string changed;
  for (const char c : text) changed += c == '\n' ? line_end : std::string_view(&c, 1);
  return changed;
}

std::string repeated(std::string_view text, int count) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

}  // namespace

TEST_CASE("payload: byte-order marks, line ends and blank lines do not change the points") {
  for (const auto& text : same_points)
    for (const auto& variant :
         {text, "\xef\xbb\xbf" + text, with_line_ends(text + "\n", "\r\n"), with_line_ends(text, "\r"),
          with_line_ends(text, " \t\n\n"), "\n \n" + text + "\n\n\n", text + '\0'})
      CHECK(points_of(variant, "") == "a x=1.5; b y=2@-1; ");
  CHECK(points_of("\xef\xbb\xbf \r\n").empty());
}

TEST_CASE("payload: UTF-16, gzip and excessive size are named as the cause") {
  using namespace std::string_view_literals;
  for (const auto text : {"\xff\xfe{\0}\0"sv, "m\0 \0a\0=\0"sv, "\0m\0 \0a\0="sv}) CHECK(points_of(text) == "not_utf8");
  CHECK(record("\x1f\x8b\x08").messages.find("gzip") != std::string::npos);
  CHECK(points_of(std::string(payload_size_bytes_max + 1, ' ')) == "payload_too_large");
}

TEST_CASE("payload: all formats read back the exact value and time") {
  CHECK(rc::check([] {
    const auto value = shortest(*rc::gen::arbitrary<double>() / *rc::gen::element(1.0, 10.0, 1e200));
    const auto ago_ms = *rc::gen::resize(100, rc::gen::inRange<std::int64_t>(1, 1'000'000'000));
    const auto time_ms = std::to_string((arrival.ns / 1'000'000) - ago_ms),
               ago = shortest(static_cast<double>(ago_ms) / 1e3);
    RC_PRE(value != "-0");
    const auto expected = "d x=" + value + "@-" + ago + "; ";
    // In JSON, digits alone are an integer, which also has an exact value.
    std::int64_t integer = 0;
    std::uint64_t natural = 0;
    const auto is_all = [&](auto& number) {
      const auto [end, status] = std::from_chars(value.data(), value.data() + value.size(), number);
      return status == std::errc{} && end == value.data() + value.size();
    };
    const auto exact = is_all(integer) ? exact_value_of(integer) : is_all(natural) ? exact_value_of(natural) : "";
    RC_ASSERT(points_of(R"({"x": )" + value + R"(, "time": )" + time_ms + "}") ==
              "d x=" + value + (exact.empty() ? "" : "<" + exact + ">") + "@-" + ago + "; ");
    RC_ASSERT(points_of(R"([{"n": "x", "v": )" + value + R"(, "t": -)" + ago + "}]") == expected);
    RC_ASSERT(points_of("x value=" + value + " " + time_ms) == expected);
  }));
}

TEST_CASE("payload: whatever the input, the output is UTF-8 and an error comes without points") {
  CHECK(rc::check([] {
    auto text = *rc::gen::elementOf(same_points);
    for (int changes = *rc::gen::inRange(1, 5); changes > 0; --changes)
      text[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, text.size()))] =
          *rc::gen::elementOf(std::string("\\\", =\n{[0e-_\xc3\xa9\xff"));
    recording_sink sink;
    const auto parsed = parse_payload({}, text, {"", arrival}, sink);
    RC_ASSERT(parsed.has_value() || sink.points.empty());
    RC_ASSERT(bv::schema::is_utf8(sink.points + sink.messages));
  }));
}

TEST_CASE("payload: a long name that many points share is not repeated in the output") {
  const std::string name(100'000, 'n');
  constexpr int count = 1000;
  for (const auto& text :
       {"{\"" + name + "\": [" + repeated("1,", count - 1) + "1]}",
        R"([{"bn": ")" + name + "\"}" + repeated(R"(,{"v": 1})", count) + "]",
        name + " a=1" + repeated(",a=1", count - 1), "m,k=" + name + " a=1" + repeated(",a=1", count - 1)}) {
    const auto parsed = record(text);
    CHECK(std::ranges::count(parsed.points, '!') == count);
    CHECK(parsed.points.size() + parsed.messages.size() < count * 200);
  }
}

TEST_CASE("payload: an excerpt ends between characters") {
  CHECK(excerpt("a" + repeated("é", 40)) == "a" + repeated("é", 23) + "...");
}
