#pragma once

#include <map>
#include <optional>

#include "protocols/mqtt/domain/broker/environment.hpp"
#include "protocols/mqtt/domain/server/held_messages.hpp"

namespace bv::mqtt {

/// A QoS 1 or 2 message on its way to a client.
struct flight {
  broker::delivery delivery;
  message_ptr message;  ///< null if it is no longer known
  bool duplicate = false;
  std::function<void()> on_acknowledged = {};
  bool is_unsaved = false;  ///< it has one of the `eager_ids`, which the store does not know yet
};

/// The bytes and the unacknowledged messages for one client, within the limits of its CONNECT (MQTT 5, section 4.9).
class outbox {
 public:
  /// Above this, QoS 1 and 2 messages and retained messages wait.
  static constexpr std::size_t paced_bytes_max = std::size_t{256} << 10U;

  /// Both must outlive it.
  outbox(const runtime::clock& clock, server_counters& counts) : clock_(clock), counts_(counts) {}

  void configure(const connect_packet& connect);
  [[nodiscard]] bytes& data() { return data_; }
  [[nodiscard]] std::size_t size_bytes() const { return data_.size(); }
  [[nodiscard]] bool has_room() const { return data_.size() < paced_bytes_max; }
  /// The messages that may be added before some are acknowledged.
  [[nodiscard]] std::size_t free_slots(std::size_t window) const { return window - std::min(window, flights_.size()); }
  [[nodiscard]] std::size_t window() const { return window_; }
  /// A reason string as a property, if the client takes it.
  [[nodiscard]] bytes explanation(std::string_view detail) const;

  [[nodiscard]] bool fits(std::size_t packet_bytes) const { return packet_bytes <= packet_size_bytes_max_; }

  /// Drops the message if more than `backlog_bytes_max` are unsent.
  void send_unacknowledged(const message_view& message, std::span<const std::uint32_t> identifiers,
                           std::size_t backlog_bytes_max);
  /// The QoS 0 messages that wait for the others. The outbox releases them as it sends those, unless it is told not to.
  [[nodiscard]] held_messages& held() { return held_; }
  void keep_held(bool keeps) { keeps_held_ = keeps; }
  [[nodiscard]] bool keeps_held() const { return keeps_held_; }
  void release_held();
  /// A QoS 0 message is sent at once. One without a packet identifier gets one of the `unstored_ids` or `eager_ids`.
  void add(flight message);
  [[nodiscard]] bool has_unsent() const { return sent_ < flights_.size(); }
  /// The unacknowledged deliveries that were unsaved. They are no longer.
  std::vector<broker::delivery> take_unsaved();
  /// Sends what the window allows.
  void send_waiting();

  /// Null if no such message was sent.
  flight* find_sent(std::uint16_t packet_id);
  void complete(std::uint16_t packet_id);
  /// The identifiers of stored deliveries that were completed since the last call.
  std::vector<std::uint16_t> take_completed() { return std::exchange(completed_, {}); }

 private:
  /// False if the message is too large for the client.
  bool write(publish_packet packet);
  /// False if the message has expired or is too large.
  bool write(const flight& message);
  /// As write(), between the held messages before and after it.
  bool write_in_order(const flight& message);
  std::uint16_t take_packet_id();
  std::uint16_t take_eager_id();
  void finish(std::size_t index);

  const runtime::clock& clock_;
  server_counters& counts_;
  bytes data_;
  fifo<flight> flights_;  ///< the first `sent_` were sent
  std::size_t sent_ = 0, window_ = 1;
  std::vector<std::uint16_t> completed_, free_packet_ids_;
  std::map<std::string, std::uint16_t, std::less<>> aliases_;
  std::uint32_t packet_size_bytes_max_ = UINT32_MAX;
  std::uint16_t aliases_max_ = 0, last_packet_id_ = unstored_ids.first - 1;
  std::uint16_t last_eager_id_ = 0, next_used_eager_id_ = 0;
  held_messages held_;
  bool keeps_held_ = false;
  version protocol_ = version::v3_1_1;
};

}  // namespace bv::mqtt
