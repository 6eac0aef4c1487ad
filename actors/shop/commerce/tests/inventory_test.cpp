#include "actors/shop/commerce/contracts/inventory.hpp"

#include <array>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/rules/inventory_limits.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/settings.hpp"

namespace bv::commerce::inventory {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct stock_story : scenario<contract> {
  stock_story() : scenario(make_inventory(), "inventory", "MUG-1") {}
  /// available, reserved, sold
  std::array<std::int64_t, 3> counts() const {
    const auto held = now_held();
    CHECK(held.available + held.reserved + held.sold == held.received);
    return {held.available, held.reserved, held.sold};
  }
};

using counts = std::array<std::int64_t, 3>;
const event hundred = initialised{"MUG-1", "p-1", 100, start};
const event twelve = initialised{"MUG-1", "p-1", 12, start};
constexpr auto five_minutes_on = start + 5min;

}  // namespace

TEST_CASE(
    "inventory: untracked stock keeps its count, never runs out and raises no alert, until tracking is switched on") {
  stock_story story;
  story.when(initialise{"p-1", 1, true}).then({initialised{"MUG-1", "p-1", 1, start, true}});
  story.when(reserve{"r-1", 3});
  CHECK(story.counts() == counts{1, 3, 0});
  story.when(release{"r-1"}).when(reserve{"r-3", 2}).when(commit{"r-3"}).when(restock{"o-3", 2});
  CHECK(story.counts() == counts{1, 0, 0});
  CHECK_FALSE(story.now_held().low);
  story.when(adjust{0, "no change", "untracked"}).without_effect();
  story.when(adjust{0, "counted", "tracked"})
      .then({adjusted{0, "counted", start, "tracked"}, reorder_needed{"MUG-1", 1, start}});
  story.when(reserve{"r-2", 2}).rejected("out_of_stock");
}

TEST_CASE("inventory: a new product brings its stock, once") {
  stock_story story;
  story.when(initialise{"p-1", 100}).then({hundred});
  story.when(initialise{"p-1", 100}).without_effect();
  CHECK(story.counts() == counts{100, 0, 0});
}

TEST_CASE("inventory: a SKU that passes to another product begins with the units of that one") {
  stock_story story;
  const auto written_off = adjusted{-100, "left of a product that was removed", start};
  SUBCASE("after the first was removed") {
    story.given({hundred}).when(retire{"p-1"}).then({retired{"p-1", start}});
    story.when(reserve{"r-1", 1}).rejected("sku_retired");
    story.when(initialise{"p-2", 50}).then({written_off, initialised{"MUG-1", "p-2", 50, start}});
  }
  SUBCASE("before it is heard that the first was removed") {
    const successor next{"p-2", 50};
    story.given({hundred}).when(initialise{"p-2", 50}).then({succeeding{next, start}});
    story.when(initialise{"p-2", 50}).without_effect();
    story.when(initialise{"p-3", 5}).rejected("sku_taken");
    story.when(retire{"p-3"}).without_effect();
    story.when(retire{"p-1"}).then({retired{"p-1", start}, written_off, initialised{"MUG-1", "p-2", 50, start}});
  }
  CHECK(story.counts() == counts{50, 0, 0});
  CHECK(story.now_held().product_id == "p-2");
  story.when(reserve{"r-1", 1}).then({reserved{"r-1", 1, five_minutes_on}});
}

TEST_CASE("inventory: who waits for a SKU and is removed gets it no more") {
  stock_story story;
  story.given({hundred, succeeding{{"p-2", 50}, start}}).when(retire{"p-2"}).then({retired{"p-2", start}});
  CHECK(story.now_held().product_id == "p-1");
  story.when(retire{"p-1"}).then({retired{"p-1", start}});
}

TEST_CASE("inventory: units that are held for buyers of the former product are theirs, or nobody's") {
  stock_story story;
  story.given({hundred, reserved{"r-1", 10, five_minutes_on}, reserved{"r-2", 20, five_minutes_on},
               reserved{"r-3", 30, five_minutes_on}, retired{"p-1", start}});
  story.when(initialise{"p-2", 50});
  story.then({adjusted{-40, "left of a product that was removed", start}, initialised{"MUG-1", "p-2", 50, start}});
  story.at(start + 1s).when(reserve{"r-4", 1}).then({reserved{"r-4", 1, five_minutes_on + 1s}});
  story.when(release{"r-1"}).then({released{"r-1", 10, start + 1s, true}});
  story.when(inventory::commit{"r-2"}).then({committed{"r-2", 20, start + 1s}});
  CHECK(story.counts() == counts{49, 31, 20});
  story.at(five_minutes_on + 1s).when(expire{});
  story.then({reservation_expired{"r-3", 30, five_minutes_on + 1s, true},
              reservation_expired{"r-4", 1, five_minutes_on + 1s}});
  CHECK(story.counts() == counts{50, 0, 20});
}

TEST_CASE("inventory: how long goods are held, and when to reorder, is configured") {
  stock_story story;
  story.facts().put(std::string(runtime::settings_name), std::string(rules_row),
                    encode(shop_rules{.reservation_minutes = 20, .reorder_point = 50}));
  story.given({hundred}).when(reserve{"r-1", 50});
  story.then({reserved{"r-1", 50, start + 20min}, reorder_needed{"MUG-1", 50, start, 50}});
  CHECK(story.now_held().low);
  story.when(receive{1, {}});
  CHECK_FALSE(story.now_held().low);
}

TEST_CASE("inventory: nothing can be done with a SKU that no product has brought") {
  stock_story story;
  story.when(receive{5, {}}).rejected("sku_unknown", error_kind::not_found);
  story.when(adjust{5, "found"}).rejected("sku_unknown", error_kind::not_found);
  story.by("staff").when(reserve{"r-1", 1}).rejected("sku_unknown", error_kind::not_found);
  CHECK(story.passes());
  // A saga knows that there is a product: its stock is on the way here.
  story.by("").when(reserve{"r-1", 1}).rejected("sku_unknown", error_kind::unavailable);
  story.when(inventory::commit{"r-1"}).rejected("sku_unknown", error_kind::not_found);
  story.when(restock{"o-1", 1}).rejected("sku_unknown", error_kind::not_found);
  story.when(release{"r-1"}).without_effect();
}

TEST_CASE("inventory: deliveries and corrections change what is available") {
  stock_story story;
  story.given({hundred}).when(receive{50, "note 7"}).then({received{50, "note 7", start}});
  story.when(adjust{-20, "broken"}).then({adjusted{-20, "broken", start}});
  story.when(adjust{0, "counted"}).without_effect();
  CHECK(story.counts() == counts{130, 0, 0});
  story.when(adjust{-131, "stolen"}).rejected("stock_below_zero");
}

TEST_CASE("inventory: reserved units are neither available nor lost to a correction") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 60}).then({reserved{"r-1", 60, five_minutes_on}});
  CHECK(story.counts() == counts{40, 60, 0});
  story.when(adjust{-41, "stolen"}).rejected("stock_below_zero");
}

TEST_CASE("inventory: first come, first served, and never more than there is") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 60});
  story.when(reserve{"r-2", 41}).rejected("out_of_stock");
  story.when(reserve{"r-3", 40}).then({reserved{"r-3", 40, five_minutes_on}, reorder_needed{"MUG-1", 0, start}});
  story.when(reserve{"r-4", 1}).rejected("out_of_stock");
}

TEST_CASE("inventory: the same reservation again is accepted without effect") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 2});
  story.when(reserve{"r-1", 2}).without_effect();
  story.when(reserve{"r-1", 3}).rejected("reservation_conflict");
  CHECK(story.counts() == counts{98, 2, 0});
}

TEST_CASE("inventory: a release frees the units; releasing what is not open changes nothing") {
  stock_story story;
  story.given({hundred}).when(release{"r-1"}).without_effect();
  story.when(reserve{"r-1", 2});
  story.when(release{"r-1"}).then({released{"r-1", 2, start}});
  story.when(release{"r-1"}).without_effect();
  CHECK(story.counts() == counts{100, 0, 0});
}

TEST_CASE("inventory: committed units are sold") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 2});
  story.when(inventory::commit{"r-1"}).then({committed{"r-1", 2, start}});
  CHECK(story.counts() == counts{98, 0, 2});
  CHECK(story.wakes_at() == timestamp{});
}

TEST_CASE("inventory: only who has made a reservation frees it, its checkout, or an operator") {
  stock_story story;
  story.given({hundred}).by("ann").when(reserve{"r-1", 2}).then({reserved{"r-1", 2, five_minutes_on, "ann"}});
  story.by("eve").when(inventory::release{"r-1"}).rejected("forbidden", error_kind::forbidden);
  story.when(reserve{"r-1", 2}).rejected("reservation_conflict");
  SUBCASE("she") { story.by("ann").when(inventory::release{"r-1"}).then({released{"r-1", 2, start}}); }
  SUBCASE("an operator") {
    story.by("boss").as_operator().when(inventory::release{"r-1"}).then({released{"r-1", 2, start}});
  }
  SUBCASE("a saga") { story.by("").when(inventory::release{"r-1"}).then({released{"r-1", 2, start}}); }
  SUBCASE("and a checkout's is nobody else's") {
    story.by("")
        .when(reserve{"order-1", 1})
        .by("ann")
        .when(inventory::release{"order-1"})
        .rejected("forbidden", error_kind::forbidden);
  }
}

TEST_CASE("inventory: nobody gets in the way of a checkout by taking its order's id") {
  stock_story story;
  story.given({initialised{"MUG-1", "p-1", 3, start}}).by("eve").when(reserve{"order-1", 2});
  story.by("").when(reserve{"order-1", 3});
  story.then({released{"order-1", 2, start}, reserved{"order-1", 3, five_minutes_on}});
  CHECK(story.counts() == counts{0, 3, 0});
  story.when(reserve{"order-1", 3}).without_effect();
  story.by("eve").when(inventory::release{"order-1"}).rejected("forbidden", error_kind::forbidden);
}

TEST_CASE("inventory: a reservation frees itself after five minutes") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 2});
  story.at(start + 1min).when(reserve{"r-2", 3});
  CHECK(story.wakes_at() == five_minutes_on);
  story.at(five_minutes_on - 1ns).when(expire{}).without_effect();
  story.when_woken().then({reservation_expired{"r-1", 2, five_minutes_on}});
  CHECK(story.counts() == counts{97, 3, 0});
  CHECK(story.wakes_at() == start + 6min);
}

TEST_CASE("inventory: an expired reservation can't be sold, even before the timer came") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 2});
  story.at(five_minutes_on).when(inventory::commit{"r-1"}).rejected("reservation_expired");
  story.when_woken().then({reservation_expired{"r-1", 2, five_minutes_on}});
  story.when(inventory::commit{"r-1"}).rejected("reservation_expired");
  story.when(inventory::commit{"never"}).rejected("reservation_expired");
}

TEST_CASE("inventory: a hold never expires, and is written off if its product is replaced") {
  stock_story story;
  story.given({initialised{"MUG-1", "p-1", 50, start}});
  story.when(inventory::hold{"h-1", 2}).then({reserved{"h-1", 2, timestamp{}}});
  story.when(inventory::hold{"h-1", 2}).without_effect();
  story.when(inventory::hold{"h-2", 3}).then({reserved{"h-2", 3, timestamp{}}});
  CHECK(story.wakes_at() == timestamp{});
  const auto later = start + std::chrono::days{400};
  story.at(later).when(inventory::commit{"h-1"}).then({committed{"h-1", 2, later}});
  story.when(retire{"p-1"}).then({retired{"p-1", later}});
  story.when(initialise{"p-2", 20});
  story.when(release{"h-2"}).then({released{"h-2", 3, later, true}});
}

TEST_CASE("inventory: a clock that steps back does not mix up the order of expiry") {
  stock_story story;
  story.given({hundred}).when(reserve{"r-1", 1});
  story.at(start - 1h).when(reserve{"r-2", 1}).then({reserved{"r-2", 1, five_minutes_on}});
}

TEST_CASE("inventory: one firing of the timer frees a bounded number, and the timer fires again") {
  stock_story story;
  story.given({initialised{"MUG-1", "p-1", 2'000, start}});
  for (std::size_t i = 0; i < expiries_per_wake_up_max + 1; ++i) story.when(reserve{"r-" + std::to_string(i), 1});
  story.when_woken();
  CHECK(story.now_held().reservations.size() == 1);
  CHECK(story.wakes_at() == five_minutes_on);
  story.when_woken();
  CHECK(story.counts() == counts{2'000, 0, 0});
}

TEST_CASE("inventory: returned units come back to the shelf, no more than were sold") {
  stock_story story;
  story.given({hundred, reserved{"r-1", 2, five_minutes_on}, committed{"r-1", 2, start}});
  story.when(restock{"order-1", 3}).rejected("more_than_sold");
  story.when(restock{"order-1", 2}).then({restocked{"order-1", 2, start}});
  CHECK(story.counts() == counts{100, 0, 0});
}

TEST_CASE("inventory: who ordered the former product does not get the present one") {
  stock_story story;
  story.given({hundred, retired{"p-1", start}}).at(start + 1h).when(initialise{"p-2", 50});
  story.when(reserve{"order-1", 1, start}).rejected("sku_retired");
  story.when(reserve{"order-2", 1, start + 1h});
  CHECK(story.counts() == counts{49, 1, 0});
}

TEST_CASE("inventory: what comes back of a former product is not sold as the present one") {
  stock_story story;
  story.given({hundred, reserved{"r-1", 4, five_minutes_on}, committed{"r-1", 4, start}, retired{"p-1", start}});
  story.at(start + 1h).when(initialise{"p-2", 50});
  story.when(restock{"order-1", 3, start}).then({restocked{"order-1", 3, start + 1h, true}});
  CHECK(story.counts() == counts{50, 0, 1});
  story.when(reserve{"r-2", 2});
  story.when(inventory::commit{"r-2"});
  story.when(restock{"order-2", 2, start + 1h}).then({restocked{"order-2", 2, start + 1h}});
  CHECK(story.counts() == counts{50, 0, 1});
}

TEST_CASE("inventory: somebody is told to reorder at ten units, once for each time it falls so far") {
  stock_story story;
  story.given({twelve}).when(reserve{"r-1", 1}).then({reserved{"r-1", 1, five_minutes_on}});
  story.when(reserve{"r-2", 1});
  story.then({reserved{"r-2", 1, five_minutes_on}, reorder_needed{"MUG-1", 10, start}});
  story.when(reserve{"r-3", 1}).then({reserved{"r-3", 1, five_minutes_on}});
  story.when(receive{5, {}});
  CHECK_FALSE(story.now_held().low);
  story.when(adjust{-4, "broken"});
  story.then({adjusted{-4, "broken", start}, reorder_needed{"MUG-1", 10, start}});
}

TEST_CASE("inventory: a product that begins with ten units or fewer is to be reordered at once") {
  stock_story story;
  story.when(initialise{"p-1", 10});
  story.then({initialised{"MUG-1", "p-1", 10, start}, reorder_needed{"MUG-1", 10, start}});
}

TEST_CASE("inventory: the stock of a SKU is bounded") {
  stock_story story;
  story.given({hundred, received{1'000'000'000 - 100, {}, start}});
  story.when(receive{1, {}}).rejected("stock_above_maximum");
  story.when(adjust{1, "found"}).rejected("stock_above_maximum");
}

TEST_CASE("inventory: a shelf's count sets the stock once, and never makes a sold unit available") {
  stock_story story;
  story.when(shelf_count{"a", 1, 50}).rejected("sku_unknown", error_kind::not_found);
  story.given({hundred}).when(shelf_count{"a", 1, 50}).then({adjusted{-50, "shelf sensor", start, {}, {{"a", 1, 50}}}});
  story.when(reserve{"o-1", 2}).when(commit{"o-1"}).when(shelf_count{"a", 2, 0}).when(shelf_count{"a", 3, 9});
  CHECK(story.counts() == counts{7, 0, 2});  // the crate was lifted and put back
  story.when(shelf_count{"a", 3, 9}).without_effect().when(shelf_count{"a", 2, 0}).without_effect();
  story.when(shelf_count{"a", 4, 0, true}).when(reserve{"o-2", 1}).when(commit{"o-2"}).when(shelf_count{"a", 5, 9});
  CHECK(story.counts() == counts{6, 0, 3});  // sold while the sensor was disabled
}

TEST_CASE("inventory: shipping ends a claim, whether the count shows the pick before, afterwards or never") {
  stock_story story;
  story.given({hundred}).when(shelf_count{"a", 1, 9}).when(hold{"o-1", 2});
  story.when(shelf_claim{"o-1", 0, 2}).rejected("reservation_conflict", error_kind::unavailable);
  story.when(commit{"o-1"}).when(shelf_count{"a", 2, 7});
  CHECK(story.counts() == counts{5, 0, 2});
  story.when(shelf_claim{"o-1", 1, 1}).when(shelf_claim{"o-1", 1, 1}).without_effect();
  CHECK(story.counts() == counts{6, 0, 2});
  story.when(shelf_claim{"o-1", 0, 2}).when(shelf_claim{"o-1", 1, 1}).without_effect();
  CHECK(story.counts() == counts{7, 0, 2});
  story.when(hold{"o-2", 3}).when(commit{"o-2"}).when(shelf_claim{"o-2", 0, 3});
  CHECK(story.counts() == counts{4, 0, 5});
  story.when(shelf_count{"a", 3, 4});
  CHECK(story.counts() == counts{4, 0, 5});
  story.when(hold{"o-3", 2}).when(commit{"o-3"}).when(shelf_count{"a", 4, 12});  // picked and refilled at once
  story.when(shelf_claim{"o-3", 0, 2}).when(shelf_count{"a", 5, 13});
  CHECK(story.counts() == counts{13, 0, 7});
}

TEST_CASE("inventory: a cancelled order frees only its own units, and only once they are on the shelf") {
  stock_story story;
  story.given({hundred}).when(shelf_count{"a", 1, 12}).when(hold{"a", 3}).when(commit{"a"});
  story.when(shelf_count{"a", 2, 9}).when(hold{"b", 2}).when(commit{"b"});
  story.when(restock{"a", 3}).when(shelf_claim{"a", 0, 0});
  CHECK(story.counts() == counts{7, 0, 2});
  story.when(shelf_count{"a", 3, 12});
  CHECK(story.counts() == counts{10, 0, 2});
  story.when(shelf_claim{"b", 0, 0}).when(restock{"b", 2});  // in the other order
  CHECK(story.counts() == counts{12, 0, 0});
}

TEST_CASE("inventory: a released reservation frees no more than the shelf holds") {
  stock_story story;
  story.given({hundred}).when(shelf_count{"a", 1, 26}).when(reserve{"r-1", 24}).when(shelf_count{"a", 2, 1});
  CHECK(story.counts() == counts{0, 24, 0});
  story.when(release{"r-1"});
  CHECK(story.counts() == counts{1, 0, 0});
  CHECK(story.now_held().low);
}

TEST_CASE("inventory: the shelves of a SKU add up, and removing the last one keeps the stock") {
  stock_story story;
  story.given({hundred}).when(shelf_count{"a", 9, 30}).when(shelf_count{"b", 2, 40});
  CHECK(story.counts() == counts{70, 0, 0});
  story.when(shelf_count{"a", 10, 0, true});
  CHECK(story.counts() == counts{40, 0, 0});
  story.when(shelf_count{"b", 3, 0, true});
  CHECK(story.counts() == counts{40, 0, 0});
  story.when(shelf_count{"b", 4, 0, true}).without_effect();
  story.when(adjust{0, "made to order", "untracked"});
  story.when(shelf_count{"a", 11, 5});
  CHECK(story.counts() == counts{40, 0, 0});
}

// With a scan or a copy in any command this takes hours instead of seconds.
TEST_CASE("inventory: a hot SKU with half a million open reservations stays quick") {
  constexpr int open = 500'000;
  const auto type = make_inventory();
  const auto held = type->create();
  const auto self = entity_key::trusted("default", "inventory", "MUG-1");
  const known_facts none;
  const auto send = [&](const command& asked, timestamp now) {
    return type->handle(*held, contract::encode(asked), {now, self, 1, "", "", 0, none}).has_value();
  };
  REQUIRE(send(initialise{"p-1", 1'000'000}, start));
  int accepted = 0;
  for (int i = 0; i < open; ++i) accepted += send(reserve{"r-" + std::to_string(i), 1}, start) ? 1 : 0;
  for (int i = 0; i < open; i += 100) {
    accepted += send(inventory::commit{"r-" + std::to_string(open - 1 - i)}, start) ? 1 : 0;
    accepted += send(release{"r-" + std::to_string(i)}, start) ? 1 : 0;
  }
  for (int i = 0; i < 100; ++i) accepted += send(expire{}, five_minutes_on) ? 1 : 0;
  CHECK(accepted == open + open / 50 + 100);
  state after;
  REQUIRE(contract::decode(type->encode(*held), after));
  CHECK(after.reserved == open - open / 50 - 100 * static_cast<int>(expiries_per_wake_up_max));
  CHECK(after.available + after.reserved + after.sold == 1'000'000);
}

}  // namespace bv::commerce::inventory
