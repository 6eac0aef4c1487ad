#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "protocols/s3/chain_writer.hpp"

namespace bv::s3 {

/// A longer chain gets a new base, which bounds the requests to list it. At the default interval, it takes 34 busy days.
inline constexpr std::uint64_t chain_segments_max = 100'000;
/// How often the uploader lists its chain, to notice missing segments and the backups of other clusters.
inline constexpr duration chain_check_interval = std::chrono::hours{1};
/// If not even a new base could be continued, the next one waits this long.
inline constexpr duration failed_base_pause = std::chrono::minutes{15};

struct continuous_status {
  timestamp archived_until = {};  ///< by this node; 0 if it has archived nothing
  duration lag = {};              ///< 0 unless this node is the uploader
  bool is_lagging = false;
  bool is_failing = false;
  bool needs_base = false;
  std::uint64_t written_bytes = 0;
};

/// Decides when a node appends to its archive, and what it reports. The caller supplies the threads and the time.
/// Threads: any. Only status() and on_newest_base() do not block.
class continuous_backup {
 public:
  using warning_handler = std::function<void(std::string_view message, const error& reason)>;

  continuous_backup(storage::log_source source, duration interval, warning_handler warn)
      : interval_(interval), warn_(std::move(warn)), writer_(std::move(source)) {}

  /// Whether the caller should append() now. Call it often, also on a node that is not the uploader.
  bool poll(bool is_uploader, timestamp now);
  /// Errors: those of chain_writer::append(), which are also reported.
  result<increment> append(archive& backups, const storage::backup_task& task, timestamp now);
  /// Moves on to the base that this node has just uploaded. Returns the backup that it continued before, if any.
  std::string switch_to_new_base(archive& backups, const storage::backup_task& task, timestamp now);
  /// Another node may have uploaded it.
  void on_newest_base(const std::string& name);

  [[nodiscard]] continuous_status status(timestamp now) const;

 private:
  result<increment> append_locked(archive& backups, const storage::backup_task& task, timestamp now);
  void record(const result<increment>& outcome, timestamp now);

  const duration interval_;
  const warning_handler warn_;
  std::mutex writer_mutex_;
  chain_writer writer_;
  mutable std::mutex mutex_;  ///< for the members below; never held during I/O
  continuous_status status_;
  std::optional<timestamp> uploader_since_;
  timestamp polled_at_, append_at_, search_at_, base_at_;
  std::string newest_base_;
};

}  // namespace bv::s3
