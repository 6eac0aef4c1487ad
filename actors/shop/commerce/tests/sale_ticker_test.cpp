#include "actors/shop/commerce/contracts/sale_ticker.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::sale_ticker {
namespace {

standing told(phase at, std::uint64_t number) { return {.price = {1, "USD"}, .phase = at, .number = number}; }

TEST_CASE("ticker: it starts once, and what is older than its last word is dropped") {
  test::scenario<contract> story(make_sale_ticker(), "s");
  story.when(told(phase::running, 3)).then({started{told(phase::running, 3)}});
  story.when(told(phase::planned, 1)).without_effect();
  story.when(told(phase::running, 4)).then({counted{told(phase::running, 4)}});
  story.when(close{told(phase::over, 6)}).then({ended{told(phase::over, 6)}});
  story.when(told(phase::running, 5)).without_effect();
}

}  // namespace
}  // namespace bv::commerce::sale_ticker
