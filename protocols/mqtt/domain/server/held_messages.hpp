// QoS 0 takes a shorter way than the other levels, and would overtake them: a device's announcement would arrive before
// its own will. So a QoS 0 message waits until the earlier messages of its publisher's partition have been sent.
#pragma once

#include <functional>
#include <vector>

#include "protocols/mqtt/domain/broker/router.hpp"

namespace bv::mqtt {

/// The waiting QoS 0 messages of one client. Stored messages are named by queued_message::source.
class held_messages {
 public:
  using sender = std::function<void(const message_view&, std::span<const std::uint32_t> identifiers)>;

  /// The client will get this message.
  void on_routed(std::uint64_t source);
  /// It has got this one, and any earlier one of the same partition that it will ever get.
  void on_sent(std::uint64_t source);
  /// It has got all that were routed.
  void on_all_sent();

  [[nodiscard]] bool empty() const { return size_bytes_ == 0; }
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  [[nodiscard]] bool must_wait(std::uint16_t partition) const;
  void add(std::uint16_t partition, const message_view& message, std::span<const std::uint32_t> identifiers,
           duration now);

  /// Sends those whose earlier messages have been sent.
  void release(const sender& send);
  /// Sends the oldest regardless of their order, while they were added before `time` or exceed the size.
  void release_overdue(duration time, std::size_t size_bytes_max, const sender& send);

 private:
  struct held {
    broker::message message;
    std::vector<std::uint32_t> identifiers;
    std::uint64_t after;
    duration since;
  };
  struct lane {
    std::uint16_t partition = 0;
    std::uint64_t routed = 0, sent = 0;
    fifo<held> messages = {};
  };

  lane& lane_of(std::uint16_t partition);
  void send_first(lane& from, const sender& send);

  std::vector<lane> lanes_;
  std::size_t size_bytes_ = 0;
};

}  // namespace bv::mqtt
