#include "protocols/s3/continuous.hpp"

#include <algorithm>

namespace bv::s3 {
namespace {

/// The archive lags if an append is this late. With the default interval, a minute of writes is then at risk.
constexpr duration append_delay_max = std::chrono::seconds{30};

}  // namespace

bool continuous_backup::poll(bool is_uploader, timestamp now) {
  const std::lock_guard lock(mutex_);
  const bool is_clock_set_back = std::exchange(polled_at_, now) > now + std::chrono::seconds{1};
  if (is_clock_set_back || (!is_uploader && uploader_since_)) {
    uploader_since_.reset();
    append_at_ = search_at_ = base_at_ = {};
    status_.is_failing = status_.needs_base = false;
    status_.archived_until = std::min(status_.archived_until, now);
  }
  if (!is_uploader) return false;
  if (!uploader_since_) uploader_since_ = now;
  if (now < append_at_) return false;
  append_at_ = now + interval_;
  return true;
}

result<increment> continuous_backup::append(archive& backups, const storage::backup_task& task, timestamp now) {
  const std::lock_guard lock(writer_mutex_);
  return append_locked(backups, task, now);
}

result<increment> continuous_backup::append_locked(archive& backups, const storage::backup_task& task, timestamp now) {
  {
    const std::lock_guard lock(mutex_);
    // Only the uploader knows that no other node has extended the chain since.
    if (!uploader_since_ || now >= search_at_) writer_.forget();
    if (uploader_since_ && writer_.name().empty()) search_at_ = now + chain_check_interval;
  }
  const bool searches = writer_.name().empty();
  auto outcome = writer_.append(backups, task);
  if (task.stop.stop_requested()) return outcome;
  if (!outcome && outcome.error().code != "backup_chain_ended") warn_("cannot archive the log", outcome.error());
  if (outcome && searches && !writer_.foreign_name().empty())
    warn_("another cluster writes to the backup storage",
          {error_kind::conflict, "backup_target_shared",
           "a newer backup is of another log; give each cluster its own [backup] url", writer_.foreign_name()});
  record(outcome, now);
  return outcome;
}

void continuous_backup::record(const result<increment>& outcome, timestamp now) {
  const bool has_ended = !outcome && outcome.error().code == "backup_chain_ended";
  std::unique_lock lock(mutex_);
  if (outcome) {
    status_.archived_until = outcome->head.until;
    status_.written_bytes += outcome->written_bytes;
  }
  if (!uploader_since_) return;
  status_.is_failing = outcome ? !writer_.foreign_name().empty() : !has_ended || now < base_at_;
  if (outcome) status_.needs_base = outcome->head.segment && outcome->head.segment->number >= chain_segments_max;
  if (!has_ended || std::exchange(status_.needs_base, true)) return;
  lock.unlock();
  warn_("the archive needs a new base", outcome.error());
}

std::string continuous_backup::switch_to_new_base(archive& backups, const storage::backup_task& task, timestamp now) {
  const std::lock_guard writing(writer_mutex_);
  auto previous = writer_.name();
  writer_.forget();
  const auto outcome = append_locked(backups, task, now);
  const std::lock_guard lock(mutex_);
  const bool has_ended = !outcome && outcome.error().code == "backup_chain_ended";
  if (has_ended) base_at_ = now + failed_base_pause;
  if (!has_ended) status_.needs_base = false;
  return previous;
}

void continuous_backup::on_newest_base(const std::string& name) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(newest_base_, name) != name) search_at_ = {};
}

continuous_status continuous_backup::status(timestamp now) const {
  const std::lock_guard lock(mutex_);
  auto status = status_;
  status.needs_base = status.needs_base && now >= base_at_;
  if (uploader_since_) status.lag = std::max(duration{}, now - std::max(status.archived_until, *uploader_since_));
  status.is_lagging = status.lag > interval_ + append_delay_max;
  return status;
}

}  // namespace bv::s3
