// A status or a notification says "paid" only after the step that moves the money. Each check compares a record with
// the records that were committed before it.

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/shared/providers/sim/wallet_book.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::providers {
namespace {

class paid_after_moved_checker final : public sim::judge {
 public:
  static constexpr std::string_view invariant_name = "paid_after_moved";

  paid_after_moved_checker() : judge(invariant_name) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    const auto check = [&](const auto& event) {
      if (const auto wrong = see(record, event); !wrong.empty())
        report(found, record.committed_at, sim::place_of(record) + ": " + wrong);
    };
    const auto type = record.entity.type();
    if (type == "account") sim::for_each_event<payments::account::contract>(record, check);
    if (type == "intent") sim::for_each_event<payments::intent::contract>(record, check);
    if (type == "payment") sim::for_each_event<commerce::payment::contract>(record, check);
    if (type == "order") sim::for_each_event<commerce::order::contract>(record, check);
  }

 private:
  using node_and_id = std::pair<std::uint16_t, std::string>;
  struct payment_money {
    bool by_wallet = false;
    std::int64_t sent_minor = 0, sent_back_minor = 0;  ///< by the ledger
    std::int64_t paid_refunds_minor = 0;
    std::set<std::string> unpaid_refunds;
  };

  static node_and_id key_of(const sim::observed_record& record) {
    return {record.node, std::string(record.entity.id())};
  }

  /// Transfers are called "order/PAYMENT" on their way to the shop, and "order/PAYMENT/NUMBER" back.
  std::string see(const sim::observed_record& record, const payments::account::event& event) {
    constexpr std::string_view prefix = "order/";
    const auto* const fact = std::get_if<payments::account::sent>(&event);
    if (!fact) return {};
    uncredited_top_ups_.erase({record.node, fact->transfer_id});
    if (!fact->transfer_id.starts_with(prefix)) return {};
    const auto number = fact->transfer_id.find('/', prefix.size());
    auto& money = payments_[{record.node, fact->transfer_id.substr(0, number).substr(prefix.size())}];
    (number == std::string::npos ? money.sent_minor : money.sent_back_minor) += fact->amount.minor;
    return {};
  }

  std::string see(const sim::observed_record& record, const payments::intent::event& event) {
    using namespace payments::intent;
    if (const auto* fact = std::get_if<asked>(&event); fact && fact->purpose == purpose::top_up)
      uncredited_top_ups_.insert(key_of(record));
    const bool is_early = std::holds_alternative<settled>(event) && uncredited_top_ups_.contains(key_of(record));
    return is_early ? "the top-up is paid before the ledger sent its money" : "";
  }

  std::string see(const sim::observed_record& record, const commerce::payment::event& event) {
    using namespace commerce::payment;
    auto& money = payments_[key_of(record)];
    if (const auto* fact = std::get_if<requested>(&event))
      money.by_wallet = fact->means && fact->means->provider == commerce::provider::wallet;
    if (const auto* fact = std::get_if<captured>(&event);
        fact && money.by_wallet && money.sent_minor < fact->amount.minor)
      return "the payment is captured before the wallet sent its money";
    if (const auto* fact = std::get_if<refund_made>(&event))
      return see_refund(money, fact->refund_id, fact->amount.minor, fact->status);
    if (const auto* fact = std::get_if<refund_updated>(&event); fact && fact->refund.status != fact->previous)
      return see_refund(money, fact->refund.id, fact->refund.amount.minor, fact->refund.status);
    return {};
  }

  static std::string see_refund(payment_money& money, const std::string& id, std::int64_t minor,
                                commerce::payment::refund_status status) {
    using enum commerce::payment::refund_status;
    if (status == owed || status == pending) money.unpaid_refunds.insert(id);
    if (status != paid) return {};
    money.unpaid_refunds.erase(id);
    money.paid_refunds_minor += minor;
    if (!money.by_wallet || money.paid_refunds_minor <= money.sent_back_minor) return {};
    return "refunds of " + std::to_string(money.paid_refunds_minor) + " are paid, but the ledger has sent back " +
           std::to_string(money.sent_back_minor);
  }

  /// An order has the ID of its payment.
  std::string see(const sim::observed_record& record, const commerce::order::event& event) {
    const auto* const due = std::get_if<commerce::order::customer_due>(&event);
    if (!due || due->topic != commerce::order::topic::refunded) return {};
    const bool is_early = payments_[key_of(record)].unpaid_refunds.contains(due->reference);
    return is_early ? "the customer is told of refund " + due->reference + " before it is paid" : "";
  }

  std::map<node_and_id, payment_money> payments_;
  std::set<node_and_id> uncredited_top_ups_;
};

}  // namespace

sim::invariant paid_after_moved() {
  return {
      {paid_after_moved_checker::invariant_name,
       "A payment, top-up or refund is shown or announced as paid only after its money has moved."},
      [](const sim::plan&) -> std::unique_ptr<sim::checker> { return std::make_unique<paid_after_moved_checker>(); }};
}

}  // namespace bv::providers
