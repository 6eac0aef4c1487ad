// covers: actors/shop/commerce/sim/facts_known.cpp
#include <doctest/doctest.h>

#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {
namespace {

namespace product = commerce::product;

/// Ada's cart is told, that long after a mug was put into the catalogue, that there is none.
history mug_unknown_after(duration later, const std::string& sku = "MUG", const std::string& code = "product_unknown") {
  history h;
  h.log<product::contract>("P1", {product::created{.id = "P1", .sku = "MUG"}});
  const auto asked_at = h.now() + later;
  auto& asked = h.ask("cart/ada", "addItem", "c1", asked_at, asked_at + 1ms);
  asked.body = cart::contract::encode(cart::command(cart::add_item{.sku = sku, .quantity = 1}));
  asked.outcome = operation::refused{{error_kind::not_found, code, "the catalogue has no product " + sku}};
  return h;
}

}  // namespace

TEST_CASE("facts known: a decision may not know what came after the question") {
  CHECK(mug_unknown_after(0ms).judge_by("facts_known").empty());
}

TEST_CASE("facts known: what was there before is known") {
  const auto found = mug_unknown_after(1ms).judge_by("facts_known");
  CHECK(says(found, "ada's addItem of MUG to cart/ada, sent at"));
  CHECK(says(found, "an unknown product, but the product has existed since"));
}

TEST_CASE("facts known: what one node has committed is known on every one, however late that one hears of it") {
  auto h = mug_unknown_after(5ms);
  auto& later = h.seen.records.emplace_back(h.seen.records.front());
  later.node = 2;
  later.committed_at = later.committed_at + 1s;
  h.seen.history.front().node = 2;
  CHECK(says(h.judge_by("facts_known"), "was rejected for an unknown product"));
}

TEST_CASE("facts known: what never was there, or is gone, is unknown, and other refusals are not looked at") {
  CHECK(mug_unknown_after(5s, "CUP").judge_by("facts_known").empty());
  CHECK(mug_unknown_after(5s, "MUG", "item_limit").judge_by("facts_known").empty());
  auto gone = mug_unknown_after(5s);
  gone.log<product::contract>("P1", {product::removed{.sku = "MUG"}});
  CHECK(gone.judge_by("facts_known").empty());
}

}  // namespace bv::sim::testing
