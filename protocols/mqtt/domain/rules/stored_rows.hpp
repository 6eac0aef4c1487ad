// The rows of a partition. They are in the per-shard read model `mqtt_rows`, after the prefix `TENANT/PARTITION/`.
//
//   #                    the number of the last RowsChanged that the read model has applied
//   s CLIENT             a parked session
//   r TOPIC              a retained message
//   q OWNER              the stored queue of a diverted session or group: its positions in streams
//   h f FILTER           the stream of a filter: its messages for all stored queues that have the filter
//   h p NUMBER           the stream of one queue's spilled messages
//   m STREAM INDEX       a message of a stream
//   b SEQUENCE           the contents of a message that is in several streams, and
//   c SEQUENCE           the number of these
//   d TIME KEY           the row with that key is due then; for a message, it has the key of its stream
//   u PRINCIPAL          what counts towards a principal's quotas
//   x                    the shapes of the filters
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/entity_key.hpp"
#include "protocols/mqtt/domain/contracts/broker.hpp"
#include "storage/coding.hpp"

namespace bv::mqtt {

inline constexpr std::string_view rows_model = "mqtt_rows";

namespace row_key {

inline constexpr char session_kind = 's', retained_kind = 'r', stream_kind = 'h', message_kind = 'm', due_kind = 'd';
inline constexpr bytes_view progress = "#", shapes = "x", filter_stream_prefix = "hf";

inline bytes prefix_of(const entity_key& partition) {
  return bytes(partition.tenant()).append("/").append(partition.id()).append("/");
}
inline bytes with_number(bytes key, std::uint64_t number) {
  storage::put_key64(key, number);
  return key;
}

inline bytes session(std::string_view client_id) { return bytes(1, session_kind).append(client_id); }
inline bytes retained(std::string_view topic) { return bytes(1, retained_kind).append(topic); }
inline bytes session_queue(std::uint64_t session) { return with_number("qs", session); }
inline bytes group_queue(std::string_view filter) { return bytes("qg").append(filter); }
inline bytes filter_stream(std::string_view filter) { return bytes(filter_stream_prefix).append(filter); }
inline bytes spill_stream(std::uint64_t number) { return with_number("hp", number); }
inline bytes message(std::uint64_t stream, std::uint64_t index) { return with_number(with_number("m", stream), index); }
inline bytes contents(std::uint64_t sequence) { return with_number("b", sequence); }
inline bytes references(std::uint64_t sequence) { return with_number("c", sequence); }
inline bytes usage(std::string_view principal) { return bytes("u").append(principal); }
inline bytes due(timestamp at, bytes_view key) {
  return with_number(bytes(1, due_kind), static_cast<std::uint64_t>(at.ns)).append(key);
}

}  // namespace row_key

/// Messages with the indexes from `first` to before `end`. Each reader has a position, and is counted there: in the
/// message, in `behind` or in `at_end`. So the first message is needed exactly if one of the first two counts is set.
struct stream_row {
  std::uint64_t number = 0, first = 0, end = 0, size_bytes = 0;
  std::uint64_t subscriptions = 0;  ///< that are routed, including those of sessions that are not diverted
  std::uint64_t readers = 0;        ///< that get new messages
  std::uint64_t behind = 0;         ///< readers whose next message was dropped; they continue with the first
  std::uint64_t at_end = 0;
  std::string quota;  ///< of all its readers; empty if they differ

  [[nodiscard]] bool is_unused() const { return first == end && subscriptions == 0 && readers == 0 && behind == 0; }
};

struct message_row {
  std::uint64_t readers = 0;  ///< that will read it next
  std::uint64_t size_bytes = 0;
  bool is_shared = false;  ///< its topic, payload and properties are in a row of their own
  broker::entry entry;

  /// It has expired behind a valid message, and only keeps the indexes of its stream consecutive.
  [[nodiscard]] bool is_placeholder() const { return size_bytes == placeholder_bytes; }
  static constexpr std::uint64_t placeholder_bytes = 16;
};

/// Where a queue stands in the stream of a filter.
struct stream_position {
  std::uint64_t next = 0;
  /// Set once the subscription has ended. The queue keeps the messages before `end`, with its options.
  std::optional<broker::subscription> ended = {};
  std::uint64_t end = UINT64_MAX;

  [[nodiscard]] std::uint64_t first_in(const stream_row& stream) const { return std::max(next, stream.first); }
  [[nodiscard]] std::uint64_t count_in(const stream_row& stream) const {
    return std::max(first_in(stream), std::min(end, stream.end)) - first_in(stream);
  }
};

struct queue_row {
  std::uint64_t spill_stream = 0;                                      ///< 0: it has none
  std::multimap<std::string, stream_position, std::less<>> positions;  ///< by filter; at most one has not ended

  [[nodiscard]] bool is_unused() const { return spill_stream == 0 && positions.empty(); }
};

struct usage_row {
  std::uint64_t session_bytes = 0, retained_bytes = 0, queued_bytes = 0;

  [[nodiscard]] bool is_unused() const { return session_bytes == 0 && retained_bytes == 0 && queued_bytes == 0; }
};

bytes to_row(const stream_row& row);
bytes to_row(const message_row& row);
bytes to_row(const queue_row& row);
bytes to_row(const usage_row& row);
bytes to_row(std::uint64_t number);
/// An empty input gives the default.
void from_row(bytes_view stored, stream_row& row);
void from_row(bytes_view stored, message_row& row);
void from_row(bytes_view stored, queue_row& row);
void from_row(bytes_view stored, usage_row& row);
void from_row(bytes_view stored, std::uint64_t& number);

template <class Row>
Row row_from(const std::optional<bytes>& stored) {
  Row row{};
  if (stored) from_row(*stored, row);
  return row;
}

/// Adds a change to RowsChanged.rows. Without a value, the row is removed.
void append_change(bytes& changes, bytes_view key, const std::optional<bytes>& value);

/// Calls `visit(key, std::optional<bytes_view>)` for each change. False if they are malformed.
template <class Visit>
bool for_each_change(bytes_view changes, Visit visit) {
  for (storage::decoder fields(changes); !fields.rest.empty();) {
    const auto key = fields.prefixed();
    const auto value = fields.varint() == 0 ? std::nullopt : std::optional(fields.prefixed());
    if (!fields.ok) return false;
    visit(key, value);
  }
  return true;
}

}  // namespace bv::mqtt
