#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "runtime/mirror/log_source.hpp"
#include "runtime/remote_log/stream.hpp"

namespace bv::runtime::remote_log {

/// Serves a node's log to remote readers, one stream for each (stream.hpp). All streams share the cuts. It sends one
/// update per stream and turn, and has no timer while there is no stream. All members run on the host.
class source {
 public:
  static constexpr duration cut_interval = std::chrono::milliseconds{100};
  static constexpr duration hurried_cut_interval = std::chrono::milliseconds{20};
  static constexpr duration hurried_for = std::chrono::milliseconds{200};
  /// Reading the cursors wakes every Raft group, so it is rare while neither they nor the log change.
  static constexpr duration cursors_interval = std::chrono::seconds{1};
  static constexpr duration idle_cursors_interval = std::chrono::seconds{30};

  /// By the host's clock: the copy has all that the original had committed before then. Nothing if that is unknown.
  using freshness = std::function<std::optional<timestamp>()>;

  /// `copy_as_of` is null if `log` is the original. A reader may be ahead of a copy, but not of the original.
  source(log_source& log, host actor, freshness copy_as_of = {});

  void on_frame(node_id from, const frames::open& request);
  void on_frame(node_id from, const frames::credit& credit);
  void on_frame(node_id from, const frames::close& request);
  void on_link_down(node_id reader) { streams_.erase(reader); }

  /// Asks the log for a cut now, unless it is closing one.
  void request_cut();
  /// A client waits for a reader to apply the latest batches, so cuts are more frequent for a moment.
  void hurry();

  [[nodiscard]] std::size_t stream_count() const { return streams_.size(); }

 private:
  using cursor_list = std::shared_ptr<const std::vector<storage::stored_cursor>>;

  struct closed_cut {
    std::uint64_t number = 0;
    std::optional<timestamp> as_of;
    bool with_cursors = false;
    log_cut cut = {};
    cursor_list cursors = {};
  };
  struct shard_progress {
    storage::shard_id shard;
    storage::log_index sent;
    std::optional<log_position> unverified;  ///< the reader's position, until this node has compared it
    // If this node does not hold the shard:
    std::uint64_t fetch = 0;                ///< the number of the request to a replica; 0 if none is in flight
    std::deque<shared_bytes> fetched = {};  ///< follow `sent`; at most `update_bytes` and one batch
  };
  struct stream {
    std::uint64_t id = 0;
    std::vector<shard_progress> shards;
    std::uint64_t credit_bytes = 0;
    duration clock_offset{};  ///< the reader's clock minus the host's, or less
    timestamp heard_at, sent_at;
    std::uint64_t next_cut = 0;  ///< the least number of its next target
    std::shared_ptr<const closed_cut> target = {};
    cursor_list sent_cursors = {};
    std::uint64_t sequence = 0, sent_bytes = 0;
  };

  void restart_timer();
  void on_timer(std::uint64_t timer);
  [[nodiscard]] bool cursors_due() const;
  void on_cut(closed_cut closed, result<mirror_cut> outcome);
  void send_updates();
  /// False if the stream waits for a cut, for credit or for a replica.
  result<bool> send_update(node_id reader, stream& current);
  /// False while it waits for a replica.
  result<bool> verify(node_id reader, stream& current);
  result<void> add_pages(node_id reader, stream& current, frames::update& update);
  /// Asks a replica for the batch at the unverified position, or else for the next ones up to `last`.
  void fetch(node_id reader, shard_progress& progress, storage::log_index last);
  void on_fetched(node_id reader, std::uint64_t number, result<std::vector<shared_bytes>> batches);
  static frames::cut finish_target(stream& current);
  result<void> send(node_id reader, stream& current, frames::update update) const;
  void end(node_id reader, std::uint64_t id, const error& why) const;

  log_source& log_;
  const host host_;
  const freshness copy_as_of_;
  std::map<node_id, stream> streams_;
  std::shared_ptr<const closed_cut> latest_;
  std::uint64_t requests_ = 0, timer_ = 0, fetches_ = 0;
  bool closing_ = false, continues_ = false;
  timestamp hurried_until_;
  cursor_list cursors_;
  std::optional<timestamp> cursors_read_at_;  ///< nothing: a new stream needs them
  bool cursors_moving_ = false;
};

}  // namespace bv::runtime::remote_log
