// Sagas know a payment by our id, Stripe by one that it chooses, and the answer that tells it may be lost. So the way
// from one to the other needs no memory of ours:
//
//   the search by metadata     knows all but the newest: it trails by a minute, in an outage by up to an hour
//   the list of the newest     never trails, and is too long to be read whole
//   the idempotency key        makes "create" answer the same PaymentIntent again, for 24 hours
//
// What this process has learnt only saves it the asking.
#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "actors/common/money.hpp"
#include "actors/runtime/clock.hpp"
#include "protocols/stripe/intent.hpp"

namespace bv::stripe {

/// Threads: any that may wait.
class intent_finder {
 public:
  struct finding {
    std::optional<std::string> id;
    bool sure = true;  ///< false: it may be among the newest, of which there are too many
  };

  /// `time` must outlive it.
  explicit intent_finder(const runtime::clock& time) : time_(time) {}

  result<finding> find(session& stripe, const payment_name& of);

  /// The id of the payment's PaymentIntent, which is made unless it was within the last 24 hours. Making it holds no money.
  result<std::string> make(session& stripe, const payment_name& of, const common::money& amount);

 private:
  result<finding> look_up(session& stripe, const std::string& digest);
  void remember(const std::string& digest, const std::string& id);

  const runtime::clock& time_;
  std::mutex guard_;
  std::map<std::string, std::string> known_;  ///< ids by digest
  std::deque<std::string> by_age_;
};

}  // namespace bv::stripe
