#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/wallet/contracts/account.hpp"

namespace bv::payments {

/// Sums of balances.
__extension__ typedef __int128 amount_sum;  // NOLINT: only a typedef may be called an extension

/// The books of one tenant, computed from nothing but events: whether each transfer balances,
/// and all of them together, and whether the money in them is somebody's who has topped up.
/// Events of one account come in their order, those of different ones in any. Pure.
class books {
 public:
  /// An event of an account, whose version is that with the event.
  void add(const std::string& account, std::uint64_t version, const account::event& happened);

  /// Somebody has asked for that much money out of the outside world, by
  /// the id that its transfer has. What was refused explains nothing.
  void add_top_up(const std::string& id, const std::string& to, const common::money& amount);
  void refuse_top_up(const std::string& id);
  /// Money has come out of the outside world, and no top-up is known yet that explains it.
  [[nodiscard]] bool wants_top_ups() const { return !unexplained_.empty(); }

  /// There are no more events: what was received and never sent, and sums that are not 0, are problems from now on.
  void close();

  struct currency_sum {
    amount_sum owned = 0;    ///< by wallets, merchants and the fees
    amount_sum outside = 0;  ///< of outside accounts: negative
    amount_sum on_its_way = 0;
    std::uint64_t accounts = 0, transfers = 0;
    /// What is nobody's: must be 0.
    [[nodiscard]] amount_sum difference() const { return owned + outside + on_its_way; }
  };
  [[nodiscard]] const std::map<std::string, currency_sum>& sums() const { return sums_; }
  /// What does not add up, a sentence each.
  [[nodiscard]] const std::vector<std::string>& problems() const { return problems_; }
  /// Transfers that were sent, and have not been received yet.
  [[nodiscard]] std::size_t under_way() const { return under_way_.size(); }

 private:
  struct ledger_account {
    account::kind kind = account::kind::unopened;
    std::string currency;
    std::int64_t balance = 0;
    std::int64_t reclaimed = 0;  ///< by the provider, in total. A wallet can be that far below 0
  };
  struct payment {
    std::string from, transfer, to, currency;
    std::int64_t minor = 0;
    friend auto operator<=>(const payment&, const payment&) = default;
  };

  /// Money out of the outside world, or the top-up that explains it.
  struct gift {
    std::string to, currency;
    std::int64_t minor = 0;
    std::string from = {};  ///< nothing in a top-up
    [[nodiscard]] bool explains(const gift& other) const {
      return to == other.to && currency == other.currency && minor == other.minor;
    }
  };

  void on(const std::string& id, const account::opened& fact);
  void on(const std::string& id, const account::sent& fact);
  void on(const std::string& id, const account::received& fact);
  void on(const std::string& id, const account::refused& fact);
  void on(const std::string&, const account::held&) {}
  void on(const std::string&, const account::hold_released&) {}
  void on(const std::string&, const account::settlement_began&) {}
  void on(const std::string&, const account::risk_assessed&) {}
  void change(const std::string& id, std::int64_t by, std::int64_t told);
  void move(const payment& what, int direction);
  void give(const std::string& transfer, gift what);
  void name_the_unexplained();
  void complain(std::string what) { problems_.push_back(std::move(what)); }

  std::map<std::string, ledger_account> accounts_;
  std::map<std::string, std::uint64_t> versions_;
  std::map<std::string, currency_sum> sums_;
  /// How often each was sent and not received. Negative: the other way round, for accounts
  /// come in any order. People may call two transfers alike, so that is no fault.
  std::map<payment, int> under_way_;
  /// By transfer: who got money out of the outside world without a top-up, and top-ups whose money has not left it.
  std::multimap<std::string, gift> unexplained_;
  std::map<std::string, gift> top_ups_;
  std::vector<std::string> problems_;
};

/// An amount with a sign, for sums that are larger than an Int64.
std::string to_text(amount_sum amount);

}  // namespace bv::payments
