#include "protocols/s3/lost_history.hpp"

#include <tuple>

#include "protocols/s3/schedule.hpp"

namespace bv::s3 {
namespace {

/// The one with the most events, among those of the latest epoch.
result<std::optional<stored_backup>> backup_ahead_of_log(archive& backups, const storage::log_source& source,
                                                         const std::stop_token& stop) {
  BV_ASSIGN(const auto listed, backups.list());
  // After the list, so that the log has all events of its own backups.
  BV_ASSIGN(const auto cut, source.take_cut(stop));
  std::uint64_t events = 0;
  for (storage::shard_id shard; shard.value < cut.last.size(); shard = shard.next()) {
    BV_ASSIGN(const auto bounds, source.log->bounds(shard));
    events += bounds.last_offset.value;
  }
  std::optional<stored_backup> largest;
  for (const auto& backup : listed) {
    if (backup.state != backup_state::complete || backup.epoch < cut.epoch || backup.events <= events) continue;
    // An abandoned backup of an earlier epoch can be larger than the one that is needed.
    if (!largest || std::tie(backup.epoch, backup.events) >= std::tie(largest->epoch, largest->events))
      largest = backup;
  }
  return largest;
}

}  // namespace

bool lost_history_watch::poll(bool is_uploader, timestamp now, const std::function<result<void>()>& ready) {
  if (!is_uploader) {
    checked_at_.reset();
    is_found_ = false;
    return false;
  }
  if (checked_at_ && *checked_at_ <= now && now < *checked_at_ + bucket_check_interval) return false;
  if (!ready()) return false;
  checked_at_ = now;
  return true;
}

std::optional<error> lost_history_watch::check(archive& backups, const std::string& url,
                                               const storage::log_source& source, const std::stop_token& stop) {
  const auto ahead = backup_ahead_of_log(backups, source, stop);
  if (!ahead || is_found_.exchange(ahead->has_value()) || !*ahead) return std::nullopt;
  const auto& backup = **ahead;
  return error{
      error_kind::conflict, "backup_has_more_events",
      "a backup of another history has " + std::to_string(backup.events) +
          " events, more than this log. If the data was lost, stop all nodes and run `bv admin restore --from " + url +
          "/" + backup.name + " --data-dir NEW_DATA`. If another cluster made it, give each its own " +
          "[backup] url. Otherwise move that backup out of the archive"};
}

}  // namespace bv::s3
