// What the rules of the ledger can do wrong, and which of its scenarios show the platform's bugs.
#include "sim/hunt/mutants.hpp"

namespace bv::sim {

std::vector<mutant> ledger_mutants() {
  return {
      {"delivery-overtakes",
       "Money that could not be handed over is overtaken by what was sent later, and then taken for old.",
       "books_balance",
       {"hot_merchant"}},
      {"money-received-again",
       "An account does not look whether it has what comes already.",
       "books_balance",
       {"money_moves", "hot_merchant"}},
      {"held-money-spent", "What is promised to one can be sent to another.", "books_balance", {"money_moves"}},
      {"ticket-paid-by-two",
       "A barcode for one payment does not look whether somebody has claimed it.",
       "expected",
       {"one_ticket"}},
      {"crowd-turned-away",
       "Of many payments that were accepted at once, those beyond a hundred are refused.",
       "expected",
       {"crowded_wallet"}},
      {"outside-money-for-anybody",
       "Whoever asks can send the platform's money.",
       "books_balance",
       {"money_from_nothing"}},
  };
}

std::vector<mutant_hint> ledger_mutant_hints() {
  return {
      {"debts-of-an-earlier-lead", {"hot_merchant"}},
      {"time-closed-before-commit", {"restore_and_continue"}},
      {"backup-cut-not-closed", {"restore_and_continue"}},
  };
}

}  // namespace bv::sim
