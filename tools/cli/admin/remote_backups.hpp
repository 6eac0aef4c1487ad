#pragma once

#include <functional>
#include <string>

#include "storage/backup/restore.hpp"
#include "tools/cli/admin/admin_client.hpp"
#include "tools/cli/admin/progress_line.hpp"

namespace bv::tools {

bool is_s3_url(const std::string& location);
/// Whether it is in S3, or is a directory that contains backups under their generated names.
bool is_archive(const std::string& location);
/// Whether the directory is the `[backup] url` of the config or the environment. It is then an archive even if it is empty.
bool is_configured_archive(const node_place& node, const std::string& folder);

struct backup_source {
  std::string from;  ///< a backup's directory, `ARCHIVE/NAME`, `ARCHIVE/latest` or an archive's directory
  node_place node;
  std::string restore_to = {};  ///< a download goes beside it; empty: to the temporary directory
  std::string work_dir = {};    ///< if set, a download goes there instead
};

struct local_backup {
  std::string folder;
  std::string contracts_folder;  ///< differs if a segment replaces the base's contracts
};
using backup_reader = std::function<result<storage::restore_plan>(const local_backup&)>;

/// Calls `read` with the backup's directory, after adding the segments that `options.until` needs to `options`.
/// A backup in S3 is downloaded first. The download is deleted after a success, if the backup is damaged, and if the
/// disk is full. Otherwise it stays, also after a signal, and the next call resumes it.
result<storage::restore_plan> with_local_backup(const backup_source& source, storage::restore_options& options,
                                                progress_line& line, const backup_reader& read);

struct list_backups_options {
  node_place node;
  std::string from;  ///< `s3://BUCKET/PREFIX` or a directory; empty: `[backup] url`
  bool json = false;
};

/// `bv admin backups`. It needs no running node. Returns the exit code.
int run_list_backups_command(const list_backups_options& options);

}  // namespace bv::tools
