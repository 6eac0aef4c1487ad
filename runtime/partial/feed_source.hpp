// The sending end of feeds. A node that does not hold a shard subscribes to it at a replica, normally the leader. The
// replica sends it the shard's position and leader, and the committed events that pass its filter.
//
// One frame has the parts of all shards for one node. Frames are `interval` apart, except for prompt events and when the
// subscriber is about to wait for an index. Nothing is sent while the link has a backlog. A subscriber that is far behind
// gets a part that skips, and its readers fetch pages at their own pace. So a feed needs no acknowledgements, and holds
// nothing back at the replica.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "base/schema/cluster/frames.hpp"
#include "runtime/partial/event_coding.hpp"
#include "runtime/partial/shard_holdings.hpp"

namespace bv::runtime {

/// Threads: any. All work runs through `schedule`.
class feed_source {
 public:
  static constexpr duration prompt_interval = std::chrono::milliseconds{2};

  struct environment {
    event_log& log;
    shard_holdings& holdings;
    std::function<bool()> is_usable;  ///< false in quarantine
    /// Stamps and sends the frame. False if it was dropped, as on a link with a backlog.
    std::function<bool(node_id, frames::frame&)> send;
    /// Runs the actions one at a time, on an actor that may wait for the disk.
    std::function<void(duration delay, std::function<void()>)> schedule;
    std::function<duration()> interval;
  };
  explicit feed_source(environment around);

  void on_subscribe(node_id from, storage::shard_id shard, frames::subscribe request);
  void on_link_down(node_id peer);
  /// Sends what the node lacks now.
  void flush(node_id to);

 private:
  /// A part skips if it would have more events or payload to look at, or more bytes.
  static constexpr std::uint64_t part_events_max = 16'384;
  static constexpr std::size_t scanned_bytes_max = std::size_t{8} << 20;
  static constexpr std::size_t part_bytes_max = std::size_t{1} << 20, frame_bytes_max = std::size_t{4} << 20;

  struct subscription {
    std::shared_ptr<const feed_filter> filter;  ///< null if the subscriber has yet to send it
    storage::event_offset after;
    std::uint64_t index = 0, leader = 0;  ///< as last sent
    bool needs_response = true;
    timestamp unchecked_stamp = {};  ///< that the subscriber has at `after`, until it was compared
  };
  struct subscriber {
    std::map<storage::shard_id, subscription> shards;
    bool was_flushed = false;  ///< since the last round
  };

  void subscribe(node_id from, storage::shard_id shard, const frames::subscribe& request);
  void update_watched_shards();
  void on_change(const event_kinds& kinds);
  void run_round(bool is_prompt);
  [[nodiscard]] bool has_news(storage::shard_id shard, const subscription& subscribed) const;
  /// Returns whether there was anything to send.
  bool send_parts(node_id to, subscriber& receiver, bool needs_prompt_events);
  frames::feed_part make_part(storage::shard_id shard, const subscription& subscribed, std::size_t size_bytes_max);
  bool read_events(frames::feed_part& part, const feed_filter& filter, std::size_t size_bytes_max);

  const environment around_;
  std::map<node_id, subscriber> subscribers_;
  std::atomic<bool> has_subscribers_{false}, has_prompt_kinds_{false};
  std::atomic<bool> is_round_scheduled_{false}, is_prompt_round_scheduled_{false}, has_prompt_change_{false};
  std::mutex prompt_mutex_;
  event_kinds prompt_kinds_;  ///< of all subscriptions
};

}  // namespace bv::runtime
