// A customer pays exactly for what they keep, at its tax rate. The shop runs whole. The model gives each unit a price in
// floating point, follows the manual, and shares no code with the shop.
#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "runtime/random.hpp"

namespace bv::commerce::trade {
namespace {

struct model_product {
  const char *sku, *percent;
  double price, rate;
};
/// The last three cost the same, and one of them has another tax rate.
constexpr std::array<model_product, 5> model_products{{{"MUG", "19", 12'50, 0.19},
                                                       {"BOOK", "7", 10'70, 0.07},
                                                       {"SHIRT-M", "19", 29'90, 0.19},
                                                       {"SHIRT-L", "19", 29'90, 0.19},
                                                       {"ATLAS", "7", 29'90, 0.07}}};

struct model_unit {
  const model_product *ordered, *held;
  double cost;
  bool shipped = false;
};

struct walk_counts {
  int reductions = 0, early_reductions = 0, cancellations = 0, returns = 0, exchanges = 0, returned_replacements = 0;
};

class kept_goods_walk {
 public:
  kept_goods_walk(open_shop& shop, std::uint64_t seed, bool tax_included, walk_counts& counts)
      : shop_(shop), dice_(seed), id_(std::to_string(seed)), counts_(counts) {
    std::vector<order::units> items;
    for (const auto& product : model_products) {
      const auto count = below(3) + (items.empty() ? 1 : 0);
      if (count > 0) items.push_back({product.sku, count});
      units_.insert(units_.end(), count, {&product, &product, product.price * (tax_included ? 1 : 1 + product.rate)});
    }
    const auto bought = shop_.buy(id_, items);
    if (below(2) == 0) pay_with_early_refund(bought);
  }

  void step() {
    if (units_.empty()) return;
    const auto& unit = choose_unit();
    switch (below(6)) {
      case 0: return reduce_all();
      case 1: return reduce_line(unit);
      case 2: return ship();
      case 3: return unit.shipped ? exchange(unit) : ship();
      default: return give_up(unit);
    }
  }

  /// What the documents leave at each rate is the price of the kept units, with the tax that it contains.
  void check() {
    const auto sold = shop_.order(id_);
    const auto& bill = sold.particulars->bill;
    const auto tolerance = 2.0 + static_cast<double>(sold.refunds.size());
    std::map<std::string, double> gross, tax;
    for (const auto& line : bill.lines) {
      gross[line.tax_percent] += static_cast<double>(line.total_minor);
      tax[line.tax_percent] += static_cast<double>(line.tax_minor);
    }
    for (const auto& refund : sold.refunds)
      for (const auto& part : refund.parts) {
        gross[bill.lines.find(part.sku)->tax_percent] -= static_cast<double>(part.minor);
        tax[bill.lines.find(part.sku)->tax_percent] -= static_cast<double>(part.tax_minor);
      }
    REQUIRE(gross["19"] + gross["7"] == static_cast<double>(sold.total.minor - shop_.refunded(id_)));
    for (const auto& unit : units_) {
      gross[unit.held->percent] -= unit.cost;
      tax[unit.held->percent] -= unit.cost * unit.held->rate / (1 + unit.held->rate);
    }
    for (const auto* percent : {"19", "7"}) {
      REQUIRE(std::abs(gross[percent]) <= (units_.empty() ? 0 : tolerance));
      REQUIRE(std::abs(tax[percent]) <= (units_.empty() ? 0 : tolerance));
    }
  }

 private:
  /// Repeats the order's checkout by hand, with a refund after the capture and before `paid`.
  void pay_with_early_refund(order::state like) {
    id_ += "-early";
    like.particulars->means = means{provider::bank_transfer};
    const auto as_saga = [&]<class Contract>(auto command) {
      REQUIRE(shop_.refusal<Contract>(id_, command, "") == "");
    };
    as_saga.operator()<order::contract>(order::place{"ada", like.lines, like.total, id_, "1", like.particulars});
    as_saga.operator()<payment::contract>(
        payment::request_and_authorize{{id_, "ada", like.total, like.particulars->means}, {"code"}});
    as_saga.operator()<order::contract>(order::confirm{});
    as_saga.operator()<payment::contract>(payment::capture{});
    const auto minor = spread_over_all();
    REQUIRE(shop_.refusal<payment::contract>(id_, payment::make_refund{"early", usd(minor)}) == "");
    REQUIRE(shop_.order(id_).status == order::status::confirmed);
    REQUIRE(shop_.refunded(id_) == minor);
    as_saga.operator()<order::contract>(order::mark_paid{});
    ++counts_.early_reductions;
  }

  /// Of equal units, the shop takes an ordered one before a replacement, and replacements in the order of exchange.
  const model_unit& choose_unit() {
    const auto chosen = units_[below(units_.size())];
    return *std::ranges::find(units_, chosen.held, &model_unit::held);
  }

  [[nodiscard]] double cost_of(const model_product* ordered) const {
    double sum = 0;
    for (const auto& unit : units_) sum += !ordered || unit.ordered == ordered ? unit.cost : 0;
    return sum;
  }

  void lower_prices(const model_product* ordered, std::int64_t minor) {
    const auto factor = 1 - static_cast<double>(minor) / cost_of(ordered);
    for (auto& unit : units_) unit.cost *= !ordered || unit.ordered == ordered ? factor : 1;
  }

  std::int64_t spread_over_all() {
    const std::int64_t minor = 1 + below(static_cast<std::size_t>(cost_of(nullptr) / 4) + 1);
    lower_prices(nullptr, minor);
    return minor;
  }

  void reduce_all() {
    REQUIRE(shop_.on_order(id_, order::accept_refund{.amount = usd(spread_over_all())}) == "");
    ++counts_.reductions;
  }

  void reduce_line(const model_unit& unit) {
    const std::int64_t minor = 1 + below(static_cast<std::size_t>(unit.cost / 4) + 1);
    REQUIRE(shop_.on_order(id_, order::accept_refund{.lines = {{{unit.held->sku, 1}}}, .amount = usd(minor)}) == "");
    lower_prices(unit.ordered, minor);
    ++counts_.reductions;
  }

  void ship() {
    if (units_.front().shipped) return;
    REQUIRE(shop_.on_order(id_, order::send_parcel{}) == "");
    order::unit_list expected;
    for (auto& unit : units_) {
      unit.shipped = true;
      const auto* const before = expected.find(unit.held->sku);
      expected.put({unit.held->sku, (before ? before->quantity : 0) + 1});
    }
    REQUIRE(shop_.order(id_).parcels.back().lines == expected);
  }

  void give_up(const model_unit& unit) {
    const order::unit_list lines{{unit.held->sku, 1}};
    const auto id = std::to_string(++returns_);
    if (!unit.shipped) {
      REQUIRE(shop_.on_order(id_, order::cancel_lines{lines}, "ada") == "");
    } else if (below(2) == 0) {
      REQUIRE(shop_.on_order(id_, order::accept_refund{.lines = lines}) == "");
    } else {
      REQUIRE(shop_.on_order(id_, order::ask_return{id, lines}, "ada") == "");
      REQUIRE(shop_.on_order(id_, order::receive_return{id}) == "");
    }
    ++(!unit.shipped               ? counts_.cancellations
       : unit.held == unit.ordered ? counts_.returns
                                   : counts_.returned_replacements);
    units_.erase(units_.begin() + (&unit - units_.data()));
  }

  void exchange(const model_unit& unit) {
    const auto& wanted = model_products.at(2 + below(3));
    const auto id = std::to_string(++returns_);
    const bool is_equal = wanted.price == unit.held->price && wanted.rate == unit.held->rate;
    const order::ask_return request{id, {{unit.held->sku, 1}}, order::unit_list{{wanted.sku, 1}}};
    REQUIRE(shop_.on_order(id_, request, "ada") == (is_equal ? "" : "exchange_unequal"));
    if (!is_equal) return;
    REQUIRE(shop_.on_order(id_, order::receive_return{id}) == "");
    REQUIRE(shop_.on_order(id_, order::send_parcel{.return_id = id}) == "");
    const model_unit replacement{unit.ordered, &wanted, unit.cost, true};
    units_.erase(units_.begin() + (&unit - units_.data()));
    units_.push_back(replacement);
    ++counts_.exchanges;
  }

  std::uint32_t below(std::size_t bound) { return static_cast<std::uint32_t>(dice_.next() % bound); }

  open_shop& shop_;
  runtime::random_source dice_;
  std::string id_;
  walk_counts& counts_;
  std::vector<model_unit> units_;
  int returns_ = 0;
};

TEST_CASE(
    "kept goods properties: after any reductions, cancellations, returns and exchanges, only kept units are paid") {
  constexpr std::uint64_t seeds_per_shop = 50;
  walk_counts counts;
  for (const bool tax_included : {true, false}) {
    auto terms = german_terms();
    terms.tax_included = tax_included;
    terms.shipping.clear();
    open_shop here(terms);
    here.sell("ATLAS", 29'90, "Books", {.tax_class = "books"});
    for (const auto& product : model_products) here.tell<inventory::contract>(product.sku, inventory::receive{1000});
    const std::uint64_t first = tax_included ? 1 : 1 + seeds_per_shop;
    for (auto seed = first; seed < first + seeds_per_shop; ++seed) {
      CAPTURE(seed);
      kept_goods_walk walk(here, seed, tax_included, counts);
      for (int step = 0; step < 14; ++step) {
        walk.check();
        walk.step();
      }
      walk.check();
    }
    CHECK(here.notes.empty());
  }
  CHECK(std::min({counts.reductions, counts.early_reductions, counts.cancellations, counts.returns, counts.exchanges}) >
        20);
  CHECK(counts.returned_replacements > 5);
}

}  // namespace
}  // namespace bv::commerce::trade
