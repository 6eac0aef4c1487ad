// The whole shop on a node that is run by hand, and the words that its tests are told in.
#pragma once

#include <string>
#include <vector>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/desk.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/contracts/promotion.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::commerce::trade {

inline const address berlin{
    .name = "Ada <b>", .line1 = "Lindenallee 7", .city = "Berlin", .postal_code = "10115", .country = "de"};

inline common::money usd(std::int64_t minor) { return {minor, "USD"}; }

/// VAT is in the prices: 19 %, and 7 % on books. A parcel in the country is free from 100.00.
inline shop::terms german_terms() {
  return {.seller = {"Lindwurm", "Marktgasse 1\n04109 Leipzig", "DE", "DE999999999", "Europe/Berlin"},
          .tax_included = true,
          .tax_rates = {{.country = "DE", .name = "VAT", .percent = "19"},
                        {.country = "DE", .tax_class = "books", .name = "VAT", .percent = "7"},
                        {.country = "DE", .postal_prefix = "27498", .name = "VAT", .percent = "0"}},
          .shipping = {{"parcel",
                        "Parcel",
                        "",
                        {{.countries = {"DE"}, .goods_min_minor = 100'00, .price = usd(0)},
                         {.countries = {"DE", "CH"}, .price = usd(4'90)}}},
                       {"letter", "Letter", "", {{.countries = {"DE"}, .grams_max = 500, .price = usd(1'80)}}}},
          .return_days = 30};
}

/// MUG at 12.50 (400 g), BOOK at 10.70, and SHIRT-M and SHIRT-L at 29.90; twenty of each.
struct open_shop : test::hand_run_node {
  explicit open_shop(const shop::terms& terms = german_terms()) : hand_run_node({domain()}, {.approve_percent = 100}) {
    sell("MUG", 12'50, "Kitchen > Mugs", {.weight = product::weight{400}});
    sell("BOOK", 10'70, "Books", {.tax_class = "books"});
    sell("SHIRT-M", 29'90, "Clothes", {});
    sell("SHIRT-L", 29'90, "Clothes", {});
    tell<shop::contract>("main", terms);
  }

  void sell(const std::string& sku, std::int64_t minor, const std::string& category, const product::details& details) {
    tell<product::contract>(sku, product::create{.sku = sku,
                                                 .name = sku,
                                                 .category = category,
                                                 .price = usd(minor),
                                                 .initial_stock = 20,
                                                 .details = details});
  }
  void offer(const std::string& code, promotion::offer what) {
    what.name = code;
    tell<promotion::contract>(code, what);
  }
  void fill(const std::string& who, const std::vector<order::units>& items) {
    for (const auto& one : items) tell<cart::contract>(who, cart::add_item{one.sku, one.quantity});
  }

  /// The code with which it is refused; empty if it is not. A refusal that rests on a read model takes a moment.
  template <class Contract, class Command>
  std::string refusal(const std::string& id, Command command, const std::string& principal = "staff") {
    std::optional<std::string> code;
    node->entities().ask({.entity = entity_key::trusted("default", Contract::reflection().name(), id),
                          .command = Contract::encode(typename Contract::command_type(std::move(command))),
                          .from = {.principal = principal, .source = runtime::origin::node}},
                         [&](const result<runtime::receipt>& got) { code = got ? "" : got.error().code; });
    settle();
    REQUIRE(code.has_value());
    return *code;
  }
  /// Until sagas and read models have done what they can do at once.
  void settle() {
    for (int i = 0; i < 10; ++i) advance(std::chrono::milliseconds{10});
  }

  std::string check_out(const std::string& who, cart::checkout wish) {
    if (!wish.ship_to) wish.ship_to = berlin;
    return refusal<cart::contract>(who, std::move(wish), who);
  }
  order::state buy(const std::string& id, const std::vector<order::units>& items, cart::checkout wish = {}) {
    fill("ada", items);
    wish.order_id = id;
    REQUIRE(check_out("ada", std::move(wish)) == "");
    REQUIRE(order(id).status == order::status::paid);
    return order(id);
  }
  template <class Command>
  std::string on_order(const std::string& id, Command command, const std::string& principal = "staff") {
    return refusal<order::contract>(id, std::move(command), principal);
  }

  order::state order(const std::string& id) { return look<order::contract>(id); }
  std::int64_t available(const std::string& sku) { return look<inventory::contract>(sku).available; }
  std::int64_t refunded(const std::string& id) { return order(id).refunded.value_or(usd(0)).minor; }
};

inline cart::checkout with_coupons(std::vector<std::string> codes) {
  return {.shipping = "parcel", .coupons = std::move(codes)};
}

}  // namespace bv::commerce::trade
