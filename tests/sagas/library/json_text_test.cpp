// covers: include/bitvelocity/json.hpp base/schema/json/reflected.hpp
#include <doctest/doctest.h>

#include <bitvelocity/json.hpp>
#include <bitvelocity/json_text.hpp>

#include "tests/sagas/library/board.hpp"

namespace bv::test::board {

TEST_CASE("json_text: a struct of a contract converts in both directions") {
  const notice_page page{{{"Grüße \"x\"", "ada"}}, "next", 3};
  const json_text json = page;
  CHECK(json.text() == R"({"items":[{"text":"Grüße \"x\"","author":"ada"}],"nextCursor":"next","lag":3})");
  CHECK(json.as<notice_page>() == page);
}

TEST_CASE("json_text: unknown members are skipped at every depth, and types and limits are checked") {
  const json_text json(R"({"new": {"a": [1]}, "items": [{"id": 7, "text": "x"}, {"text": "y"}], "lag": 2})");
  CHECK(json.as<notice_page>() == notice_page{{{"x", ""}, {"y", ""}}, {}, 2});
  CHECK(json_text(R"({"items": [{"text": 1}]})").try_as<notice_page>().error().context == "items[0].text");
  CHECK(json_text(R"({"limit": 201})").try_as<list_notices>().error().code == "above_max");
  CHECK(json_text("[]").try_as<notice>().error().code == "wrong_type");
  CHECK_THROWS_AS((void)json_text().as<notice>(), std::runtime_error);
}

TEST_CASE("json_text: text that is not JSON is rejected") {
  CHECK_THROWS_AS(json_text("{broken"), std::runtime_error);
  CHECK(json_text("").empty());
}

TEST_CASE("json_text: a Boost.JSON value converts in both directions") {
  const json_text json = json_object{{"text", "x"}, {"big", 9007199254740993}};
  CHECK(json.as<notice>().text == "x");
  CHECK(json.as<json_value>().at("big").as_int64() == 9007199254740993);
  CHECK(json.try_as<json_array>().error().code == "wrong_type");
  CHECK(json_text().try_as<json_object>().error().code == "malformed_json");
}

}  // namespace bv::test::board
