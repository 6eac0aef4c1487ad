#include "actors/domains/commerce/rules/address.hpp"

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
