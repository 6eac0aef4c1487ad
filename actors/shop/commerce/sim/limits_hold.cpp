// Coupons and quotas are neither oversold nor undersold. Counted from the events, with other books than theirs.

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <set>

#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/promotion.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "actors/shop/commerce/sim/invariants.hpp"

namespace bv::sim {
namespace {

namespace promotion = commerce::promotion;
namespace sale = commerce::sale;

/// A promotion with limits, or a sale with a quota.
struct rationed {
  struct taking {
    std::string customer;
    std::int64_t units;
  };
  std::int64_t in_all_max = 0, each_max = 0;  ///< 0: no limit
  std::map<std::string, taking> by_order;
  std::map<std::string, std::int64_t> held;  ///< by customer

  /// Empty: nothing.
  [[nodiscard]] std::string excess(const std::string& customer) const {
    std::int64_t in_all = 0, his = 0;
    const auto count = [&](const std::string& whose, std::int64_t units) {
      in_all += units, his += whose == customer ? units : 0;
    };
    for (const auto& [_, one] : by_order) count(one.customer, one.units);
    for (const auto& [whose, units] : held) count(whose, units);
    if (in_all_max > 0 && in_all > in_all_max)
      return std::to_string(in_all) + " are used, but the limit is " + std::to_string(in_all_max);
    return each_max > 0 && his > each_max
               ? customer + " has " + std::to_string(his) + ", but the limit is " + std::to_string(each_max)
               : "";
  }
};

std::string see(rationed& of, const promotion::event& event) {
  if (const auto* fact = std::get_if<promotion::offered>(&event))
    of.in_all_max = fact->offer.uses_max, of.each_max = fact->offer.uses_per_customer_max;
  if (const auto* fact = std::get_if<promotion::given_back>(&event)) of.by_order.erase(fact->order_id);
  const auto* const used = std::get_if<promotion::redeemed>(&event);
  if (!used) return {};
  of.by_order[used->order_id] = {used->customer, 1};
  return of.excess(used->customer);
}

std::string see(rationed& of, const sale::event& event) {
  if (const auto* fact = std::get_if<sale::scheduled>(&event))
    of.in_all_max = fact->plan.quota, of.each_max = fact->plan.per_customer_max;
  if (const auto* fact = std::get_if<sale::claim_expired>(&event)) of.held.erase(fact->customer);
  if (const auto* fact = std::get_if<sale::given_back>(&event)) {
    of.by_order.erase(fact->purchase.order_id);
    if (fact->held_again) of.held[fact->purchase.customer] += fact->purchase.quantity;
  }
  if (const auto* fact = std::get_if<sale::bought>(&event)) {
    of.by_order[fact->purchase.order_id] = {fact->purchase.customer, fact->purchase.quantity};
    if ((of.held[fact->purchase.customer] -= fact->purchase.quantity) < 0) return "units were bought without a claim";
  }
  const auto* const made = std::get_if<sale::claimed>(&event);
  if (!made) return {};
  of.held[made->hold.customer] = made->hold.quantity;
  return of.excess(made->hold.customer);
}

class limits_hold_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "limits_hold";

  limits_hold_checker() : judge(invariant_name) {}

  void on_record(const observed_record& record, std::vector<violation>& found) override {
    const auto judge_it = [&](const auto& event) {
      if (const auto wrong = see(limited_[{record.node, std::string(record.entity.type_and_id())}], event);
          !wrong.empty())
        report(found, record.committed_at, place_of(record) + ": " + wrong);
    };
    const auto type = record.entity.type();
    if (type == "promotion") for_each_event<promotion::contract>(record, judge_it);
    if (type == "sale") for_each_event<sale::contract>(record, judge_it);
    if (type == "order")
      for_each_event<commerce::order::contract>(record, [&](const auto& event) { note(record, event); });
  }

  void at_end(const observations& run, std::vector<violation>& found) override {
    for (const auto& [order, of] : orders_)
      for (const auto& name : of.takes_of)
        if (const bool counted = limited_[{order.first, name}].by_order.contains(order.second);
            counted ? of.cancelled : of.paid && !of.cancelled)
          report(found, run.now,
                 "order/" + order.second +
                     (counted ? " is cancelled, and still counts for " : " is paid, and does not count for ") + name);
  }

 private:
  struct taker {
    std::vector<std::string> takes_of;
    bool paid = false, sent = false;
    bool cancelled = false;  ///< or refunded before anything was sent
  };

  void note(const observed_record& record, const commerce::order::event& event) {
    auto& of = orders_[{record.node, std::string(record.entity.id())}];
    of.paid = of.paid || std::holds_alternative<commerce::order::paid>(event);
    of.sent = of.sent || std::holds_alternative<commerce::order::shipped>(event) ||
              std::holds_alternative<commerce::order::parcel_sent>(event);
    of.cancelled = of.cancelled || std::holds_alternative<commerce::order::cancelled>(event) ||
                   (!of.sent && std::holds_alternative<commerce::order::refunded>(event));
    const auto* const placed = std::get_if<commerce::order::placed>(&event);
    if (!placed || !placed->particulars) return;
    for (const auto& one : placed->particulars->bill.discounts)
      if (one.limited) of.takes_of.push_back("promotion/" + one.promotion);
    for (const auto& one : placed->particulars->bill.lines)
      if (one.claimed) of.takes_of.push_back("sale/" + one.sale);
  }

  std::map<node_entity, rationed> limited_;
  std::map<node_entity, taker> orders_;
};

}  // namespace

invariant limits_hold() {
  return {{limits_hold_checker::invariant_name,
           "No coupon or sale exceeds its limits, and only orders that are not cancelled count against them."},
          [](const plan&) -> std::unique_ptr<checker> { return std::make_unique<limits_hold_checker>(); }};
}

}  // namespace bv::sim
