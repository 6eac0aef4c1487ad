#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/backup/cursors.hpp"
#include "storage/backup/manifest.hpp"
#include "storage/backup/task.hpp"
#include "storage/backup/verify.hpp"

namespace bv::storage {

class log_db;

/// Marks the data directory of a restore drill, and its backups.
inline constexpr const char* drill_file = "drill";
inline constexpr std::string_view drill_file_text = "This data belongs to a restore drill.\n";
/// In a backup of a primary region, and in a directory restored from it: the region's name.
inline constexpr const char* primary_region_file = "primary-region";

/// The event of another entity that an event is the effect of.
struct event_cause {
  shard_id shard;
  event_offset offset;
};
using cause_finder = std::function<result<std::optional<event_cause>>(bytes_view entity, bytes_view payload)>;

enum class cut_policy : std::uint8_t {
  check,              ///< fail if an effect is found to lack its cause
  latest_consistent,  ///< end at the backup's cut, or else at the latest that can be found
  as_is               ///< check nothing
};

/// Batches that continue a backup's log: the segments of storage/archive.
class backup_extension {
 public:
  virtual ~backup_extension() = default;
  [[nodiscard]] virtual const backup_manifest& base() const = 0;
  /// Describes the backup together with this. It has no digests of shards.
  [[nodiscard]] virtual const backup_manifest& extended() const = 0;
  /// Checks each batch and shows it to `see`. Also appends it to the copy of the backup in `copy`, unless that is empty.
  virtual result<void> apply(const std::string& copy, const backup_task& task, const batch_watcher& see) = 0;
  /// After apply(): the subscription cursors for the copy's log if it is cut at `ends`. Empty: those of the backup.
  virtual result<std::vector<stored_cursor>> confirmed_cursors(log_db& log,
                                                               const std::vector<restored_shard>& ends) = 0;
};

/// Up to where. Nothing: all that the backup has.
///
/// What comes back is a moment of the whole node: of what `through` and `until` leave out, the
/// batch that was written first names it, and no shard brings back a batch that was written then
/// or later. So nothing comes back without its cause: no saga knows of a payment that is not
/// there. A cursor that was read while the node was busy may therefore bring back a little less.
struct restore_options {
  /// By shard: no event after this offset comes back.
  std::optional<std::vector<event_offset>> through;
  std::uint64_t through_epoch = 0;  ///< in which those offsets were read; error `bad_cursor` if the backup lacks it
  /// No batch that was written later comes back. Error `restore_point_ambiguous`: see restore_point.hpp.
  std::optional<timestamp> until;
  cut_policy policy = cut_policy::check;
  cause_finder cause_of;  ///< may be empty
  timestamp now;          ///< determines the restore epoch
  backup_task task;
  bool is_drill = false;  ///< adds `drill_file`
  /// Formats the ends of the shards for messages. May be empty.
  std::function<std::string(const std::vector<restored_shard>&)> cursor_text = {};
  std::shared_ptr<backup_extension> extension = {};  ///< null: none
  /// An empty folder. To find a point in an extension, plan_restore() copies the backup there.
  std::string work_folder = {};
};

/// How far subscriptions go back where no cursor history says it exactly: more than a subscription usually lags, and
/// much less than command ids are remembered.
constexpr duration subscriptions_set_back = std::chrono::minutes{10};

struct restore_plan {
  backup_manifest backup;
  std::vector<restored_shard> shards;          ///< by number
  std::string clock_warning = {};              ///< how a wrong clock has affected `until`; usually empty
  [[nodiscard]] std::uint64_t events() const;  ///< that come back
  [[nodiscard]] std::uint64_t events_left_out() const;
};

/// Verifies a backup and says what restore() would bring back. Errors: as verify_backup's; `beyond_backup` (kind
/// invalid: `through` or `until` asks for events that the backup does not have), `events_dropped` (they name a
/// moment that retention leaves no way back to), `shards_changed` (`through` is of another number of shards),
/// `backup_inconsistent` (kind conflict: an effect lacks its cause).
result<restore_plan> plan_restore(const std::string& backup, const restore_options& options);

/// The absolute path of `data_dir`, if restore() can create it. Errors: `data_dir_not_empty`, `data_dir_is_mount_point`.
result<std::string> restore_target(const std::string& data_dir);

/// Makes the data folder of a node from a backup, which stays as it is and shares nothing with it.
/// `data_dir` must be empty or missing. The work is done in `<data_dir>.restoring` beside it, which gets
/// its final name at the end: what is broken off is no data folder, and the next restore begins anew.
///
/// The log founds a new history: it has an identity of its own, so that nothing that was derived from
/// the old one is taken for its own. Votes are forgotten, a new epoch begins (epoch.hpp), and no
/// subscription cursor stays ahead of its effects (cursors.hpp).
///
/// Errors: as plan_restore's; `data_dir_not_empty` (kind conflict), `data_dir_is_mount_point`,
/// `data_dir_locked` (another restore is at it), `disk_full`, `disk_failed`.
result<restore_plan> restore(const std::string& backup, const std::string& data_dir, const restore_options& options);

// The steps of restore(), for restore_part().

/// As plan_restore(). With an extension, it builds the extended log in the empty folder `copy`; only a plan for the
/// whole log needs none.
result<restore_plan> plan_restore_in(const std::string& backup, const restore_options& options,
                                     const std::string& copy);
/// The cursors of the backup's `log` that a restore may change, with their new values. An offset of 0 means "erase".
result<std::vector<stored_cursor>> cursors_after_restore(log_db& log, const restore_plan& plan,
                                                         backup_extension* extension);
/// The term that starts the new epoch.
result<term_number> restored_term(log_db& log, timestamp now);
/// Removes what an earlier restore, of whichever backup, left in the folder.
result<void> clear_restore(const std::string& folder, const backup_manifest& backup);
/// Makes the folder durable, and gives it the name `target`.
result<void> finish_restore(const std::string& folder, const std::string& target, const restore_plan& plan,
                            const restore_options& options);

}  // namespace bv::storage
