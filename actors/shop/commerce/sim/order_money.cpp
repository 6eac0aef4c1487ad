// The shop's part of `money_conserved`: what an order is worth is what is asked, taken, and given back of it, once. That
// the processor says the same, the simulator looks after (sim/checkers/money_conserved.cpp).

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/sim/invariants.hpp"

namespace bv::sim {
namespace {

using common::money;

std::string text_of(const money& amount) { return std::to_string(amount.minor) + " " + amount.currency; }

template <class Lines>
money sum_of(const Lines& lines, const std::string& currency) {
  money sum{0, currency};
  for (const auto& line : lines) sum.minor += line.unit_price.minor * line.quantity;
  return sum;
}

struct payment_account {
  std::string order;
  std::optional<money> asked;
  std::int64_t captured = 0, refunded = 0;
};

struct order_account {
  std::optional<money> total;
  std::string paid_by;  ///< the payment that was captured for it
  bool paid = false;
};

class order_money_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "money_conserved";

  order_money_checker() : judge(invariant_name) {}

  void on_record(const observed_record& record, std::vector<violation>& found) override {
    if (record.events.empty()) return;
    const auto say = [&](const std::string& wrong) {
      if (!wrong.empty()) report(found, record.committed_at, place_of(record) + ": " + wrong);
    };
    const auto type = record.entity.type();
    bool readable = true;
    if (type == "cart")
      readable = for_each_event<commerce::cart::contract>(record, [&](const auto& event) { say(see(event)); });
    else if (type == "order")
      readable = for_each_event<commerce::order::contract>(
          record, [&](const auto& event) { say(see(orders_[entity_of(record)], event)); });
    else if (type == "payment")
      readable = for_each_event<commerce::payment::contract>(
          record, [&](const auto& event) { say(see(record, payments_[entity_of(record)], event)); });
    if (!readable) say("an event can't be read");
  }

 private:
  static std::string see(const commerce::cart::event& event) {
    const auto* started = std::get_if<commerce::cart::checkout_started>(&event);
    return started ? check_total(*started) : std::string();
  }

  /// By the bill's sums, not by its lines, of which the total was made.
  static std::string check_total(const auto& of) {
    const auto& total = of.total;
    auto sum = sum_of(of.lines, total.currency);
    if (of.particulars) {
      const auto& bill = of.particulars->bill;
      if (bill.shipping) sum.minor += bill.shipping->price_minor;
      for (const auto& one : bill.discounts) sum.minor -= one.minor;
      for (const auto& one : bill.taxes) sum.minor += bill.tax_included ? 0 : one.tax_minor;
    }
    if (sum == total) return {};
    return "the lines add up to " + text_of(sum) + ", but the total is " + text_of(total);
  }

  static std::string see(order_account& account, const commerce::order::event& event) {
    if (const auto* placed = std::get_if<commerce::order::placed>(&event)) {
      account.total = placed->total;
      return check_total(*placed);
    }
    if (std::holds_alternative<commerce::order::paid>(event) && std::exchange(account.paid, true))
      return "the order is paid twice";
    if (const auto* back = std::get_if<commerce::order::refunded>(&event);
        back && (!account.total || back->amount.minor > account.total->minor))
      return "the order is refunded " + text_of(back->amount) + ", it was worth " +
             (account.total ? text_of(*account.total) : "nothing");
    return {};
  }

  std::string see(const observed_record& record, payment_account& account, const commerce::payment::event& event) {
    using namespace commerce::payment;
    if (const auto* fact = std::get_if<requested>(&event)) {
      account.order = fact->order_id;
      account.asked = fact->amount;
    }
    if (const auto* fact = std::get_if<captured>(&event)) return capture(record, account, fact->amount);
    if (const auto* fact = std::get_if<refund_made>(&event)) {
      account.refunded += fact->amount.minor;
      if (account.refunded > account.captured)
        return "refunds of " + std::to_string(account.refunded) + " are more than the " +
               std::to_string(account.captured) + " that were captured";
      if (fact->left.minor != account.captured - account.refunded)
        return "refund " + fact->refund_id + " reports " + text_of(fact->left) + " remaining, but the remainder is " +
               std::to_string(account.captured - account.refunded);
    }
    return {};
  }

  std::string capture(const observed_record& record, payment_account& account, const money& amount) {
    const bool again = account.captured > 0;
    account.captured += amount.minor;
    if (again) return "the payment is captured twice";
    if (!account.asked || *account.asked != amount)
      return text_of(amount) + " was captured, but the requested amount was " +
             (account.asked ? text_of(*account.asked) : "none");
    const auto order =
        orders_.find({record.node, entity_key::trusted(record.entity.tenant(), "order", account.order).text()});
    if (order == orders_.end()) return {};  // a payment for something that is no order of ours
    if (order->second.total && *order->second.total != amount)
      return text_of(amount) + " are captured for order " + account.order + ", which is worth " +
             text_of(*order->second.total);
    if (!order->second.paid_by.empty())
      return "order " + account.order + " was paid by payment " + order->second.paid_by + " already";
    order->second.paid_by = record.entity.id();
    return {};
  }

  std::map<node_entity, order_account> orders_;
  std::map<node_entity, payment_account> payments_;
};

}  // namespace

invariant order_money() {
  return {{order_money_checker::invariant_name, "An order's total is requested, captured and refunded at most once."},
          [](const plan&) -> std::unique_ptr<checker> { return std::make_unique<order_money_checker>(); }};
}

}  // namespace bv::sim
