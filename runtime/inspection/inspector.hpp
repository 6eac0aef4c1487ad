#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/gateway.hpp"
#include "runtime/inspection/trace_search.hpp"
#include "runtime/limits.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

class shard_calls;
struct stored_reads;

struct listed_entity {
  entity_key key;
  std::uint64_t version = 0;
};

/// In the order of ids. It may have fewer than were asked for although there are more.
struct entity_page {
  std::vector<listed_entity> entities;
  std::string next_after;  ///< empty: there are no more
};

/// What one event has made of a state. Both are messages of the contract's State.
struct state_change {
  std::optional<bytes> before;  ///< nothing at version 0, and if retention has dropped what it would be computed from
  bytes after;
};

/// What would come of a command.
struct trial {
  entity_view before;
  result<std::vector<encoded_event>> events;  ///< or why the rules refuse
  entity_view after;
};

/// Looks into what a node has committed, for people who want to understand it. It reads the store and runs the pure
/// rules on copies: no shard hears of it, no entity is woken, and nothing is written. Shards that the node does not hold are
/// read on a replica. gateway::when_current() comes first where nothing may be missed.
///
/// Threads: any. Each call blocks, on the disk, a replica or a remote handler. Errors of all: `unknown_type`,
/// `shard_unavailable`, and the store's.
class inspector {
 public:
  /// All of it must outlive the inspector.
  struct environment {
    storage::store& store;
    event_log& log;
    const std::map<std::string, std::shared_ptr<const aggregate_type>, std::less<>>& types;
    const facts& known;
    const clock& time;
    const limits& bounds;
  };
  explicit inspector(const environment& around) : around_(around) {}
  /// Before the first call. `calls` is null if the node is alone.
  void connect(shard_calls* calls);

  /// Those of a type whose ids begin with `prefix` and come after `after`. It costs `count_max` rows of each shard's
  /// index, however many entities there are.
  [[nodiscard]] result<entity_page> list(std::string_view tenant, std::string_view type, std::string_view prefix,
                                         std::string_view after, std::size_t count_max) const;

  /// 0 if it has no events or is deleted.
  [[nodiscard]] result<std::uint64_t> version_of(const entity_key& who) const;
  [[nodiscard]] result<entity_view> state_of(const entity_key& who) const;

  /// As today's rules make it of the events up to `version`. Errors: `version_unknown`, and those of read_past().
  [[nodiscard]] result<state_change> state_at(const entity_key& who, std::uint64_t version) const;

  /// Decides as the entity would now. Its chance is not that of the real decision.
  [[nodiscard]] result<trial> try_out(const command_request& request) const;

  [[nodiscard]] result<trace_found> find_trace(const trace_question& asked) const;

 private:
  const environment around_;
  std::shared_ptr<const stored_reads> stored_;
};

}  // namespace bv::runtime
