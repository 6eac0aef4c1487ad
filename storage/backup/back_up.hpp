#pragma once

#include <functional>
#include <string>
#include <vector>

#include "storage/backup/manifest.hpp"
#include "storage/backup/task.hpp"
#include "storage/store.hpp"

namespace bv::storage {

/// Of the data folder, beside the log.
struct small_file {
  std::string name;  ///< without a folder
  bytes content;
};

/// As a manifest lists them.
std::vector<backup_file> summaries_of(const std::vector<small_file>& files);

struct backup_options {
  timestamp created_at;  ///< noted in the manifest
  std::string program;   ///< likewise
  /// By shard: the last batch that belongs to the backup, for a cluster where more may be on this disk than is
  /// committed. Empty: all that is durable when it begins, and maybe some of what comes while it runs.
  std::vector<log_index> through;
  std::optional<backup_cut> cut;   ///< within `through`, and durable on this node
  std::vector<small_file> beside;  ///< is kept too, and restored
  backup_task task;
  std::string region = {};   ///< noted in the manifest
  std::uint64_t epoch = 0;   ///< likewise
  std::string cluster = {};  ///< likewise
};

/// Backs up the log of an open store, which goes on serving, into a folder that is empty or new. What is derived
/// is not in it: the first start after a restore computes it again. Files that RocksDB never writes again are
/// hard links if the folder is on the same file system, else copies. Before the manifest is written every batch
/// of the backup is read and checked. If it fails, what it made is removed again, as far as the disk allows.
///
/// Any thread; blocks. The store must not be closed meanwhile. Errors: `backup_folder_not_empty` (kind conflict),
/// `backup_unsupported` (the store has no files), `beginning_dropped` (retention took what a restore would need),
/// `shard_not_held` (see gather_backup()), `events_dropped` (retention overtook the backup), `journal_corrupt`,
/// `cancelled`, `disk_full`, `disk_failed`.
result<backup_manifest> back_up(const store& running, const std::string& folder, const backup_options& options);

/// Stores a file of a backup that is still being made. The file's name is relative to the backup's folder.
using backup_file_sink = std::function<result<void>(const backup_file&)>;

/// Inside a backup's folder, while it is made.
inline constexpr const char* backup_work_folder = "work";

/// Creates the folder if necessary and calls `make`. After a failure, it removes what that has written.
result<backup_manifest> in_backup_folder(const std::string& folder, const std::vector<small_file>& beside,
                                         const std::function<result<backup_manifest>()>& make);

/// Completes a manifest that lists the shards and the log's files. Writes the files beside the log, and the manifest last.
result<backup_manifest> publish_backup(const std::string& folder, backup_manifest made, const backup_options& options);

/// Error `backup_inside_data_dir` (kind invalid): such a backup would be lost with the data.
result<void> check_outside_data_dir(const std::string& folder, const std::string& data_dir);

}  // namespace bv::storage
