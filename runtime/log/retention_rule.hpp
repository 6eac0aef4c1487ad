#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/time.hpp"

namespace bv::runtime {

/// How long the log keeps the events of an aggregate type. `[retention] keep` sets the first two members; a domain may
/// set all of them for its own types (domain::retention).
struct retention_rule {
  std::string type;
  duration keep{};
  /// Replaces a longer `[retention] way_back` while the type exceeds the size limit of its first rule in a shard.
  std::optional<duration> way_back = {};
  /// If the records that the rule covers exceed this size in a shard's log, the oldest expire before `keep`. They still
  /// wait for `way_back` and for subscriptions. 0: no limit.
  std::uint64_t size_bytes_max = 0;
  /// The kinds of events that the rule covers; empty: all. Only a record's leading events can be dropped, so a decision
  /// returns its events in the order in which they expire, and a longer rule also lists the kinds of the shorter ones.
  std::vector<std::uint16_t> ordinals = {};
  /// Distinguishes the stored cursors of a type's rules. Empty for the shortest rule.
  std::string name = {};
  /// An encoded command that the entity executes directly before its state is written; empty: none. If it is rejected
  /// as `overloaded`, the next round tries again.
  bytes before_state = {};
  bool built_in = false;  ///< declared by a domain; the application sets it
  /// A state replaces only the records that it has released: see aggregate_type::needs_events_after().
  bool awaits_release = false;

  friend bool operator==(const retention_rule&, const retention_rule&) = default;
};

}  // namespace bv::runtime
