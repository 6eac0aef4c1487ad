#pragma once

#include <chrono>
#include <optional>

#include "protocols/s3/retention.hpp"
#include "sagas/engine/schedules/rule.hpp"

namespace bv::s3 {

inline constexpr duration backup_retry_delay_min = std::chrono::seconds{5};
inline constexpr duration backup_retry_delay_max = std::chrono::minutes{15};
inline constexpr duration bucket_check_interval = std::chrono::minutes{5};
inline constexpr duration backup_overdue_after = std::chrono::hours{1};

/// What one node knows about the backups in the bucket, and when it should act.
///
/// The bucket is the only stored state: a backup is due if the rule has a time after the newest one. A restarted node
/// and a new uploader therefore repeat no backup, and all missed times together cause one.
class backup_schedule {
 public:
  /// Without a rule, no backup is ever due.
  backup_schedule(std::optional<sagas::schedule::time_rule> rule, timestamp started_at);

  /// Whether the uploader should check the bucket, and make a backup if this still holds afterwards.
  /// `is_needed`: one is needed whatever the rule says.
  [[nodiscard]] bool is_due(timestamp now, bool is_needed = false) const {
    return (is_needed || (due_at_ && now >= *due_at_)) && now >= retry_at_;
  }
  /// Whether `backup`, which another node may have made meanwhile, makes one that started at `started_at` redundant.
  [[nodiscard]] bool is_covered_by(const stored_backup& backup, timestamp started_at) const;
  [[nodiscard]] bool is_overdue(timestamp now) const { return due_at_ && now - *due_at_ > backup_overdue_after; }
  [[nodiscard]] bool needs_check(timestamp now) const { return now >= check_at_; }
  /// Whether the last check failed or found the newest backup unavailable, or an attempt failed and no complete backup
  /// has replaced it.
  [[nodiscard]] bool is_failing() const { return check_failed_ || failing_since_.has_value(); }
  /// The newest complete backup.
  [[nodiscard]] const std::optional<stored_backup>& newest() const { return newest_; }

  /// After a check of the bucket, and after an upload.
  void on_newest(const std::optional<stored_backup>& backup, timestamp now);
  void on_check_failed(timestamp now);
  /// A complete backup that any node creates from `started_at` on ends the failure.
  void on_attempt_failed(timestamp started_at, timestamp now);

 private:
  void postpone(timestamp now);

  std::optional<sagas::schedule::time_rule> rule_;
  std::optional<stored_backup> newest_;
  std::optional<timestamp> due_at_, failing_since_;
  timestamp check_at_, retry_at_;
  duration retry_delay_ = backup_retry_delay_min;
  bool check_failed_ = false;
};

}  // namespace bv::s3
