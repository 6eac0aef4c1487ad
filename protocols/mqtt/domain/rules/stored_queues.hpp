// The queues of diverted sessions and groups, as rows. A message is stored once for each filter that it matches,
// however many queues have that filter. A queue is a position in each of these streams, and before them, a stream of
// its own with the messages that it had in memory.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "protocols/mqtt/domain/rules/filter_shapes.hpp"
#include "protocols/mqtt/domain/rules/row_map.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"

namespace bv::mqtt {

/// Adds to the event's count of that kind and name.
void add_notice(broker::applied& event, broker::notice_kind kind, std::string_view name, std::uint64_t count = 1);

/// For one decision. A queue is named by its row's key.
class stored_queues {
 public:
  /// A stream in which a queue has found a message.
  using source = std::pair<std::string_view, const stream_position*>;
  /// How a queue's owner wants a message. False if it does not.
  using chooser = std::function<bool(broker::entry&, std::span<const source>)>;

  /// All must outlive it.
  stored_queues(row_map& rows, broker::row_state& totals, row_cache<usage_row>& usage, filter_shapes& shapes,
                broker::applied& event)
      : rows_(rows), totals_(totals), usage_(usage), shapes_(shapes), event_(event), streams_(rows), queues_(rows) {}

  /// Counts a routed subscription.
  void change_route(std::string_view filter, bool added);
  /// From now on, the queue gets the messages of the filter.
  void join(const bytes& queue, std::string_view filter, const std::string& quota);
  /// The queue keeps what it has of the subscription, and gets no more. `name` is its owner's.
  void leave(const bytes& queue, std::string_view name, const broker::subscription& subscription);
  /// Removes a queue with its messages.
  void close(const bytes& queue);

  /// Stores a message for the queues whose filters match. Beyond a limit, their oldest messages are dropped.
  void append(const broker::message& message, const message_origin& origin);
  /// Puts older messages in front of a queue. `name` is its owner's.
  void prepend(const bytes& queue, std::string_view name, const std::string& quota,
               const std::vector<broker::entry>& entries);
  /// Takes the oldest messages, and fills `entries` and `exhausted`. An exhausted queue is closed.
  void take(const bytes& queue, std::string_view name, broker::fetch& request, const chooser& choose);
  /// Removes messages that no reader needs from the stream with this key. The timer continues if there are many.
  void trim(const bytes& stream_key);
  /// Frees the space of an expired message, wherever it is in its stream.
  void expire(const bytes& stream_key, bytes_view message_key);

  /// Writes what is cached, and returns the routes that have changed.
  std::vector<broker::route> flush();

 private:
  struct stream_reader;
  using position_iterator = decltype(queue_row::positions)::iterator;

  void remove_position(queue_row& queue, position_iterator position);
  message_row read(const stream_row& stream, std::uint64_t index);
  /// With its contents.
  broker::entry entry_of(message_row row);
  void write(const bytes& stream_key, std::uint64_t index, const message_row& row);
  void count_bytes(stream_row& stream, std::uint64_t added, std::uint64_t removed);
  /// Releases all that a message has besides its row.
  void release(stream_row& stream, std::uint64_t index, const message_row& row);
  void remove_first(stream_row& stream, const message_row& first);
  void count_reader(stream_row& stream, std::uint64_t position, bool added);
  void set_quota(stream_row& stream, const std::string& quota);
  [[nodiscard]] bool exceeds_quota(const stream_row& stream, std::size_t added_bytes);
  void enforce_limits(stream_row& stream, std::string_view filter);
  /// Why a message is no longer delivered; nothing if it is.
  [[nodiscard]] std::optional<broker::notice_kind> lapse_of(const broker::sequenced& message) const;

  row_map& rows_;
  broker::row_state& totals_;
  row_cache<usage_row>& usage_;
  filter_shapes& shapes_;
  broker::applied& event_;
  row_cache<stream_row> streams_;
  row_cache<queue_row> queues_;
  std::vector<broker::route> routes_;
  bool shapes_changed_ = false;
};

}  // namespace bv::mqtt
