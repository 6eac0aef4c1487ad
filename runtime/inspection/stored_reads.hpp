#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "runtime/entities/entity.hpp"
#include "runtime/inspection/inspector.hpp"
#include "runtime/inspection/past.hpp"
#include "runtime/partial/shard_read.hpp"

namespace bv::runtime {

/// An entity as another node can rebuild it.
struct entity_copy {
  entity_past past;
  bool deleted = false;
  std::optional<remembered_command> command;  ///< the one that was asked for
};

inline auto call_fields(entity_past& past) { return std::tie(past.version, past.state, past.events); }
inline auto call_fields(entity_copy& copy) { return std::tie(copy.past, copy.deleted, copy.command); }
inline auto call_fields(remembered_command& command) {
  return std::tie(command.id.high, command.id.low, command.body_hash, command.at, command.reply, command.from_client);
}
inline auto call_fields(trace_found& found) { return std::tie(found.events, found.from, found.until); }
inline auto call_fields(logged_event& event) {
  return std::tie(event.shard, event.offset, event.entity, event.version, event.ordinal, event.payload, event.at,
                  event.principal, event.trace, event.correlation, event.stamp, event.epoch);
}

/// What the inspector needs of a shard's files. A replica only reads them: deciding, and asking a remote handler, may
/// have to wait for other nodes, so the node that was asked does that.
struct stored_reads {
  stored_reads(const inspector::environment& env, shard_calls* calls);

  /// By tenant, type, the ID after which they begin, and their number.
  shard_read<std::tuple<std::string, std::string, std::string, std::size_t>, std::vector<entity_key>> keys;
  /// As inspector::version_of().
  shard_read<std::vector<entity_key>, std::vector<std::uint64_t>> versions;
  /// By entity and command ID.
  shard_read<std::tuple<entity_key, std::string>, entity_copy> entity;
  /// By entity and version: as read_past(), from the version before if that is still possible.
  shard_read<std::tuple<entity_key, std::uint64_t>, entity_past> past;
  /// By the `id`, `near`, `events_max` and `read_bytes_max` of a trace_question.
  shard_read<std::tuple<std::string, timestamp, std::size_t, std::size_t>, trace_found> trace;
};

/// Error `unknown_type`.
result<const aggregate_type*> inspected_type(const inspector::environment& env, const entity_key& entity);

}  // namespace bv::runtime
