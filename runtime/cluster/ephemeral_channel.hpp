#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

#include "runtime/cluster/interconnect.hpp"
#include "runtime/metrics.hpp"

namespace bv::runtime {

namespace frames {
struct ephemeral;
struct interest;
}  // namespace frames

/// Publish and subscribe across the cluster, for messages that may be lost: presence, typing, MQTT QoS 0. A message is
/// not stored, and reaches a subscriber at most once. The messages of one publishing thread stay in order.
///
/// Each node announces the topics that it has subscribers for: the full set when a link comes up, then the changes.
/// A message is sent only to the nodes that announced a match, so a new subscription misses what other nodes publish
/// before its announcement arrives. Threads: any.
class ephemeral_channel {
 public:
  static constexpr std::size_t topic_bytes_max = 256;
  static constexpr std::size_t payload_bytes_max = std::size_t{64} << 10;
  static constexpr std::size_t subscriptions_max = 100'000;  ///< on one node

  /// Runs on the publisher's thread or the links' thread, possibly on several at once. Must not block. May use the
  /// channel.
  using handler = std::function<void(std::string_view topic, bytes_view payload)>;
  /// Unsubscribes when its last copy is destroyed; may outlive the channel. It does not wait for a delivery that is in
  /// progress on another thread, so the handler must own what it uses, or hold a weak pointer to it.
  using subscription = std::shared_ptr<const void>;

  /// `net` is null on a single node. It must outlive the channel.
  explicit ephemeral_channel(interconnect* net = nullptr);
  ~ephemeral_channel();
  ephemeral_channel(const ephemeral_channel&) = delete;
  ephemeral_channel& operator=(const ephemeral_channel&) = delete;

  /// Calls the local subscribers before it returns. A dropped message is no error.
  /// Errors: `bad_topic` (empty, too long, or with a zero byte), `payload_too_large`.
  result<void> publish(std::string_view topic, bytes_view payload);
  /// Errors: `bad_topic`, `too_many_subscriptions`.
  result<subscription> subscribe(std::string_view topic, handler on_message);
  /// As subscribe(), for all topics that start with `prefix`, which may be empty.
  result<subscription> subscribe_prefix(std::string_view prefix, handler on_message);
  [[nodiscard]] ephemeral_counts counts() const;

  // Called by shard_links.

  void on_link_up(node_id peer);
  void on_link_down(node_id peer);
  void on_frame(node_id from, const frames::interest& change);
  void on_frame(const frames::ephemeral& message);
  /// Sends the full set of topics to each node whose link rejected an announcement. Call it once a second.
  void repair_interest();

 private:
  struct state;
  std::shared_ptr<state> state_;
};

}  // namespace bv::runtime
