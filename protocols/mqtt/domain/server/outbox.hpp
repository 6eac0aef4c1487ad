#pragma once

#include <map>
#include <optional>

#include "protocols/mqtt/domain/server/environment.hpp"
#include "protocols/mqtt/domain/server/router.hpp"

namespace bv::mqtt {

/// A QoS 1 or 2 message on its way to a client.
struct flight {
  broker::delivery delivery;
  message_ptr message;  ///< null if it is no longer known
  bool duplicate = false;
  std::function<void()> on_acknowledged = {};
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

  /// Drops the message if more than `backlog_bytes_max` are unsent.
  void send_unacknowledged(const message_view& message, std::span<const std::uint32_t> identifiers,
                           std::size_t backlog_bytes_max);
  /// A QoS 0 message is sent at once. One without a packet identifier gets one that is not stored.
  void add(flight message);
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
  std::uint16_t take_packet_id();
  void finish(std::size_t index);

  const runtime::clock& clock_;
  server_counters& counts_;
  bytes data_;
  fifo<flight> flights_;  ///< the first `sent_` were sent
  std::size_t sent_ = 0, window_ = 1;
  std::vector<std::uint16_t> completed_, free_packet_ids_;
  std::map<std::string, std::uint16_t, std::less<>> aliases_;
  std::uint32_t packet_size_bytes_max_ = UINT32_MAX;
  std::uint16_t aliases_max_ = 0, last_packet_id_ = stored_packet_id_max;
  version protocol_ = version::v3_1_1;
};

}  // namespace bv::mqtt
