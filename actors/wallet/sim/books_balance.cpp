// Money does not vanish, and is not made: what leaves an account arrives at another, once,
// an account gives only what it has, and out of the outside world comes only what somebody
// has topped up. Worked out from the events alone: every balance is added up here anew.

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::sim {
namespace {

namespace account = payments::account;
namespace intent = payments::intent;

class books_balance_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "books_balance";

  books_balance_checker() : judge(invariant_name) {}

  void on_record(const observed_record& record, std::vector<violation>& found) override {
    if (record.entity.type() == "intent")
      for_each_event<intent::contract>(record, [&](const intent::event& event) {
        const auto* asked = std::get_if<intent::asked>(&event);
        if (asked && asked->purpose == intent::purpose::top_up)
          top_ups_[{record.node, asked->to, asked->id}] = asked->amount.minor;
        if (const auto* fact = std::get_if<intent::withdrawal_recorded>(&event)) note_withdrawal(record, *fact);
      });
    if (record.entity.type() != "account") return;
    const auto complain = [&](const std::string& what) {
      report(found, record.committed_at, place_of(record) + ": " + what);
    };
    for_each_event<account::contract>(record, [&](const account::event& event) {
      std::visit(cases{[&](const account::opened& fact) {
                         of(record) = {0, fact.kind == account::kind::outside};
                       },
                       [&](const account::sent& fact) {
                         if (withdrawals_.erase({record.node, std::string(record.entity.id()), fact.transfer_id}) > 0)
                           of(record).reclaimed += fact.amount.minor;
                         change(record, -fact.amount.minor, fact.balance, complain);
                         leave(record, std::string(record.entity.id()), fact.transfer_id, fact.amount.minor);
                         if (of(record).may_lack) gifts_[{record.node, fact.to, fact.transfer_id}] += fact.amount.minor;
                       },
                       [&](const account::received& fact) { receive(record, fact, complain); },
                       [&](const account::refused& fact) {
                         arrive(record, fact.from, fact.transfer_id, fact.amount.minor, complain);
                         leave(record, std::string(record.entity.id()), "returned " + fact.transfer_id,
                               fact.amount.minor);
                       },
                       [](const auto&) {}},
                 event);
    });
  }

  void at_end(const observations& all, std::vector<violation>& found) override {
    for (const auto& [transfer, minor] : under_way_)
      report(found, all.now,
             "transfer " + std::get<2>(transfer) + " of " + std::to_string(minor) + " left " + std::get<1>(transfer) +
                 " but never arrived");
    for (const auto& [node, wallet, transfer] : withdrawals_)
      report(found, all.now, "the provider took money back, but transfer " + transfer + " never left " + wallet);
    for (const auto& [transfer, minor] : gifts_) {
      const auto asked = top_ups_.find(transfer);
      if (asked == top_ups_.end() || asked->second != minor)
        report(found, all.now,
               std::get<1>(transfer) + " received " + std::to_string(minor) + " of external funds by transfer " +
                   std::get<2>(transfer) + ", which no top-up explains");
    }
  }

 private:
  struct one_account {
    std::int64_t balance = 0;
    bool may_lack = false;
    std::int64_t reclaimed = 0;
  };
  using on_its_way = std::tuple<std::uint16_t, std::string, std::string>;  ///< node, who sent it, transfer

  /// The provider's withdrawal may overdraw the wallet, and money that it returns comes from outside.
  void note_withdrawal(const observed_record& record, const intent::withdrawal_recorded& fact) {
    if (fact.reclaimed.minor < 0) top_ups_[{record.node, fact.wallet, fact.transfer_id}] = -fact.reclaimed.minor;
    if (fact.reclaimed.minor > 0) withdrawals_.emplace(record.node, fact.wallet, fact.transfer_id);
  }

  one_account& of(const observed_record& record) { return accounts_[entity_of(record)]; }

  template <class Complain>
  void change(const observed_record& record, std::int64_t by, std::int64_t told, const Complain& complain) {
    auto& one = of(record);
    one.balance += by;
    if (one.balance != told)
      complain("it reports a balance of " + std::to_string(told) + ", but has " + std::to_string(one.balance));
    if (one.balance < -one.reclaimed && !one.may_lack) complain("its balance is " + std::to_string(one.balance));
  }

  template <class Complain>
  void receive(const observed_record& record, const account::received& fact, const Complain& complain) {
    auto told = fact.balance;
    for (const auto& one : fact.entries) told -= one.minor;
    for (const auto& one : fact.entries) {
      change(record, one.minor, told += one.minor, complain);
      arrive(record, one.from, one.returned ? "returned " + one.transfer_id : one.transfer_id, one.minor, complain);
    }
  }

  void leave(const observed_record& record, std::string from, std::string transfer, std::int64_t minor) {
    under_way_[{record.node, std::move(from), std::move(transfer)}] = minor;
  }
  template <class Complain>
  void arrive(const observed_record& record, const std::string& from, const std::string& transfer, std::int64_t minor,
              const Complain& complain) {
    const auto sent = under_way_.find({record.node, from, transfer});
    if (sent == under_way_.end())
      return complain("it received transfer " + transfer + " from " + from +
                      ", which was never sent or was already received");
    if (sent->second != minor)
      complain("transfer " + transfer + ": " + std::to_string(sent->second) + " sent, but " + std::to_string(minor) +
               " received");
    under_way_.erase(sent);
  }

  std::map<node_entity, one_account> accounts_;
  std::map<on_its_way, std::int64_t> under_way_;
  /// By node, who got it, transfer: what came out of the outside world, and what was asked of it.
  std::map<on_its_way, std::int64_t> gifts_, top_ups_;
  std::set<on_its_way> withdrawals_;  ///< that have not left their wallet yet
};

}  // namespace

invariant books_balance() {
  return {{books_balance_checker::invariant_name,
           "Every transfer arrives exactly once, only a chargeback overdraws an account, and money enters only through "
           "top-ups."},
          [](const plan&) -> std::unique_ptr<checker> { return std::make_unique<books_balance_checker>(); }};
}

}  // namespace bv::sim
