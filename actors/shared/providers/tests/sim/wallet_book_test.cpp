#include "actors/shared/providers/sim/wallet_book.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/contracts/account.hpp"
#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {

TEST_CASE("wallet book: the ledger has moved what a payment by wallet says, and the processor has none of it") {
  namespace account = payments::account;
  const common::money price{25'00, "USD"};
  history h;
  h.log<commerce::payment::contract>(
      "O1",
      {commerce::payment::requested{"O1", "O1", "ada", price, {}, {}, commerce::means{commerce::provider::wallet}},
       commerce::payment::captured{price, {}}});
  CHECK(h.judge_by("money_conserved").empty());
  CHECK(says(h.judge_by("sagas_end"), "has kept 2500 of a wallet, the ledger has moved 0"));
  h.log<account::contract>("ada", {account::sent{"order/O1", "shop@USD", price}});
  CHECK_FALSE(says(h.judge_by("sagas_end"), "of a wallet"));
  h.log<account::contract>("shop@USD", {account::sent{"order/O1/1", "ada", {5'00, "USD"}}});
  CHECK(says(h.judge_by("sagas_end"), "the ledger has moved 2000"));
}

}  // namespace bv::sim::testing
