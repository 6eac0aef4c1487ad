#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "protocols/s3/archive.hpp"
#include "storage/archive/capture.hpp"

namespace bv::s3 {

/// Notices a log that started empty although the archive has the data, as after the loss of a disk: a backup then has
/// more events than the log, and no restore or promotion has followed it. One thread at a time, except for is_found().
class lost_history_watch {
 public:
  /// Whether the caller should check() now. Only a ready uploader does.
  bool poll(bool is_uploader, timestamp now, const std::function<result<void>()>& ready);
  /// Returns the problem if it is new. `url` is that of `backups`. After an error, the last finding stays. Blocks.
  std::optional<error> check(archive& backups, const std::string& url, const storage::log_source& source,
                             const std::stop_token& stop);

  [[nodiscard]] bool is_found() const { return is_found_; }

 private:
  std::optional<timestamp> checked_at_;
  std::atomic<bool> is_found_ = false;
};

}  // namespace bv::s3
