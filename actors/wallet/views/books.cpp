#include "actors/wallet/views/books.hpp"

#include <algorithm>
#include <utility>

#include "actors/wallet/rules/account_names.hpp"

namespace bv::payments {

void books::add(const std::string& account, std::uint64_t version, const account::event& happened) {
  if (++versions_[account] != version)
    complain("account " + account + " has event " + std::to_string(version) + " where " +
             std::to_string(versions_[account]) + " was expected");
  versions_[account] = version;
  std::visit([&](const auto& fact) { on(account, fact); }, happened);
}

void books::on(const std::string& id, const account::opened& fact) {
  // Again if its currency was put right.
  if (const auto before = accounts_.find(id); before != accounts_.end()) --sums_[before->second.currency].accounts;
  accounts_[id] = {fact.kind, fact.currency, 0};
  ++sums_[fact.currency].accounts;
}

void books::on(const std::string& id, const account::sent& fact) {
  if (auto& sender = accounts_[id]; sender.kind == account::kind::wallet && realm_of(fact.to) == realm::platform)
    sender.reclaimed += fact.amount.minor;
  change(id, -fact.amount.minor, fact.balance);
  ++sums_[fact.amount.currency].transfers;
  move({id, fact.transfer_id, fact.to, fact.amount.currency, fact.amount.minor}, 1);
  if (accounts_[id].kind == account::kind::outside)
    give(fact.transfer_id, {fact.to, fact.amount.currency, fact.amount.minor, id});
}

void books::give(const std::string& transfer, gift what) {
  const auto asked = top_ups_.find(transfer);
  if (asked != top_ups_.end() && asked->second.explains(what))
    top_ups_.erase(asked);
  else
    unexplained_.emplace(transfer, std::move(what));
}

void books::add_top_up(const std::string& id, const std::string& to, const common::money& amount) {
  gift asked{to, amount.currency, amount.minor};
  const auto [first, last] = unexplained_.equal_range(id);
  const auto given = std::find_if(first, last, [&](const auto& one) { return asked.explains(one.second); });
  if (given != last)
    unexplained_.erase(given);
  else
    top_ups_.emplace(id, std::move(asked));
}

void books::refuse_top_up(const std::string& id) { top_ups_.erase(id); }

void books::on(const std::string& id, const account::received& fact) {
  auto balance = fact.balance;
  for (const auto& one : fact.entries) balance -= one.minor;
  for (const auto& one : fact.entries) {
    change(id, one.minor, balance += one.minor);
    // What comes back was sent by its receiver, to whoever could not take it.
    move({one.from, one.returned ? "returned " + one.transfer_id : one.transfer_id, id, one.currency, one.minor}, -1);
    // Nobody has it then.
    if (one.returned) unexplained_.erase(one.transfer_id);
  }
}

/// It goes on from where it could not stay.
void books::on(const std::string& id, const account::refused& fact) {
  move({fact.from, fact.transfer_id, id, fact.amount.currency, fact.amount.minor}, -1);
  move({id, "returned " + fact.transfer_id, fact.from, fact.amount.currency, fact.amount.minor}, 1);
}

void books::change(const std::string& id, std::int64_t by, std::int64_t told) {
  auto& one = accounts_[id];
  const auto before = std::exchange(one.balance, told);
  if (one.kind == account::kind::unopened) complain("money moves on account " + id + ", which was never opened");
  if (told - before != by)
    complain("account " + id + " had " + std::to_string(before) + ", received " + std::to_string(by) +
             ", but reports a balance of " + std::to_string(told));
  if (told < -one.reclaimed && one.kind != account::kind::outside)
    complain("account " + id + " is below 0: " + std::to_string(told));
  // By what the account says, not by what moved: so the sum means something.
  auto& sum = sums_[one.currency];
  (one.kind == account::kind::outside ? sum.outside : sum.owned) += told - before;
}

void books::move(const payment& what, int direction) {
  sums_[what.currency].on_its_way += direction * amount_sum{what.minor};
  const auto known = under_way_.try_emplace(what, 0).first;
  known->second += direction;
  if (known->second == 0) under_way_.erase(known);
}

/// One line an account, however often it was given some.
void books::name_the_unexplained() {
  struct gifts {
    amount_sum minor = 0;
    std::string first, from;
    std::size_t count = 0;
  };
  std::map<std::pair<std::string, std::string>, gifts> by_account;
  for (const auto& [transfer, what] : unexplained_) {
    auto& all = by_account[{what.to, what.currency}];
    if (all.count++ == 0) all.first = transfer, all.from = what.from;
    all.minor += what.minor;
  }
  for (const auto& [account, all] : by_account)
    complain("account " + account.first + " got " + to_text(all.minor) + " minor units of " + account.second +
             " out of " + all.from + ", which no top-up explains: transfer " + all.first +
             (all.count > 1 ? " and " + std::to_string(all.count - 1) + " more" : ""));
  for (const auto& [id, one] : accounts_)
    if (one.kind == account::kind::outside && one.balance != 0 && realm_of(id) != realm::platform)
      complain("account " + id + " brings in external funds but is not a platform account: other accounts hold " +
               to_text(-amount_sum{one.balance}) + " minor units of " + one.currency + " from it");
}

void books::close() {
  name_the_unexplained();
  for (const auto& [what, open] : under_way_)
    if (open < 0)
      complain("transfer " + what.from + "/" + what.transfer + " was received by " + what.to + ", and never sent");
  for (const auto& [currency, sum] : sums_)
    if (sum.difference() != 0) complain("the books in " + currency + " are off by " + to_text(sum.difference()));
}

std::string to_text(amount_sum amount) {
  std::string digits;
  const bool negative = amount < 0;
  do {
    const auto digit = static_cast<int>(amount % 10);
    digits += static_cast<char>('0' + (negative ? -digit : digit));
    amount /= 10;
  } while (amount != 0);
  if (negative) digits += '-';
  std::ranges::reverse(digits);
  return digits;
}

}  // namespace bv::payments
