#include "actors/shop/recommendations/views/basket_index.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <set>

#include "base/text/split.hpp"

namespace bv::recommendations {
namespace {

struct paid_orders {
  paid_orders() = default;
  /// Each text is a customer and SKUs.
  paid_orders(std::initializer_list<std::string_view> baskets) {
    for (const auto text : baskets) add(text);
  }
  void add(std::string_view text) {
    const auto fields = split(text, ' ');
    const auto order = std::to_string(count++);
    index.add(0, order, fields.at(0), std::span(fields).subspan(1));
    index.set_paid(order, true);
  }
  /// Each SKU with the initial of its reason.
  [[nodiscard]] std::string list(const interests& visitor) const {
    std::vector<std::string> entries;
    for (const auto& [sku, why] : index.recommend(visitor)) entries.push_back(sku + ":" + to_string(why).front());
    return join(entries, " ");
  }

  basket_index index;
  int count = 0;
};

TEST_CASE("recommendations: products bought together precede bestsellers, if two customers bought them") {
  paid_orders shop{"a PEN INK", "a PEN INK", "b MUG", "c MUG", "d MUG"};
  CHECK(shop.list({}) == "MUG:p INK:p PEN:p");
  CHECK(shop.list({.skus = {"PEN"}}) == "MUG:p INK:p");
  shop.add("b PEN INK");
  shop.add("e MUG");
  CHECK(shop.list({.skus = {"PEN", "UNKNOWN"}}) == "INK:t MUG:p");
  CHECK(shop.list({.skus = {"PEN"}, .popular_only = true}) == "MUG:p INK:p");
  shop.index.set_paid("5", false);
  CHECK(shop.list({.skus = {"PEN"}}) == "MUG:p INK:p");
}

TEST_CASE("recommendations: a small basket weighs more than a large one, and a bestseller less than a rare product") {
  CHECK(paid_orders{"a PEN Z", "b PEN Z", "c PEN A B", "d PEN A B"}.list({.skus = {"PEN"}}) == "Z:t A:t B:t");
  CHECK(paid_orders{"a PEN A Z", "b PEN A Z", "c A"}.list({.skus = {"PEN"}}) == "Z:t A:t");
}

TEST_CASE("recommendations: a customer gets repeated purchases and new products, but nothing that they bought once") {
  const paid_orders shop{"me POT T1 T2 T3", "guest T1 T2 T3", "me T3", "a POT CUP", "b POT CUP", "c LAMP"};
  CHECK(shop.list({.customers = {"guest", "me"}}) == "T3:a T1:a CUP:t T2:a LAMP:p");
  CHECK(shop.list({.customers = {"me"}}) == "T3:a CUP:t LAMP:p");
  CHECK(shop.list({.customers = {"stranger"}}) == shop.list({}));
  CHECK(shop.list({.customers = {"me"}, .popular_only = true}) == shop.list({}));
}

TEST_CASE("recommendations: what is bought together does not depend on the order of the baskets") {
  CHECK(rc::check([](const std::vector<std::pair<std::uint8_t, std::uint8_t>>& baskets) {
    const auto text_of = [](std::pair<std::uint8_t, std::uint8_t> basket) {
      auto text = std::to_string(basket.first % 4);
      for (unsigned bit = 0; bit < 8; ++bit)
        if ((basket.second >> bit & 1) != 0) text += " S" + std::to_string(bit);
      return text;
    };
    paid_orders forwards, backwards;
    for (std::size_t i = 0; i < baskets.size(); ++i) {
      forwards.add(text_of(baskets[i]));
      backwards.add(text_of(baskets[baskets.size() - 1 - i]));
    }
    const interests cart{.skus = {"S0", "S1"}};
    RC_ASSERT(forwards.list(cart) == backwards.list(cart));
    std::set<std::string> seen{"S0", "S1"};
    for (const auto& entry : forwards.index.recommend(cart)) RC_ASSERT(seen.insert(entry.sku).second);
  }));
}

}  // namespace
}  // namespace bv::recommendations
