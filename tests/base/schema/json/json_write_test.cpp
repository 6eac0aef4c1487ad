// Covers: base/schema/json/json_write.cpp
#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "base/schema/json/json.hpp"
#include "base/schema/json/text_writer.hpp"
#include "base/text/base64.hpp"
#include "tests/base/schema/fixtures/sample.hpp"
#include "tests/base/schema/property.hpp"

using namespace bv;
using namespace bv::fixtures;

TEST_CASE("json out: names, numbers, times and enums as the contract says") {
  const auto& contract = sample::contract::reflection();
  sample::everything v;
  v.huge = 18446744073709551615ULL;
  v.large = -9223372036854775807LL - 1;
  v.ratio = 0.1F;
  v.exact = 0.1;
  v.note = "tab\t\"quoted\" \x01 é";
  v.blob = "hi";
  v.at = {1'000'000'000};
  v.items.insert({"mug", {250, "USD"}, sample::colour::blue});
  v.numbers = {1, -2};
  v.flags = {true, false};
  v.colours = {sample::colour::red};
  v.choice = sample::right{"r"};
  v.secret = "not for you";
  const auto json = schema::to_json(*contract.state().find("everything")->structure, encode(v));
  REQUIRE(json);
  CHECK(
      *json ==
      R"({"flag":false,"tiny":0,"small":-7,"medium":0,"large":-9223372036854775808,"byte":0,"word":0,"count":1,)"
      R"("huge":18446744073709551615,"ratio":0.1,"exact":0.1,"note":"tab\t\"quoted\" \u0001 é","blob":"aGk=",)"
      R"("colour":"darkGreen","at":"1970-01-01T00:00:01Z",)"
      R"("items":[{"sku":"mug","price":{"minor":250,"currency":"USD"},"colour":"blue"}],"plain":[],"words":[],)"
      R"("numbers":[1,-2],"flags":[true,false],"colours":["red"],"blobs":[],"reals":[],"signed":0,"on":true,"wide":[],)"
      R"("choice":{"right":{"name":"r"}}})");
}

TEST_CASE("json out: times for people have three decimals, cut and never rounded up") {
  using schema::instants;
  CHECK(schema::instant_text({0}, instants::milliseconds) == "1970-01-01T00:00:00.000Z");
  CHECK(schema::instant_text({1'250'000'000}, instants::milliseconds) == "1970-01-01T00:00:01.250Z");
  CHECK(schema::instant_text({1'999'999'999}, instants::milliseconds) == "1970-01-01T00:00:01.999Z");
  CHECK(schema::instant_text({1'999'999'999}, instants::exact) == "1970-01-01T00:00:01.999999999Z");
  const auto& event = sample::contract::reflection().event_root();
  const auto stored = sample::encode(sample::event(sample::stored{{}, {1'234'567'891}}));
  CHECK(schema::to_json(event, stored, instants::milliseconds)->ends_with(R"("at":"1970-01-01T00:00:01.234Z"}})"));
  CHECK(schema::to_json(event, stored)->ends_with(R"("at":"1970-01-01T00:00:01.234567891Z"}})"));
}

TEST_CASE("json out: a message of the wrong type is an error, and the text stays as it was") {
  std::string out = "before";
  const auto& state = sample::contract::reflection().state();
  CHECK_FALSE(schema::append_json(out, state, "garbage!"));
  CHECK(out == "before");
}

TEST_CASE("json out: bytes that are not UTF-8 never reach a reader") {
  std::string out;
  schema::append_json_string(out, "a\xff\"z");
  CHECK(out == "\"a\xef\xbf\xbd\\\"z\"");
}

TEST_CASE("json out: an invalid byte does not change the other characters of a string") {
  std::string out;
  schema::append_json_string(out, "склад\xff在庫");
  CHECK(out == "\"склад\ufffd在庫\"");
}

TEST_CASE("json out: a character is escaped at every position of a string") {
  const auto json_of = [](std::string_view text) {
    std::string json;
    schema::append_json_string(json, text);
    return json;
  };
  CHECK(json_of("\x1f \x7f\x80\"\\") == "\"\\u001f \x7f\xef\xbf\xbd\\\"\\\\\"");
  constexpr std::size_t size = 19;  // two words and a rest
  for (int code = 0; code < 256; ++code) {
    const std::string character(1, static_cast<char>(code));
    const auto alone = json_of(character);
    REQUIRE((alone.size() == 3) == (code >= 0x20 && code < 0x80 && code != '"' && code != '\\'));
    for (std::size_t at = 0; at < size; ++at) {
      const auto expected = json_of(std::string(size - 1, 'a')).insert(at + 1, alone, 1, alone.size() - 2);
      REQUIRE(json_of(std::string(size - 1, 'a').insert(at, character)) == expected);
    }
  }
}

TEST_CASE("text writer: pieces and numbers keep their order wherever its buffer ends") {
  for (std::size_t size = 0; size < 1100; ++size) {
    const std::string piece(size, 'a');
    std::string text = "[";
    schema::text_writer writer(text);
    (writer << piece).number(INT64_MIN) << ',' << piece << ']';
    REQUIRE(writer.flush() == std::string("[").append(piece).append("-9223372036854775808,").append(piece) + ']');
  }
}

TEST_CASE("base64: as RFC 4648 has it") {
  CHECK(to_base64("") == "");
  CHECK(to_base64("f") == "Zg==");
  CHECK(to_base64("fo") == "Zm8=");
  CHECK(to_base64("foo") == "Zm9v");
  CHECK(to_base64("\xff\xfe\xfd") == "//79");
  bytes data;
  for (const auto* bad : {"Z", "Zg", "Zg=", "Zg=a", "Z===", "Zh==", "Zm9v=", "Zm 9", "====", "Zg==Zg=="})
    CHECK_FALSE_MESSAGE(from_base64(bad, data), bad);
  bv::testing::property([](const bytes& any) {
    bytes again;
    RC_ASSERT(from_base64(to_base64(any), again));
    RC_ASSERT(again == any);
  });
}
