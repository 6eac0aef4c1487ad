#include "runtime/common/local_text.hpp"

#include <doctest/doctest.h>

namespace common_tests {

using namespace bv;
using namespace bv::common;

TEST_CASE("local text: amounts, dates and countries are written as the language has it") {
  CHECK(money_in("de", {123450, "EUR"}) == "1.234,50\u00a0€");
  CHECK(money_in("ja", {1980, "JPY"}) == "￥1,980");
  CHECK(money_in("", {-5, "USD"}) == "-$0.05");
  CHECK(money_in("zz", {9'007'199'254'740'993, "USD"}) == "$90,071,992,547,409.93");
  const auto evening = *parse_rfc3339("2026-11-21T20:00:00Z");
  CHECK(date_in("de", evening, "Europe/Berlin") == "21. November 2026");
  CHECK(date_in("ja", evening, "Asia/Tokyo") == "2026年11月22日");
  CHECK(country_in("de", "GB") == "Vereinigtes Königreich");
  CHECK(is_country("GB"));
  CHECK_FALSE(is_country("UK"));
}

TEST_CASE("local text: a result does not depend on what was formatted before") {
  for (int region = 100; region < 120; ++region) {
    CHECK(money_in("en-" + std::to_string(region), {5, "JPY"}).ends_with("5"));
    CHECK(money_in("de", {5, "EUR"}) == "0,05\u00a0€");
    CHECK(money_in("de", {5, "JPY"}) == "5\u00a0¥");
    CHECK(money_in("en", {5, "EUR"}) == "€0.05");
  }
}

}  // namespace common_tests
