#include "actors/shared/providers/sim/wallet_book.hpp"

#include <bitvelocity/simulation/checker.hpp>
#include <map>

#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/wallet/contracts/account.hpp"

namespace bv::providers {
namespace {

class wallet_book final : public sim::domain_book {
 public:
  bool take(const sim::observed_record& record) override {
    if (record.entity.type() == "payment") return take_payment(record);
    return record.entity.type() != "account" || take_account(record);
  }

  /// The shop's book counts all payments as the processor's.
  std::int64_t money_kept() const override {
    std::int64_t sum = 0;
    for (const auto& [_, one] : payments_) sum -= one.kept;
    return sum;
  }

  std::vector<contradiction> contradictions(const sim::saga_book&) const override {
    std::vector<contradiction> found;
    for (const auto& [name, one] : payments_)
      if (one.moved != one.kept || one.held)
        found.push_back({name.first, "payment/" + name.second + " has kept " + std::to_string(one.kept) +
                                         " of a wallet, the ledger has moved " + std::to_string(one.moved) +
                                         (one.held ? " and holds more" : "")});
    return found;
  }

 private:
  struct by_wallet {
    std::int64_t kept = 0;   ///< as the payment says
    std::int64_t moved = 0;  ///< as the accounts say
    bool held = false;
  };

  bool take_payment(const sim::observed_record& record) {
    namespace payment = commerce::payment;
    const std::pair name{record.node, std::string(record.entity.id())};
    return sim::for_each_event<payment::contract>(record, [&](const payment::event& event) {
      const auto* asked = std::get_if<payment::requested>(&event);
      if (asked && asked->means && asked->means->provider == commerce::provider::wallet) payments_[name];
      const auto known = payments_.find(name);
      if (known == payments_.end()) return;
      if (const auto* fact = std::get_if<payment::captured>(&event)) known->second.kept += fact->amount.minor;
      if (const auto* fact = std::get_if<payment::refund_made>(&event)) known->second.kept -= fact->amount.minor;
    });
  }

  /// Holds and transfers are called "order/PAYMENT" on their way to the shop, and "order/PAYMENT/NUMBER" back.
  bool take_account(const sim::observed_record& record) {
    namespace account = payments::account;
    constexpr std::string_view prefix = "order/";
    const auto note = [&](const std::string& transfer, std::int64_t minor, bool held) {
      if (!transfer.starts_with(prefix)) return;
      const auto number = transfer.find('/', prefix.size());
      auto& one = payments_[{record.node, transfer.substr(0, number).substr(prefix.size())}];
      one.moved += number == transfer.npos ? minor : -minor;
      one.held = held;
    };
    return sim::for_each_event<account::contract>(record, [&](const account::event& event) {
      if (const auto* fact = std::get_if<account::held>(&event)) note(fact->hold.id, 0, true);
      if (const auto* fact = std::get_if<account::hold_released>(&event)) note(fact->hold_id, 0, false);
      if (const auto* fact = std::get_if<account::sent>(&event)) note(fact->transfer_id, fact->amount.minor, false);
    });
  }

  std::map<std::pair<std::uint16_t, std::string>, by_wallet> payments_;  ///< by node and id
};

}  // namespace

std::unique_ptr<sim::domain_book> open_wallet_book() { return std::make_unique<wallet_book>(); }

}  // namespace bv::providers
