#include "tests/tools/server/lua/interpreter/scripts.hpp"

namespace repl_session_tests {

using namespace bv;
using namespace bv::test;

TEST_CASE("repl: money is written with the decimals of its currency, and made-up currencies are refused") {
  scripts on;
  CHECK(
      on.run(
          R"(tostring(money(1250, "JPY")), tostring(money("1.25", "kwd")), tostring(money(0.5, "CLF")), money(980, "UYI").minor)") ==
      R"("1250 JPY" "1.250 KWD" "0.5000 CLF" 980)");
  CHECK(on.code(R"(money(1.5, "JPY"))") == "bad_money");
  CHECK(on.code(R"(money(1, "ABC"))") == "currency_unknown");
}

TEST_CASE("repl: money adds up and compares within a currency") {
  scripts on;
  CHECK(on.run(R"(tostring(usd "12.50" + money(0.5, "USD") * 3), usd(1) < usd "1.01", -usd(1) == usd(-1))") ==
        R"("14.00 USD" true true)");
  CHECK(on.run(R"(usd(10) / usd(4), tostring(usd(10) / 3), "total " .. usd(1))") ==
        R"(2.5E0 "3.33 USD" "total 1.00 USD")");
  CHECK(on.run(R"(money(0.1 + 0.2, "USD").minor)") == "30");
  CHECK(on.code(R"(usd(1) + eur(1))") == "currency_mixed");
  CHECK(on.code(R"(usd(1) + 1)") == "wrong_type");
  CHECK(on.code(R"(money(12.505, "USD"))") == "bad_money");
  CHECK(on.code(R"(money("12\0" .. "99", "USD"))") == "bad_money");
  CHECK(on.code(R"(money(9223372036854775807, "USD"))") == "bad_money");
}

TEST_CASE("repl: moments and spans of time reckon with each other") {
  scripts on;
  CHECK(
      on.run(
          R"(tostring(at "2026-12-17T10:00:00Z" + days(30)), at "2026-12-17T10:00:00Z" - at "2026-12-17T08:30:00Z" == minutes(90))") ==
      R"("2027-01-16T10:00:00Z" true)");
  CHECK(on.run(R"(tostring(hours(1.5)), tostring(seconds(0.25)), tostring(-1 * days(2)), minutes(2).seconds)") ==
        R"("1h 30m" "250ms" "-2d" 1.2E2)");
  CHECK(on.run("now() > at '2026-01-01T00:00:00Z', seconds(1) < minutes(1)") == "true true");
  CHECK(on.code("at 'tomorrow'") == "bad_timestamp");
  CHECK(on.code("at '2026-12-17T10:00:00Z' + 5") == "wrong_type");
}

}  // namespace repl_session_tests
