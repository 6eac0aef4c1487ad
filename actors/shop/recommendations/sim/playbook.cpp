// The platform's `read_models_follow` checks that every node has the rows that the events give, so the invariant here
// follows a copy of the read model.
#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/system_invariant.hpp>
#include <bitvelocity/toolkit/accounts.hpp>
#include <map>

#include "actors/recommendations_simulation.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/recommendations/sim/mutants.hpp"
#include "actors/shop/recommendations/views/order_log.hpp"

namespace bv::recommendations {
namespace {

/// The index catches up after each payment, so that it lives through the cancellations and erasures that follow.
class bestsellers_match {
 public:
  invariant_violation on(const happened<commerce::order::event>& fact) {
    namespace order = commerce::order;
    const std::string id(fact.id);
    if (const auto* placed = std::get_if<order::placed>(&fact.event); placed && placed_++ < orders_max)
      orders_[id].placed = *placed;
    const auto known = orders_.find(id);
    if (known == orders_.end()) return std::nullopt;
    const bool is_payment = std::holds_alternative<order::paid>(fact.event);
    if (is_payment || std::holds_alternative<order::cancelled>(fact.event) ||
        std::holds_alternative<order::refunded>(fact.event))
      known->second.paid = is_payment;
    if (auto wrong = violation_of(model_.apply<order::contract>(fact))) return wrong;
    return is_payment ? violation_of(followed_.catch_up(model_.contents())) : std::nullopt;
  }

  invariant_violation on(const happened<identity::issuer::event>& fact) {
    const auto* erased = std::get_if<identity::issuer::key_destroyed>(&fact.event);
    if (!erased || erased->tenant != entity_key::default_tenant) return std::nullopt;
    std::erase_if(orders_, [&](const auto& entry) { return entry.second.placed.customer == erased->person; });
    return violation_of(model_.apply<identity::issuer::contract>(fact));
  }

  invariant_violation at_end() {
    if (auto wrong = violation_of(followed_.catch_up(model_.contents()))) return wrong;
    basket_index recount;
    for (const auto& [id, known] : orders_) {
      std::vector<std::string> skus;
      for (const auto& line : known.placed.lines) skus.push_back(line.sku);
      recount.add(0, id, known.placed.customer, skus);
      recount.set_paid(id, known.paid);
    }
    if (followed_.index().recommend({}) == recount.recommend({})) return std::nullopt;
    return "the popular products differ from a recount of the paid orders";
  }

 private:
  /// Later orders are ignored, which keeps long runs fast and the log within its limits.
  static constexpr std::size_t orders_max = 100;

  struct known_order {
    commerce::order::placed placed;
    bool paid;
  };

  static invariant_violation violation_of(const result<void>& outcome) {
    return outcome ? std::nullopt : invariant_violation(describe(outcome.error()));
  }

  memory_view model_{domain_view{make_order_log(), {}}};
  followed_log followed_;
  std::map<std::string, known_order> orders_;
  std::size_t placed_ = 0;
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with(
      {make_system_invariant<bestsellers_match, commerce::order::contract, identity::issuer::contract>(
          "recommendations_match_orders", "Recommendations count exactly the paid orders of unerased customers.")});
  book->scenarios = scenarios();
  book->mutants = mutants;
  return book;
}

}  // namespace bv::recommendations
