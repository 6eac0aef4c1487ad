#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/log/event_kinds.hpp"
#include "runtime/log/retention_rule.hpp"
#include "storage/batch.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

class aggregate_type;
class event_log;
class projection;
struct retention_hold;

struct retention_options {
  std::vector<retention_rule> rules;  ///< of all other types events are kept for ever
  /// Records go once the state that stands for them is so old:
  /// a backup can still be restored to any moment of that time.
  duration way_back = std::chrono::hours{24};
  /// Between two looks at what has come of age; less if something is kept for less.
  duration rest = std::chrono::minutes{1};
};

/// Whether the rules can be kept. A read model is computed anew from the first event when its rules
/// change, so the types that it follows never expire, unless it tolerates
/// retention. Saga runs must be kept for `remember_for`. Errors: `retention_impossible`, `unknown_type`.
result<void> check_retention(std::span<const retention_rule> rules,
                             std::span<const std::shared_ptr<const aggregate_type>> types,
                             std::span<const std::shared_ptr<const projection>> projections,
                             duration remember_for = {});

/// Names of the journal's cursors that say how far a shard's log has been dealt
/// with; they count batches. Up to the first every entity of the type has its state
/// in the log behind its records, up to the second those records are dropped.
std::string states_cursor(std::string_view type);
std::string dropped_cursor(std::string_view type);

/// A subscription that follows some type: records wait for it.
struct log_follower {
  std::string name;
  std::vector<event_interest> wanted;
  std::vector<storage::event_offset> passed = {};  ///< by shard; if empty, the journal has a cursor of that name
};

/// A follower that stands directly before each shard's first held event, or at its end if there is none. The reader
/// therefore need not store a new position when it has only passed events that it does not want.
result<log_follower> follower_of(const retention_hold& hold, event_log& log);

/// What all followers of the type have dealt with, as far as this node knows: the next leader continues from there.
result<storage::event_offset> passed_by_followers(storage::journal& log, storage::shard_id shard,
                                                  std::span<const log_follower> followers, std::string_view type);

/// A saga run that has expired, and a time at or after its start: see projection::remove_expired_run().
struct expired_run {
  entity_key key;
  timestamp until;
};

/// What one step of a pass over a shard's log has found or done.
struct retention_step {
  bool more = false;  ///< another page may have something
  std::vector<entity_key> without_state = {};
  bool over_limit = false;  ///< the log still has records that exceed the size limit
  std::uint64_t freed_bytes = 0;
  storage::log_index through = {};  ///< records were dropped up to there
};

}  // namespace bv::runtime
