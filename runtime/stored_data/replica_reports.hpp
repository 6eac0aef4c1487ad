#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <tuple>

#include "runtime/log/retention.hpp"
#include "runtime/log/subscription.hpp"
#include "runtime/partial/shard_read.hpp"
#include "runtime/stored_data/erasure_pass.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

/// The oldest event that a subscription has not handled.
struct subscription_lag {
  bool is_known = true;
  std::optional<timestamp> oldest = {};
  std::string laggard = {};

  void add(const subscription_lag& other);
};

/// Adds one subscription's lag in one shard. No event up to `searched` is pending, before and after the call.
result<void> add_subscription_lag(subscription_lag& lag, storage::journal& journal, event_log& log,
                                  const event_handler& handler, storage::shard_id shard,
                                  storage::event_offset& searched);

struct deletions_page {
  storage::event_offset through;
  bool has_deletions = false, more = false;
};

inline auto call_fields(subscription_lag& lag) { return std::tie(lag.is_known, lag.oldest, lag.laggard); }
inline auto call_fields(deletions_page& page) { return std::tie(page.through, page.has_deletions, page.more); }

/// What retention must know of a shard that the node does not hold.
struct replica_reports {
  /// All that it refers to must stay valid until the node stops.
  struct environment {
    storage::store& store;
    event_log& log;
    event_log& subscribed_log;
    std::span<const std::shared_ptr<event_handler>> handlers;
    contract_list erasable;
  };
  replica_reports(const environment& env, shard_calls* calls);

  /// Of all subscriptions.
  shard_read<std::tuple<>, subscription_lag> lag;
  /// Looks for deleting events after an offset, up to the first one that is later than a moment.
  shard_read<std::tuple<storage::event_offset, timestamp>, deletions_page> deletions;
};

}  // namespace bv::runtime
