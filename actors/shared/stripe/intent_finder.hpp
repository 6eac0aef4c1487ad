// Sagas know a payment by our id, Stripe by one that it chooses, and the answer that tells it may be lost. So the way
// from one to the other needs no memory of ours:
//
//   the search by metadata     knows all but the newest: it trails by a minute, in an outage by up to an hour
//   the list of the newest     never trails, and is too long to be read whole
//   the idempotency key        makes "create" answer the same PaymentIntent again, for 24 hours
//
// What this process has learnt only saves it the asking.
#pragma once

#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "actors/shared/stripe/intent.hpp"

namespace bv::stripe {

/// Threads: any that may wait.
class intent_finder {
 public:
  struct finding {
    std::optional<std::string> id;
    bool sure = true;  ///< false: it may be among the newest, of which there are too many
  };

  struct strategy {
    bool is_recent = false;  ///< the search probably does not know it yet, so the list is read first
    int pages_max = 3;       ///< of the list
  };

  /// `time` must outlive it.
  explicit intent_finder(const runtime::clock& time) : time_(time) {}

  result<finding> find(session& stripe, const payment_name& of) { return find(stripe, of, strategy{}); }
  result<finding> find(session& stripe, const payment_name& name, strategy lookup);

  /// The id of the payment's PaymentIntent, which is made unless it was within the last 24 hours. Making it holds no money.
  result<std::string> make(session& stripe, const payment_name& of, const common::money& amount);

  /// The cache of Stripe's IDs. The key of a PaymentIntent is its payment's digest.
  void remember(const std::string& key, const std::string& id);
  std::optional<std::string> recall(const std::string& key);

 private:
  result<finding> find_in_newest(session& stripe, const std::string& digest, int pages_max);

  const runtime::clock& time_;
  std::mutex guard_;
  std::map<std::string, std::string> known_;  ///< ids by digest
  std::deque<std::string> by_age_;
};

}  // namespace bv::stripe
