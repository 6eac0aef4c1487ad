#include "protocols/s3/retention.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace bv::s3 {

bool is_of_another_log(const stored_backup& backup, const retention_policy& policy) {
  if (backup.state != backup_state::complete || policy.log_id.empty()) return false;
  if (policy.has_region && !backup.region.empty()) return false;
  if (backup.epoch == policy.epoch) return !backup.log_id.empty() && backup.log_id != policy.log_id;
  const auto restored_at = timestamp{} + std::chrono::milliseconds{static_cast<std::int64_t>(policy.epoch)};
  return backup.epoch > policy.epoch || backup.time > restored_at;
}

std::vector<std::string> expired_backups(const std::vector<stored_backup>& backups, const retention_policy& policy,
                                         timestamp now) {
  std::vector<std::string> names;
  if (policy.keep == 0) return names;
  std::size_t complete_count = 0;
  std::uint64_t newest_events = 0;
  // A log that has made a backup since this node's restore is still in use, and needs its earlier backups too.
  std::set<std::pair<std::uint64_t, std::string>> other_logs;
  for (const auto& backup : backups)
    if (is_of_another_log(backup, policy)) other_logs.emplace(backup.epoch, backup.log_id);
  auto ordered = backups;
  std::ranges::stable_sort(ordered, {}, &stored_backup::epoch);
  for (auto backup = ordered.rbegin(); backup != ordered.rend(); ++backup) {
    const auto age = now - backup->until();
    if (backup->state == backup_state::incomplete && age > upload_abandoned_after) names.push_back(backup->name);
    if (backup->state != backup_state::complete || backup->time > now || backup->epoch > policy.epoch) continue;
    if (other_logs.contains({backup->epoch, backup->log_id})) continue;
    if (++complete_count == 1) newest_events = backup->events;
    if (backup->extended_until && age < chain_abandoned_after && backup->name != policy.finished_chain) continue;
    if (complete_count > policy.keep && age >= policy.keep_days && backup->events <= newest_events)
      names.push_back(backup->name);
  }
  return names;
}

const stored_backup& latest_for(const std::vector<stored_backup>& backups, const stored_backup& newest,
                                std::optional<timestamp> until) {
  const stored_backup *covering = nullptr, *following = nullptr, *longest = &newest;
  for (const auto& backup : backups) {
    if (until && backup.time <= *until && *until <= backup.until()) covering = &backup;
    if (backup.epoch != newest.epoch) continue;
    if (until && !following && backup.time > *until) following = &backup;
    if (backup.until() > longest->until()) longest = &backup;
  }
  return covering ? *covering : following ? *following : *longest;
}

bool is_superseded(const stored_backup& backup, const std::vector<stored_backup>& backups) {
  return !backup.region.empty() && std::ranges::any_of(backups, [&](const stored_backup& other) {
    return !other.region.empty() && other.region != backup.region && other.epoch > backup.epoch;
  });
}

}  // namespace bv::s3
