#pragma once

#include <optional>
#include <string>
#include <thread>

#include "storage/backup/task.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

bool is_s3_url(const std::string& location);

/// Gives a backup a local directory. One that is in S3 is downloaded, and the download is deleted with this object,
/// or when SIGINT or SIGTERM ends the process.
class local_backup {
 public:
  local_backup() = default;
  ~local_backup();
  local_backup(const local_backup&) = delete;
  local_backup& operator=(const local_backup&) = delete;

  /// Returns the directory. `from` is a directory, `s3://BUCKET/PREFIX/NAME` or `s3://BUCKET/PREFIX/latest`. The download
  /// goes beside `restore_to`, or to the temporary directory if that is empty. Call it once.
  result<std::string> open(const std::string& from, const node_place& node, const std::string& restore_to,
                           const storage::backup_task& task);

 private:
  result<void> make_download_folder(const std::string& restore_to);

  std::string download_folder_;
  std::optional<storage::folder_lock> lock_;
  std::jthread signal_watch_;
};

struct list_backups_options {
  node_place node;
  std::string from;  ///< `s3://BUCKET/PREFIX`; empty: `[backup] url`
  bool json = false;
};

/// `bv admin backups`. It needs no running node. Returns the exit code.
int run_list_backups_command(const list_backups_options& options);

}  // namespace bv::tools
