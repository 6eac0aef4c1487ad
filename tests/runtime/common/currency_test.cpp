#include "runtime/common/currency.hpp"

#include <doctest/doctest.h>

#include "runtime/common/money.hpp"

namespace common_tests {

using namespace bv;
using namespace bv::common;

TEST_CASE("currency: digits are those of ISO 4217") {
  CHECK(find_currency("USD")->digits == 2);
  CHECK(find_currency("JPY")->digits == 0);
  CHECK(find_currency("UYI")->digits == 0);
  CHECK(find_currency("KWD")->digits == 3);
  CHECK(find_currency("CLF")->digits == 4);
  CHECK(find_currency("UYW")->digits == 4);
  CHECK(find_currency("RSD")->digits == 2);
}

TEST_CASE("currency: made-up codes and parts of two codes are none") {
  for (const auto* wrong : {"", "US", "USDX", "usd", "XTS", "XAU", "D A", "AED AFN", "ABC"})
    CHECK_MESSAGE(!find_currency(wrong), wrong);
  CHECK(require_currency("usd", "currency").error().message.find("USD") != std::string::npos);
  CHECK(require_currency("ABC").error().code == "currency_unknown");
}

TEST_CASE("currency: amounts are written with its decimals, and read back") {
  for (const auto* text : {"980 JPY", "12.50 USD", "-0.05 EUR", "1.250 KWD", "0.0001 CLF"})
    CHECK(to_text(parse_money(text).value()) == text);
  CHECK(parse_money("12.5 USD").value() == money{1250, "USD"});
  for (const auto* wrong : {"", "USD", "12.50", "12.50USD", "12.505 USD", "1.5 JPY", "1,5 USD", " 1 USD", "1 USD ",
                            "99999999999999999999 USD"})
    CHECK_MESSAGE(!parse_money(wrong), wrong);
}

TEST_CASE("currency: what is no amount is refused, and told how one is written") {
  for (const auto* wrong : {"", "12.", ".5", "12.505", "1e3", "12,50", "--1", "99999999999999999999"}) {
    CAPTURE(wrong);
    CHECK(parse_amount(wrong, "USD").error().code == "bad_money");
  }
  CHECK(parse_amount("x", "JPY").error().message.find("1250") != std::string::npos);
  CHECK(parse_amount("-0.05", "USD") == -5);
}

}  // namespace common_tests
