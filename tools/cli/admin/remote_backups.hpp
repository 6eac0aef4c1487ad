#pragma once

#include <functional>
#include <string>

#include "storage/backup/restore.hpp"
#include "tools/cli/admin/admin_client.hpp"
#include "tools/cli/admin/progress_line.hpp"

namespace bv::tools {

bool is_s3_url(const std::string& location);

struct backup_source {
  std::string from;  ///< a directory, `s3://BUCKET/PREFIX/NAME` or `s3://BUCKET/PREFIX/latest`
  node_place node;
  std::string restore_to = {};  ///< a download goes beside it; empty: to the temporary directory
};
using backup_reader = std::function<result<storage::restore_plan>(const std::string& folder)>;

/// Calls `read` with the backup's directory. A backup in S3 is downloaded first. The download is deleted after a success,
/// if the backup is damaged, and if the disk is full. Otherwise it stays, also after a signal, and the next call resumes it.
result<storage::restore_plan> with_local_backup(const backup_source& source, const storage::backup_task& task,
                                                progress_line& line, const backup_reader& read);

struct list_backups_options {
  node_place node;
  std::string from;  ///< `s3://BUCKET/PREFIX`; empty: `[backup] url`
  bool json = false;
};

/// `bv admin backups`. It needs no running node. Returns the exit code.
int run_list_backups_command(const list_backups_options& options);

}  // namespace bv::tools
