#include "actors/wallet/contracts/barcode.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/tests/known_market.hpp"
#include "actors/wallet/views/barcodes.hpp"
#include "base/ean13.hpp"

namespace bv::payments::barcode {
using namespace std::chrono_literals;
using bv::common::money;
using bv::test::start;

namespace {

using story = test::scenario<contract>;

const std::string number = ean13_for(1);
const std::string drawn(20, '0');

story unmade() {
  story of(make_barcode(), "barcode", number);
  test::known_market().see_merchant("bakery", "mia").tell(of.facts());
  of.by("mia");
  return of;
}

story made(const create& wish) {
  auto of = unmade();
  of.when(wish);
  REQUIRE(of.now_held().status == status::live);
  return of;
}

}  // namespace

TEST_CASE("barcode: its owner makes it, for an account of his, and nobody can guess its seal from what was sent") {
  auto of = unmade();
  of.by("eve").when(create{drawn, "bakery", {}, false, 0, {}}).rejected("not_owner", error_kind::forbidden);
  of.by("mia").when(create{drawn, "butcher", {}, false, 0, {}}).rejected("account_unknown", error_kind::not_found);
  of.when(create{drawn, "bakery", money{5, "EUR"}, false, 0, {}}).rejected("currency_mixed");
  of.when(create{drawn, "bakery", money{0, "USD"}, false, 0, {}}).rejected("amount_not_positive", error_kind::invalid);
  // The scenario's node draws 7.
  const auto code = "BV1." + number + ".1250USD.1795248060.70000000000000007000";
  of.when(create{drawn, "bakery", money{1'250, "USD"}, true, 60, "bread"})
      .then({created{number, "bakery", "mia", {1'250, "USD"}, "bread", true, start + 60s, code, start}});
  of.when(create{drawn, "bakery", {}, false, 0, {}}).rejected("barcode_exists");
}

TEST_CASE("barcode: its id is a number with a check digit") {
  story of(make_barcode(), "barcode", "2000000000010");
  of.when(create{drawn, "bakery", {}, false, 0, {}}).rejected("barcode_number_invalid", error_kind::invalid);
}

TEST_CASE("barcode: one for a single payment belongs to who claims it first, until it is released or complete") {
  auto of = made({drawn, "bakery", money{100, "USD"}, true, 60, {}});
  of.by("").when(claim{"p-1"}).then({claimed{"p-1", start}});
  of.when(claim{"p-1"}).without_effect();
  of.when(claim{"p-2"}).rejected("barcode_used");
  of.when(release{"p-2"}).without_effect();
  of.when(complete{"p-2"}).without_effect();
  of.by("mia").when(withdraw{}).rejected("barcode_in_use");
  SUBCASE("released") {
    of.by("").when(release{"p-1"}).then({released{"p-1", start}});
    of.when(claim{"p-2"}).then({claimed{"p-2", start}});
  }
  SUBCASE("complete") {
    of.by("").when(complete{"p-1"}).then({used{"p-1", start}});
    of.when(claim{"p-2"}).rejected("barcode_used");
    of.when(claim{"p-1"}).without_effect();
  }
}

TEST_CASE("barcode: it has its time, and its owner can end it before") {
  auto of = made({drawn, "bakery", {}, false, 60, {}});
  of.when(claim{"p-1"}).without_effect();  // whoever pays; it stays live
  of.at(start + 60s).when(claim{"p-2"}).rejected("barcode_expired");
  of.by("eve").when(withdraw{}).rejected("not_owner", error_kind::forbidden);
  of.by("mia").when(withdraw{}).then({gone{start + 60s}});
  of.when(withdraw{}).without_effect();
  of.when(claim{"p-3"}).rejected("barcode_withdrawn");
  unmade().when(claim{"p-1"}).rejected("barcode_unknown", error_kind::not_found);
}

}  // namespace bv::payments::barcode
