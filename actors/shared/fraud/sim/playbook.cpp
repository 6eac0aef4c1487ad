// No payment escapes its verdict, under any fault.

#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/system_invariant.hpp>
#include <set>

#include "actors/fraud_simulation.hpp"
#include "actors/shared/fraud/contracts/fraud_case.hpp"
#include "actors/shared/fraud/sim/mutants.hpp"
#include "actors/shared/risk/rules/assess.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::fraud {
namespace {

struct verdicts_hold {
  std::set<std::string> stopped, waiting;  ///< by assessment ID

  invariant_violation on(const happened<commerce::cart::event>& fact) {
    if (const auto* scored = std::get_if<commerce::cart::risk_assessed>(&fact.event)) note(scored->assessment);
    return std::nullopt;
  }

  invariant_violation on(const happened<commerce::order::event>& fact) {
    return std::holds_alternative<commerce::order::paid>(fact.event) ? check_paid("order", fact.id) : std::nullopt;
  }

  invariant_violation on(const happened<payments::intent::event>& fact) {
    if (const auto* scored = std::get_if<payments::intent::risk_assessed>(&fact.event)) note(scored->assessment);
    return std::holds_alternative<payments::intent::settled>(fact.event) ? check_paid("payment", fact.id)
                                                                         : std::nullopt;
  }

  invariant_violation on(const happened<fraud_case::event>& fact) {
    const std::string id(fact.id);
    if (std::holds_alternative<fraud_case::opened>(fact.event)) waiting.insert(id);
    if (const auto* outcome = std::get_if<fraud_case::closed>(&fact.event)) {
      if (waiting.erase(id) == 0) return "the review of " + id + " ends although it is not waiting";
      if (outcome->proceeds) stopped.erase(id);
    }
    return std::nullopt;
  }

  [[nodiscard]] invariant_violation at_end() const {
    if (waiting.empty()) return std::nullopt;
    return "the review of " + *waiting.begin() + " never ends";
  }

  void note(const risk::assessment& assessed) {
    if (assessed.action != risk::action::allow) stopped.insert(assessed.id);
  }

  [[nodiscard]] invariant_violation check_paid(std::string_view kind, std::string_view id) const {
    const auto assessed = risk::assessment_id(kind, id);
    if (!stopped.contains(assessed)) return std::nullopt;
    return assessed + " is paid although it was declined, or held and not approved";
  }
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book =
      sim::playbook_with({make_system_invariant<verdicts_hold, commerce::cart::contract, commerce::order::contract,
                                                payments::intent::contract, fraud_case::contract>(
          "fraud_verdicts_hold",
          "A declined payment is never paid, a held one only after its approval, and every review ends once.")});
  book->mutants = mutants;
  book->scenarios = scenarios();
  return book;
}

}  // namespace bv::fraud
