#include "protocols/s3/schedule.hpp"

#include <algorithm>
#include <utility>

#include "base/backoff.hpp"

namespace bv::s3 {

backup_schedule::backup_schedule(std::optional<sagas::schedule::time_rule> rule, timestamp started_at)
    : rule_(std::move(rule)) {
  if (rule_) due_at_ = started_at;
}

bool backup_schedule::is_covered_by(const stored_backup& backup, timestamp started_at) const {
  if (!rule_ || backup.state != backup_state::complete) return false;
  const auto times = rule_->next_times(backup.time, 1);
  return times.empty() || times.front() > started_at;
}

void backup_schedule::on_newest(const std::optional<stored_backup>& backup, timestamp now) {
  if (std::exchange(check_failed_, false) && !failing_since_) retry_at_ = {};
  check_at_ = now + bucket_check_interval;
  newest_.reset();
  // An unavailable backup counts for the schedule. Otherwise a missing read permission would cause one at every check.
  const bool is_unavailable = backup && backup->state == backup_state::unavailable;
  if (!is_unavailable && (!backup || backup->state != backup_state::complete)) {
    if (rule_) due_at_ = std::min(due_at_.value_or(now), now);
    return;
  }
  if (rule_) {
    const auto times = rule_->next_times(backup->time, 1);
    due_at_ = times.empty() ? std::nullopt : std::optional(times.front());
  }
  check_failed_ = is_unavailable;
  if (is_unavailable) return;
  newest_ = backup;
  if (failing_since_ && backup->time < *failing_since_) return;
  failing_since_.reset();
  retry_at_ = {};
  retry_delay_ = backup_retry_delay_min;
}

void backup_schedule::on_check_failed(timestamp now) {
  check_failed_ = true;
  postpone(now);
  check_at_ = retry_at_;
}

void backup_schedule::on_attempt_failed(timestamp started_at, timestamp now) {
  failing_since_ = started_at;
  postpone(now);
}

void backup_schedule::postpone(timestamp now) {
  retry_at_ = now + retry_delay_;
  retry_delay_ = backoff{backup_retry_delay_min, backup_retry_delay_max}.next(retry_delay_);
}

}  // namespace bv::s3
