// What must hold of closed days under any fault.

#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/system_invariant.hpp>
#include <bitvelocity/toolkit/letters.hpp>
#include <map>
#include <vector>

#include "actors/closing_simulation.hpp"
#include "actors/shop/closing/contracts/bv_day_end.hpp"
#include "actors/shop/closing/sim/mutants.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::closing {
namespace {

class days_close_once {
 public:
  invariant_violation on(const happened<bv_day_end::event>& fact) {
    if (std::holds_alternative<bv_day_end::disabled>(fact.event)) may_skip_ = true;
    const auto* const evt = std::get_if<bv_day_end::day_closed>(&fact.event);
    if (!evt) return std::nullopt;
    const auto& next = evt->closed.period;
    if (!days_.empty()) {
      const auto& last = days_.back().period;
      if (next.day <= last.day) return next.day + " is closed after " + last.day;
      if (next.begins < last.ends || (next.begins > last.ends && !may_skip_))
        return next.day + " does not begin where " + last.day + " ended";
    }
    if (fact.at < next.ends) return next.day + " is closed before it has ended";
    may_skip_ = false;
    days_.push_back(evt->closed);
    if (!evt->email.empty()) ++letters_due_;
    return std::nullopt;
  }

  invariant_violation on(const happened<commerce::order::event>& fact) {
    const std::string id(fact.id);
    const auto sell = [&](timestamp at) {
      if (const auto sold = unpaid_.extract(id)) bookings_.push_back({at, sold.mapped()});
    };
    if (const auto* placed = std::get_if<commerce::order::placed>(&fact.event)) unpaid_[id] = placed->total;
    if (const auto* paid = std::get_if<commerce::order::paid>(&fact.event)) sell(paid->at);
    if (const auto* refund = std::get_if<commerce::order::refund_recorded>(&fact.event)) {
      sell(refund->at);
      bookings_.push_back({refund->at, {-refund->amount.minor, refund->amount.currency}});
    }
    return std::nullopt;
  }

  invariant_violation on(const happened<notifications::letter::event>& fact) {
    const auto* const written = std::get_if<notifications::letter::written>(&fact.event);
    if (written && written->about == "bv_day_end/main") ++letters_written_;
    return std::nullopt;
  }

  [[nodiscard]] invariant_violation at_end() const {
    for (const auto& day : days_) {
      std::map<std::string, std::int64_t> missing;
      for (const auto& [at, amount] : bookings_)
        if (day.period.begins <= at && at < day.period.ends) missing[amount.currency] += amount.minor;
      for (const auto& sales : day.summary.sales) missing[sales.currency] -= sales.net_minor;
      for (const auto& [currency, minor] : missing)
        if (minor != 0) return day.period.day + " differs from its orders by " + std::to_string(minor) + " " + currency;
    }
    if (letters_written_ == letters_due_) return std::nullopt;
    return std::to_string(letters_written_) + " summaries are mailed instead of " + std::to_string(letters_due_);
  }

 private:
  struct booking {
    timestamp at;
    common::money amount;
  };

  std::vector<bv_day_end::closed_day> days_;
  std::map<std::string, common::money> unpaid_;  ///< by order
  std::vector<booking> bookings_;
  std::size_t letters_due_ = 0, letters_written_ = 0;
  bool may_skip_ = false;  ///< the job was disabled since the last day
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto checks = sim::playbook_with({make_system_invariant<days_close_once, bv_day_end::contract,
                                                          commerce::order::contract, notifications::letter::contract>(
      "days_close_once",
      "Days are closed in order, without a gap and with all their sales, and each is mailed once.")});
  checks->mutants = mutants;
  checks->scenarios = scenarios();
  return checks;
}

}  // namespace bv::closing
