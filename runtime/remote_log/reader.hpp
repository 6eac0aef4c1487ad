#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "runtime/mirror/mirror.hpp"
#include "runtime/remote_log/stream.hpp"

namespace bv::runtime::remote_log {

/// Fills a mirror from one source at a time (stream.hpp). It commits one cut at a time and keeps only the latest of
/// those that arrive meanwhile. A received cut is applied even if its stream ends. All members run on the host.
class reader {
 public:
  static constexpr duration tick_interval = keepalive_interval / 2;

  struct listener {
    /// The stream has ended without close(). The owner chooses the next source.
    std::function<void(node_id source, const error& why)> ended;
    /// The mirror has finished a commit, or has failed.
    std::function<void()> progressed;
  };

  /// `shards` is in ascending order. `first_stream` must differ from the streams of an earlier process.
  reader(mirror& copy, std::vector<storage::shard_id> shards, std::uint64_t first_stream, host actor, listener events);

  /// Replaces the current stream.
  void open(node_id source);
  void close();

  void on_frame(node_id from, frames::update update);
  void on_frame(node_id from, const frames::ended& ended);
  void on_link_down(node_id peer);
  /// Call it every `tick_interval`.
  void tick();

  /// 0 without a stream.
  [[nodiscard]] node_id source() const { return stream_.source; }
  /// Whether the source has accepted the stream's positions.
  [[nodiscard]] bool accepted() const { return stream_.accepted; }
  [[nodiscard]] bool committing() const { return committing_; }
  /// Whether the disk has completed none of the staged pages for `silence_max`.
  [[nodiscard]] bool stalled() const { return unflushed_bytes_ > 0 && host_.now() - flushed_at_ >= silence_max; }
  /// By the host's clock: the mirror has all that the original had committed before then.
  [[nodiscard]] std::optional<timestamp> as_of() const { return as_of_; }
  /// Why the mirror takes nothing any more.
  [[nodiscard]] const std::optional<error>& fault() const { return fault_; }

 private:
  using cursor_list = std::shared_ptr<const std::vector<storage::stored_cursor>>;

  struct stream {
    node_id source;
    std::uint64_t id = 0;
    timestamp heard_at = {};
    std::uint64_t sequence = 0, received_bytes = 0, granted_bytes = 0;
    bool accepted = false;
    cursor_list cursors = {};  ///< the latest; safe for the stream's later cuts, but not for another source's
  };
  struct received_cut {
    log_cut cut;
    std::optional<timestamp> as_of;
    cursor_list cursors = {};
  };

  [[nodiscard]] std::uint64_t credit_bytes() const;
  void send_credit();
  result<void> stage(frames::page page);
  void on_durable(std::size_t size_bytes, const result<void>& outcome);
  result<void> take_cut(frames::cut cut);
  void commit_next();
  void on_committed(const received_cut& committed, const result<void>& outcome);
  void fail(const error& why);
  void end(const error& why);

  mirror& copy_;
  const std::vector<storage::shard_id> shards_;
  const host host_;
  const listener events_;
  std::uint64_t next_stream_;
  stream stream_;
  std::size_t unflushed_bytes_ = 0;  ///< of all streams
  timestamp flushed_at_;
  std::optional<received_cut> next_, committed_;
  bool committing_ = false;
  std::optional<timestamp> as_of_;
  std::optional<error> fault_;
};

}  // namespace bv::runtime::remote_log
