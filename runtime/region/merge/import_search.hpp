#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "runtime/log/event_log.hpp"
#include "runtime/region/merge/import_record.hpp"

namespace bv::storage {
class journal;
}

namespace bv::runtime {
class shard_calls;
}

namespace bv::runtime::region {

/// Looks for earlier imports in this node's copy of the primary's log, because an entity forgets their command IDs.
///
/// An entity's records are imported in order. The search for one therefore continues where the search for the previous
/// one ended, and the first starts at the time of its record. Blocks on the disk. Threads: one at a time.
class import_search {
 public:
  /// How far the primary's clock may be behind the clock that dated a record.
  static constexpr duration clock_offset_max = std::chrono::minutes{5};
  /// For one search.
  static constexpr std::uint64_t events_max = 65'536;

  import_search(event_log& events, storage::journal& journal) : events_(events), journal_(journal) {}

  /// Whether the record was imported at or before `version` of its entity. False if that cannot be determined.
  /// `searched` belongs to the record, and keeps the version at which its last search ended.
  /// Error `mirror_behind`: this node does not have `version` yet.
  result<bool> contains(const entity_key& entity, const import_record& record, std::uint64_t version,
                        std::optional<std::uint64_t>& searched);
  /// The next search of each entity starts at the time of its record.
  void reset() { searched_.clear(); }

  /// Lets nodes that do not hold a shard search this node's log. The references must stay valid until the node stops.
  static void serve(shard_calls& calls, event_log& events, storage::journal& journal);
  /// As contains(), on a replica of the entity's shard. Does not block, and calls `done` on any thread.
  /// Errors: those of shard_calls::call().
  void ask_replica(shard_calls& calls, const entity_key& entity, const import_record& record, std::uint64_t version,
                   std::function<void(result<bool>)> done) const;

 private:
  static constexpr std::uint64_t page_events_max = 1024;

  /// What identifies an import in the log.
  struct wanted_import {
    timestamp at;
    bytes_view first_payload;
    std::string command_id;
  };

  result<std::vector<logged_event>> read(const entity_key& entity, std::uint64_t after, std::uint64_t through);
  result<std::uint64_t> version_before(const entity_key& entity, timestamp time, std::uint64_t version);
  result<std::optional<std::uint64_t>> find(const entity_key& entity, const wanted_import& wanted,
                                            std::optional<std::uint64_t> after, std::uint64_t version);
  result<bool> has_command(const logged_event& event, const std::string& command_id);

  event_log& events_;
  storage::journal& journal_;
  std::map<entity_key, std::uint64_t> searched_;  ///< where each entity's last search ended
};

}  // namespace bv::runtime::region
