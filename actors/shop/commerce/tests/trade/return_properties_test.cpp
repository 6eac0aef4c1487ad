// Nobody gains by giving part of an order back. The shop runs whole; the oracle prices the kept goods from the manual's
// rules, unit by unit in floating point, and shares no code with it.
#include <algorithm>
#include <array>
#include <cmath>

#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "runtime/random.hpp"

namespace bv::commerce::trade {
namespace {

struct oracle_product {
  const char *sku, *category;
  double price, tax_rate;
};
/// As in open_shop, and one that costs as much as the shirts in another category.
constexpr std::array<oracle_product, 5> oracle_products{{{"MUG", "Kitchen", 12'50, 0.19},
                                                         {"BOOK", "Books", 10'70, 0.07},
                                                         {"SHIRT-M", "Clothes", 29'90, 0.19},
                                                         {"SHIRT-L", "Clothes", 29'90, 0.19},
                                                         {"PAN", "Kitchen", 29'90, 0.19}}};
constexpr double oracle_free_shipping_from = 100'00, oracle_shipping = 4'90;
/// The shop rounds each discount and tax to whole cents.
constexpr double oracle_tolerance = 8;

using oracle_basket = std::map<std::string, std::uint32_t>;

/// `offers` are in the order in which they apply.
double price_by_oracle(const oracle_basket& basket, const std::vector<promotion::offer>& offers, bool included) {
  struct unit {
    const oracle_product* product;
    double cost;
  };
  std::vector<unit> all;
  double list_price = 0;
  for (const auto& product : oracle_products)
    for (auto count = basket.at(product.sku); count > 0; --count)
      all.push_back({&product, product.price}), list_price += product.price;
  std::ranges::stable_sort(all, {}, &unit::cost);
  auto shipping = list_price >= oracle_free_shipping_from ? 0 : oracle_shipping;
  for (const auto& offer : offers) {
    std::vector<unit*> eligible;
    double value = 0, cost = 0;
    for (auto& item : all)
      if (offer.categories.empty() || offer.categories.front() == item.product->category)
        eligible.push_back(&item), value += item.product->price, cost += item.cost;
    if (eligible.empty() || (offer.minimum && value < static_cast<double>(offer.minimum->minor))) continue;
    if (offer.kind == promotion::kind::free_shipping) shipping = 0;
    for (std::size_t at = 0; at < eligible.size(); ++at) {
      auto& each = eligible[at]->cost;
      if (offer.kind == promotion::kind::take_and_pay && at < eligible.size() / offer.take * (offer.take - offer.pay))
        each = 0;
      if (offer.kind == promotion::kind::percent) each *= 1 - offer.percent / 100.0;
      if (offer.kind == promotion::kind::amount)
        each *= std::max(0.0, 1 - static_cast<double>(offer.amount->minor) / cost);
    }
  }
  auto total = shipping * (included ? 1 : 1.19);
  for (const auto& item : all) total += item.cost * (included ? 1 : 1 + item.product->tax_rate);
  return total;
}

class return_walk {
 public:
  return_walk(open_shop& shop, std::uint64_t seed, bool tax_included)
      : shop_(shop), dice_(seed), id_(std::to_string(seed)), tax_included_(tax_included) {}

  void place() {
    std::vector<order::units> items;
    for (const auto& product : oracle_products) {
      const auto count = below(3) + (items.empty() ? 1 : 0);
      kept_[product.sku] = count;
      if (count > 0) items.push_back({product.sku, count});
    }
    using enum promotion::kind;
    for (const auto kind : {take_and_pay, percent, amount, free_shipping}) {
      promotion::offer offer{.kind = kind, .percent = 1 + below(60), .take = 2 + below(2), .pay = 1};
      offer.amount = usd(1 + below(4'00));
      offer.automatic = offer.combines = true;
      if (below(2) == 0) offer.minimum = usd(1 + below(120'00));
      if (below(2) == 0) offer.categories = {below(2) == 0 ? "Clothes" : "Kitchen"};
      const std::string code(to_string(kind));
      if (below(2) == 0)
        shop_.offer(code, offers_.emplace_back(offer));
      else
        shop_.tell<promotion::contract>(code, promotion::withdraw{});
    }
    paid_ = static_cast<double>(shop_.buy(id_, items).total.minor);
    REQUIRE(std::abs(paid_ - price_by_oracle(kept_, offers_, tax_included_)) <= oracle_tolerance);
    original_ = kept_;
  }

  /// Gives one unit back in some way, and checks what the shop has kept.
  void step(int number) {
    const std::string sku = oracle_products.at(below(oracle_products.size())).sku;
    if (original_[sku] == 0) return;
    const order::unit_list unit{{sku, 1}};
    const auto return_id = std::to_string(number);
    const auto way = shipped_ ? 1 + below(3) : 0;
    const auto retained_before = retained();
    if (way == 0 && !cancel(sku)) return;
    if (way == 1) REQUIRE(shop_.on_order(id_, order::accept_refund{.lines = unit}) == "");
    if (way == 2) REQUIRE(shop_.on_order(id_, order::ask_return{return_id, unit}, "ada") == "");
    if (way == 3) {
      const std::string other = oracle_products.at(2 + below(3)).sku;
      const auto code = shop_.on_order(id_, order::ask_return{return_id, unit, order::unit_list{{other, 1}}}, "ada");
      if (code == "exchange_unequal") return;
      REQUIRE(code == "");
      ++kept_[other];
      exchanged_ = true;
    }
    if (way >= 2) REQUIRE(shop_.on_order(id_, order::receive_return{return_id}) == "");
    --kept_[sku], --original_[sku];
    if (is_over()) return;
    const auto alone = price_by_oracle(kept_, offers_, tax_included_);
    // Either the kept goods are paid for, or staff agreed, nothing was refunded and the order shows the shortfall.
    REQUIRE(retained() >= std::min(alone, retained_before) - oracle_tolerance);
    if (way != 3 && !exchanged_) {
      const auto shortfall = static_cast<double>(shop_.order(id_).shortfall_minor);
      REQUIRE(std::abs(shortfall - std::max(alone - retained(), 0.0)) <= oracle_tolerance);
    }
    withholding_steps += shop_.order(id_).withheld_minor > 0 ? 1 : 0;
    if (shipped_ || below(3) != 0) return;
    REQUIRE(shop_.on_order(id_, order::ship{}) == "");
    shipped_ = true;
  }

  /// Nobody loses either: the rest brings back all the money and all the tax.
  void return_the_rest() {
    if (exchanged_) return;
    order::unit_list rest;
    for (const auto& [sku, count] : original_)
      if (count > 0) rest.insert({sku, count});
    if (retained() > 0) REQUIRE(shop_.on_order(id_, order::accept_refund{.lines = rest, .shipping = true}) == "");
    REQUIRE(retained() == 0);
    const auto sold = shop_.order(id_);
    std::map<std::string, std::int64_t> tax_left;
    for (const auto& sum : sold.particulars->bill.taxes) tax_left[sum.percent] = sum.tax_minor;
    for (const auto& refund : sold.refunds) {
      auto unexplained = refund.amount.minor;
      for (const auto& part : refund.parts)
        unexplained -= part.minor, tax_left[part.sku == "BOOK" ? "7" : "19"] -= part.tax_minor;
      REQUIRE(unexplained == 0);
    }
    for (const auto& [percent, minor] : tax_left) REQUIRE(minor == 0);
  }

  [[nodiscard]] bool is_over() const {
    return std::ranges::all_of(kept_, [](const auto& entry) { return entry.second == 0; });
  }

  int withholding_steps = 0, rejected_cancellations = 0;

 private:
  /// The customer cancels a unit. If that is rejected, staff sometimes do it. Returns whether the unit is cancelled.
  bool cancel(const std::string& sku) {
    const order::cancel_lines request{{{sku, 1}}};
    auto rest = kept_;
    --rest[sku];
    const bool keeps_nothing = std::ranges::all_of(rest, [](const auto& entry) { return entry.second == 0; });
    const auto alone = keeps_nothing ? 0 : price_by_oracle(rest, offers_, tax_included_);
    const auto code = shop_.on_order(id_, request, "ada");
    if (code.empty()) {
      REQUIRE(retained() >= alone - oracle_tolerance);
      return true;
    }
    REQUIRE(code == "discount_lost");
    REQUIRE(retained() <= alone + oracle_tolerance);
    ++rejected_cancellations;
    if (below(2) == 0) return false;
    REQUIRE(shop_.on_order(id_, request) == "");
    return true;
  }

  std::uint32_t below(std::size_t bound) { return static_cast<std::uint32_t>(dice_.next() % bound); }
  double retained() { return paid_ - static_cast<double>(shop_.refunded(id_)); }

  open_shop& shop_;
  runtime::random_source dice_;
  const std::string id_;
  const bool tax_included_;
  std::vector<promotion::offer> offers_;
  oracle_basket kept_, original_;  ///< with and without the replacements of exchanges
  double paid_ = 0;
  bool shipped_ = false, exchanged_ = false;
};

TEST_CASE("return properties: the shop keeps what the kept goods cost alone, whatever is given back and however") {
  constexpr std::uint64_t seeds_per_shop = 60;
  int withholding_steps = 0, rejected_cancellations = 0;
  for (const bool tax_included : {true, false}) {
    auto terms = german_terms();
    terms.tax_included = tax_included;
    terms.shipping.erase("letter");
    open_shop here(terms);
    here.sell("PAN", 29'90, "Kitchen", {});
    for (const auto& product : oracle_products) here.tell<inventory::contract>(product.sku, inventory::receive{1000});
    const std::uint64_t first = tax_included ? 1 : 1 + seeds_per_shop;
    for (auto seed = first; seed < first + seeds_per_shop; ++seed) {
      CAPTURE(seed);
      return_walk walk(here, seed, tax_included);
      walk.place();
      for (int step = 0; step < 8 && !walk.is_over(); ++step) walk.step(step);
      walk.return_the_rest();
      withholding_steps += walk.withholding_steps;
      rejected_cancellations += walk.rejected_cancellations;
    }
    CHECK(here.notes.empty());
  }
  CHECK(withholding_steps > 50);
  CHECK(rejected_cancellations > 0);
}

}  // namespace
}  // namespace bv::commerce::trade
