// covers: actors/shared/providers/sim/paid_after_moved.cpp actors/shared/providers/sim/mutants.cpp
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

TEST_CASE("paid after moved: a wallet refund is paid and announced only after the ledger has sent it") {
  using namespace commerce;
  const common::money price{25'00, "USD"};
  const auto pending_refund = [&] {
    history h;
    h.log<payments::account::contract>("ada", {payments::account::sent{"order/O1", "shop@USD", price}});
    h.log<payment::contract>("O1", {payment::requested{"O1", "O1", "ada", price, {}, {}, means{provider::wallet}},
                                    payment::captured{price, {}},
                                    payment::refund_made{"r", price, {}, "", {}, payment::refund_status::pending}});
    return h;
  };
  const payment::refund_updated paid{
      {"r", price, {}, payment::refund_status::paid}, payment::refund_status::pending, 0, {}};
  const order::customer_due announced{order::topic::refunded, "r", {}};

  auto early_status = pending_refund(), early_mail = pending_refund(), in_order = pending_refund();
  early_status.log<payment::contract>("O1", {paid});
  CHECK(says(early_status.judge_by("paid_after_moved"), "but the ledger has sent back 0"));
  early_mail.log<order::contract>("O1", {announced});
  CHECK(says(early_mail.judge_by("paid_after_moved"), "before it is paid"));
  in_order.log<payments::account::contract>("shop@USD", {payments::account::sent{"order/O1/1", "ada", price}});
  in_order.log<payment::contract>("O1", {paid});
  in_order.log<order::contract>("O1", {announced});
  CHECK(in_order.judge_by("paid_after_moved").empty());
}

}  // namespace bv::sim::testing
