#include "protocols/edge/live/pending_signal.hpp"

#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "base/schema/cluster/outbox.hpp"

namespace bv::edge::test {

TEST_CASE("pending signal: it shows the opened event, unless its type can withhold events") {
  using carts = commerce::cart::contract;
  using products = commerce::product::contract;
  const contract_book contracts({&carts::reflection(), &products::reflection()});
  const commerce::cart::event cleared = commerce::cart::cleared{timestamp{}};
  const auto ordinal = static_cast<std::uint16_t>(cleared.index());
  const auto signal_of = [&](const std::string& entity, std::uint16_t member, const result<bytes>& plain) {
    const runtime::outbox::import_record record{.entity = entity, .events = {{member, "sealed"}}, .principal = "ann"};
    return pending_signal(contracts, encode(record), [&](const auto&, bytes_view) { return plain; });
  };

  const auto signal = signal_of("default/cart/ann", ordinal, carts::encode(cleared)).value_or(ephemeral_message{});
  CHECK(signal.is_signal);
  CHECK(signal.text.starts_with(R"({"entity":"cart/ann","from":"ann","name":"bv_pending","data":{"type":")" +
                                carts::reflection().events()[ordinal].type + R"(","data":{)"));
  CHECK_FALSE(signal_of("default/cart/ann", ordinal, failure(error_kind::internal, "key_unknown", "no key")));
  CHECK_FALSE(signal_of("default/other/ann", ordinal, carts::encode(cleared)));
  REQUIRE_FALSE(products::reflection().withheld_scopes().empty());
  CHECK_FALSE(signal_of("default/product/mug", 0, products::encode(commerce::product::event{})));
  CHECK_FALSE(pending_signal(contracts, "not a message", {}));
}

}  // namespace bv::edge::test
