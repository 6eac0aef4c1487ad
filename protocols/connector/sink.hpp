#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "base/time.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::connector {

/// One event, ready to be sent. It and its texts stay valid until the sink has returned its outcome from poll(), or
/// until the sink's destructor has returned. A sink therefore needs no copy, and any thread may read it.
struct message {
  std::string_view id;           ///< "3-1041": the same in every delivery
  std::string_view tenant;       ///< "default"
  std::string_view key;          ///< "order/o-17": the entity, and the partition key
  std::string_view entity_type;  ///< "order"
  std::string_view type;         ///< "ecommerce.order.paid.v1"
  std::string_view body;
  std::string_view traceparent, correlation_id;  ///< may be empty
  std::uint64_t version = 0;                     ///< of the entity
  timestamp time;
  storage::shard_id shard = {};
  storage::event_offset offset = {};
  std::string_view tracestate = {};
};

/// An event that is about to be rendered.
struct outgoing_event {
  const runtime::borrowed_event& logged;
  const schema::aggregate_contract& contract;
  std::string_view id, type;
  bytes_view payload;  ///< with its fields decrypted or emptied
};
/// Appends a message's body.
using body_writer = std::function<result<void>(std::string& out, const outgoing_event& event)>;

/// What a database stores in the same transaction as its messages. A new database has cursors without offsets.
struct sink_position {
  runtime::log_cursor cursor;  ///< the database has every selected event up to here
  /// It has no event after this, so only a message up to here can be a repetition. It is never before `cursor`.
  runtime::log_cursor written;
  /// One event that the database has. Another log has another time for that ID.
  std::string event_id = {};
  timestamp event_time = {};

  friend bool operator==(const sink_position&, const sink_position&) = default;
};

enum class verdict : std::uint8_t {
  delivered,  ///< the broker has confirmed it
  /// This event may succeed later. It is retried for 27 hours and then becomes a dead letter. Its entity's later events
  /// wait, except for those that the sink already has.
  retry,
  rejected,  ///< this event can never succeed, for example because it is too large: it becomes a dead letter
};

struct outcome {
  const message* sent = nullptr;
  verdict result = verdict::delivered;
  std::string reason = {};  ///< unless it was delivered
};

enum class sink_state : std::uint8_t {
  connecting,
  ready,        ///< only in this state is it given messages
  unavailable,  ///< it keeps its messages, and recovers by itself
  /// It is destroyed, and a new one is made after a backoff. Delivery resumes from the first message without an
  /// outcome. Nothing is abandoned.
  failed,
};

struct sink_status {
  sink_state state = sink_state::ready;
  /// Why it is `unavailable` or has `failed`. Operators see both texts, so they must contain no secret.
  std::string code = {}, detail = {};
  /// What a database has stored. Its sink reports this once, and stays `connecting` until it has executed a commit().
  std::optional<sink_position> stored = {};
};

/// One session with a broker. All calls, including the factory and the destructor, are made on the connector's own
/// thread. Only the factory and the destructor may block, and only briefly.
class sink {
 public:
  virtual ~sink() = default;
  /// Accepts all of the messages, which are in order per entity. The span itself is valid only during the call.
  virtual void send(std::span<const message* const> batch) = 0;
  /// Appends the outcomes since the last call: at most one for each message, in any order.
  virtual sink_status poll(std::vector<outcome>& outcomes) = 0;
  /// Only for a sink that has reported a stored position. It stores this position and all messages sent so far in one
  /// transaction, and fails if the database no longer has the previous position. It may combine several commits.
  /// If `written` moves back, a restore has undone the events after it, and the sink deletes them.
  virtual void commit(const sink_position&) {}
};

/// Makes a sink. It calls `wake`, on any thread and until its destructor returns, when poll() has something new. An
/// error counts as a sink that has failed.
using sink_factory = std::function<result<std::unique_ptr<sink>>(std::function<void()> wake)>;

struct sink_limits {
  /// Whether the broker receives an entity's messages in the order of send(). If not, each entity has at most one
  /// message in flight, and there are at most 100 in all.
  bool keeps_order = true;
  /// Of the messages without an outcome. Their bodies can exceed `window_bytes` by one message.
  std::size_t window_messages = 16'384, window_bytes = std::size_t{16} << 20;
};

}  // namespace bv::connector
