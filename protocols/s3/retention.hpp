#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"

namespace bv::s3 {

enum class backup_state : std::uint8_t {
  complete,
  incomplete,   ///< it has no manifest: its upload is in progress or was interrupted
  unreadable,   ///< its manifest is damaged, or has the format of a later version
  unavailable,  ///< the storage does not return its manifest, for example because it is archived
  damaged,      ///< a segment or the head is missing; archive::list() does not look for that
};

struct stored_backup {
  std::string name;
  backup_state state = backup_state::incomplete;
  timestamp time = {};  ///< of its creation; if it is incomplete or unreadable, of its last object
  std::uint64_t size_bytes = 0;
  std::uint64_t events = 0;           ///< all that its log ever had, including those that retention has deleted
  std::uint64_t epoch = 0;            ///< of the last restore or promotion before it
  std::string region = {};            ///< empty without regions, and from older versions
  std::optional<error> problem = {};  ///< why it is unavailable or damaged
  /// Only in a list: how far segments continue it. Its size and events then include theirs.
  std::optional<timestamp> extended_until = {};
  std::uint64_t segments = 0;
  std::string log_id = {};  ///< storage::backup_manifest::log_id()

  /// The latest time to which it can be restored.
  [[nodiscard]] timestamp until() const { return extended_until.value_or(time); }
};

struct retention_policy {
  std::size_t keep = 7;  ///< the newest complete backups; 0: nothing is ever deleted
  std::chrono::days keep_days{0};
  std::uint64_t epoch = 0;          ///< of the node that deletes
  std::string finished_chain = {};  ///< the backup that this node has continued until now
  std::string log_id = {};          ///< of the node that deletes; empty: no backup counts as another log's
  bool has_region = false;          ///< whether that node is in a region
};

/// Whether a complete backup belongs to another node or cluster than the policy's. A restore changes the log's ID, so a
/// backup of an earlier epoch belongs to another log only if it was made after the restore. The regions of a deployment
/// share their backups.
bool is_of_another_log(const stored_backup& backup, const retention_policy& policy);

/// A backup that was continued more recently may be the only one of another cluster, even if it has no log ID.
inline constexpr duration chain_abandoned_after = std::chrono::hours{1};

/// An upload that has written nothing for this long is not running on any node.
inline constexpr duration upload_abandoned_after = std::chrono::hours{24};

/// The names of the backups to delete. `backups` is ordered oldest first.
///
/// A backup with more events than the newest one is kept. Otherwise a node that starts with an empty data directory
/// after a disk failure would replace the backups that are needed to restore it. A backup that is dated after
/// `now` is kept but not counted, so it cannot displace one that was just made.
/// So is one of a later epoch than the policy's. Those of earlier epochs count as older, whenever they were made.
/// A backup that is unreadable, unavailable or of another log is kept and not counted. A backup and its segments are
/// deleted together, and its age is that of their end.
std::vector<std::string> expired_backups(const std::vector<stored_backup>& backups, const retention_policy& policy,
                                         timestamp now);

/// What `latest` means among complete backups, oldest first: the newest whose segments cover `until`; otherwise the
/// first after that time; otherwise the one that ends last. The last two are of the epoch of `newest`.
const stored_backup& latest_for(const std::vector<stored_backup>& backups, const stored_backup& newest,
                                std::optional<timestamp> until);

/// Whether another region has made one of `backups` in a later epoch, so that a promotion has ended this one's history.
bool is_superseded(const stored_backup& backup, const std::vector<stored_backup>& backups);

}  // namespace bv::s3
