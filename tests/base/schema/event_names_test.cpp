#include "base/schema/event_names.hpp"

#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

using namespace bv;

namespace {

/// The types that the texts mean, one after the other; or what is wrong.
std::string meant(const std::vector<std::string>& texts) {
  static const std::vector<const schema::aggregate_contract*> known{&commerce::cart::contract::reflection(),
                                                                    &commerce::order::contract::reflection()};
  const auto found = schema::find_events(known, texts);
  if (!found) return found.error().message;
  std::string all;
  for (const auto& one : *found)
    for (const auto* event : one.events) all += (all.empty() ? "" : " ") + event->type;
  return all;
}

}  // namespace

TEST_CASE("event names: a type, a name, an aggregate, each as people write it") {
  const std::string added = "ecommerce.cart.item_added.v1";
  for (const auto* text : {"ecommerce.cart.item_added.v1", "item_added", "itemAdded", "cart.item_added",
                           "cart.itemAdded", "*.item_added.*", "item_ad*", "*Added"})
    CHECK_MESSAGE(meant({text}) == added, text);
  const auto cart = meant({"cart"});
  CHECK(cart.starts_with("ecommerce.cart."));
  CHECK(cart.find("ecommerce.order.") == cart.npos);
  CHECK(meant({"ecommerce.cart.*"}) == cart);
  CHECK(meant({"cart", "item_added"}) == cart);
  CHECK(meant({"*"}) == meant({"cart", "order"}));
}

TEST_CASE("event names: one that means nothing is told, with the likely one") {
  CHECK(meant({"cart", "ordr"}) == "no event is called 'ordr'; did you mean 'order'?");
  CHECK(meant({"weather*"}) == "no event is called 'weather*'");
}

TEST_CASE("event names: their number and length are limited") {
  const std::string rejection = "a filter has at most 1024 event names of at most 256 bytes each";
  CHECK(meant(std::vector<std::string>(1024, "cart")) == meant({"cart"}));
  CHECK(meant(std::vector<std::string>(1025, "cart")) == rejection);
  CHECK(meant({std::string(256, '*')}) == meant({"*"}));
  CHECK(meant({std::string(257, '*')}) == rejection);
}
