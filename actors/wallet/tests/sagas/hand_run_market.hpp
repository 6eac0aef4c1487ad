#pragma once

#include <string>

#include "actors/shared/processor/mock.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/barcode.hpp"
#include "actors/wallet/contracts/intent.hpp"
#include "actors/wallet/contracts/limits.hpp"
#include "actors/wallet/payments.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::test {

/// The ledger with its sagas and a payment processor.
struct hand_run_market : hand_run_node {
  explicit hand_run_market(processor::mock_options temper = {.approve_percent = 100}, std::vector<domain> more = {})
      : hand_run_node(with_ledger(std::move(more)), temper) {}

  /// Who moves the platform's money.
  static constexpr const char* as_saga = "";

  static std::vector<domain> with_ledger(std::vector<domain> more) {
    more.push_back(payments::domain());
    return more;
  }

  void open_wallet(const std::string& of, std::int64_t balance) {
    tell<payments::account::contract>(of, payments::account::open{"USD"});
    if (balance == 0) return;
    const auto outside = payments::outside_account("USD");
    tell<payments::account::contract>(
        outside, payments::account::establish{payments::account::kind::outside, outside, "USD"}, as_saga);
    tell<payments::account::contract>(outside, payments::account::transfer{"start-" + of, of, {balance, "USD"}, {}},
                                      as_saga);
    advance(std::chrono::seconds{1});
    REQUIRE(balance_of(of) == balance);
  }
  void open_merchant(const std::string& id, const std::string& owner) {
    tell<payments::account::contract>(
        id, payments::account::establish{payments::account::kind::merchant, owner, "USD", id}, as_saga);
  }
  std::int64_t balance_of(const std::string& id) { return look<payments::account::contract>(id).balance; }
  std::int64_t held_of(const std::string& id) { return look<payments::account::contract>(id).held; }
  payments::intent::state payment(const std::string& id) { return look<payments::intent::contract>(id); }
};

}  // namespace bv::test
