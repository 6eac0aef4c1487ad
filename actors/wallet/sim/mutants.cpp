// What the rules of the ledger can do wrong, and which of its scenarios show the platform's bugs.
#include <bitvelocity/simulation/playbook.hpp>

namespace bv::sim {

std::vector<mutant> ledger_mutants() {
  return {
      {"delivery-overtakes",
       "A delayed transfer is overtaken by a later one and then dropped as a duplicate.",
       "books_balance",
       {"hot_merchant"}},
      {"money-received-again",
       "An account does not deduplicate incoming transfers.",
       "books_balance",
       {"money_moves", "hot_merchant"}},
      {"held-money-spent", "Money on hold for one account can be sent to another.", "books_balance", {"money_moves"}},
      {"ticket-paid-by-two",
       "A single-use barcode does not check whether it is already claimed.",
       "expected",
       {"one_ticket"}},
      {"crowd-turned-away",
       "Concurrently accepted payments beyond the first hundred are rejected.",
       "expected",
       {"crowded_wallet"}},
      {"outside-money-for-anybody",
       "Any caller can send the platform's money.",
       "books_balance",
       {"money_from_nothing"}},
  };
}

std::vector<mutant_hint> ledger_mutant_hints() {
  return {
      {"new-leader-has-no-timers", {"leader_returns"}},
      {"debts-of-an-earlier-lead", {"delivery_changes_hands", "hot_merchant"}},
      {"backup-cut-not-closed", {"restore_and_continue"}},
      {"region-admits-second-copy", {"region_second_copy"}},
  };
}

}  // namespace bv::sim
