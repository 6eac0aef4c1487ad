#include "actors/shop/commerce/rules/address.hpp"

#include <doctest/doctest.h>

namespace bv::commerce {
namespace {

std::string fault_of(const std::string& country, const std::string& region, const std::string& code) {
  const auto told = checked(
      address{.name = "A", .line1 = "B", .city = "C", .region = region, .postal_code = code, .country = country}, "to");
  return told ? "" : told.error().context;
}

TEST_CASE("address: each country's own form is taken as people type it, and no other") {
  for (const auto* code : {"sw1a 1aa", "M1 1AE", "B33 8TH", "EC1A1BB", "W1A 0AX", "DN55 1PT"})
    CHECK(fault_of("gb", "", code) == "");
  CHECK(fault_of("JP", "東京都", "〒１００－０００１") == "");
  CHECK(fault_of("US", "NY", "10004-1234") == "");
  CHECK(fault_of("AE", "", "") == "");
  CHECK(fault_of("IE", "", "") == "");
  CHECK(fault_of("DE", "", "1067") == "to.postalCode");
  CHECK(fault_of("US", "", "10004") == "to.region");
  CHECK(fault_of("UK", "", "M1 1AE") == "to.country");
}

TEST_CASE("address: blank fields are rejected, and a postal code may have its country's prefix") {
  const address whole{.name = "A", .line1 = "B", .city = "C", .postal_code = "SE-114 55", .country = "SE"};
  REQUIRE(checked(whole, "to"));
  CHECK(destination_of(whole).postal_code == "11455");
  CHECK(fault_of("DE", "", "D-10115") == "");
  CHECK(fault_of("DE", "", "SE-11455") == "to.postalCode");
  for (const auto field : {&address::name, &address::line1, &address::city})
    for (const auto* blank : {" ", "\u00a0\u3000"}) {
      auto spoiled = whole;
      spoiled.*field = blank;
      CHECK_FALSE(checked(spoiled, "to"));
    }
}

TEST_CASE("address: a British postal prefix names a whole area, district or sector") {
  const auto matches = [](const char* prefix, const char* code, const char* country = "GB") {
    return is_in_postal_zone(*checked(destination{country, "", code}, "to"), as_postal_prefix(prefix));
  };
  for (const auto& [prefix, inside, outside] : {std::tuple("PA67", "PA67 6DA", "PA6 7LN"),
                                                {"PH1 ", "PH1 6AA", "PH16 5AA"},
                                                {"ph1", "PH1", "PH16"},
                                                {"PA6 7", "PA6 7LN", "PA67 6DA"},
                                                {"B", "B33 8TH", "BT1 1AA"},
                                                {"EC1", "EC1A 1BB", "EC2A 1BB"},
                                                {"SW1A1", "SW1A 1AA", "SW1A 2AA"}}) {
    CHECK_MESSAGE(matches(prefix, inside), std::string(inside));
    CHECK_MESSAGE(!matches(prefix, outside), std::string(outside));
  }
  CHECK(matches("K1A 0", "K1A 0B1", "CA"));
  CHECK(matches("25", "25980", "DE"));
}

TEST_CASE("address: a label has its lines in the order of its country") {
  using label = std::vector<std::string>;
  const auto as_it_is = [](std::string_view text) { return std::string(text); };
  CHECK(address_lines({"Ada", "", "1 Main St", "", "Boston", "MA", "02108", "US"}, "de", as_it_is) ==
        label{"Ada", "1 Main St", "Boston MA 02108", "Vereinigte Staaten"});
  CHECK(address_lines({"山田", "", "千代田1-1", "", "千代田区", "東京都", "100-0001", "JP"}, "ja", as_it_is) ==
        label{"100-0001", "東京都 千代田区", "千代田1-1", "山田", "日本"});
}

}  // namespace
}  // namespace bv::commerce
