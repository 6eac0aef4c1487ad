// Compares a copy of the read model with a recount. The platform's `read_models_follow` checks the nodes' own rows.
#include <algorithm>
#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/system_invariant.hpp>

#include "actors/analytics_simulation.hpp"
#include "actors/shop/analytics/contracts/bv_analytics.hpp"
#include "actors/shop/analytics/sim/mutants.hpp"
#include "actors/shop/analytics/views/live_sales.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::analytics {
namespace {

struct live_sales_match {
  struct funnel_counts {
    std::int64_t carts = 0, checkouts = 0, payments = 0, paid_minor = 0;

    friend bool operator==(const funnel_counts&, const funnel_counts&) = default;
  };

  memory_view model{live_sales()};
  std::vector<std::pair<timestamp, funnel_counts>> reference;
  timestamp latest;

  invariant_violation on(const happened<commerce::cart::event>& fact) {
    const auto* added = std::get_if<commerce::cart::item_added>(&fact.event);
    if (added == nullptr) return std::nullopt;
    const bool is_new = added->opens_cart || (fact.version == 1 && !fact.principal.empty());
    return record(model.apply<commerce::cart::contract>(fact), fact.at, {.carts = is_new ? 1 : 0});
  }

  invariant_violation on(const happened<commerce::order::event>& fact) {
    if (!std::holds_alternative<commerce::order::placed>(fact.event)) return std::nullopt;
    return record(model.apply<commerce::order::contract>(fact), fact.at, {.checkouts = 1});
  }

  invariant_violation on(const happened<commerce::payment::event>& fact) {
    const auto* captured = std::get_if<commerce::payment::captured>(&fact.event);
    if (captured == nullptr) return std::nullopt;
    return record(model.apply<commerce::payment::contract>(fact), fact.at,
                  {.payments = 1, .paid_minor = captured->amount.minor});
  }

  [[nodiscard]] invariant_violation at_end() const {
    for (const auto period : {bv_analytics::bv_sales_period::hour, bv_analytics::bv_sales_period::month}) {
      const auto sales =
          model.query<bv_analytics::bv_live_sales>(bv_analytics::get_bv_live_sales{period}, {.now = latest});
      if (!sales) return describe(sales.error());
      for (const auto& window : sales->windows) {
        funnel_counts shown{window.carts, window.checkouts, window.payments};
        for (const auto& amount : window.paid) shown.paid_minor += amount.minor;
        if (shown != recount(window.from, window.until))
          return "the live sales from " + to_rfc3339(window.from) + " differ from the events";
      }
    }
    return std::nullopt;
  }

  invariant_violation record(const result<void>& applied, timestamp at, funnel_counts counts) {
    reference.emplace_back(at, counts);
    latest = std::max(latest, at);
    return applied ? std::nullopt : invariant_violation(describe(applied.error()));
  }

  [[nodiscard]] funnel_counts recount(timestamp from, timestamp until) const {
    funnel_counts sum;
    for (const auto& [at, counts] : reference)
      if (at >= from && at < until)
        sum = {sum.carts + counts.carts, sum.checkouts + counts.checkouts, sum.payments + counts.payments,
               sum.paid_minor + counts.paid_minor};
    return sum;
  }
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with({make_system_invariant<live_sales_match, commerce::cart::contract,
                                                        commerce::order::contract, commerce::payment::contract>(
      "live_sales_match", "Each window of the live sales equals a recount of carts, checkouts and payments.")});
  book->scenarios = scenarios();
  book->mutants = mutants;
  return book;
}

}  // namespace bv::analytics
