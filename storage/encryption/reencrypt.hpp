#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "storage/backup/task.hpp"

/// Moves files to the current key of a cipher, also while a store has them open.
///
/// A process appends only to files that it has created, and those have the current key. So a file with another key no
/// longer changes. It is copied under the current key, and the copy takes its name atomically. Readers see the same
/// content in both, and backups with a hard link keep the original. The headers are the only record of progress.
namespace bv::storage {

struct keyed_file {
  std::string path;
  std::string key_id;  ///< empty: the file is in clear text
  std::uint64_t size_bytes = 0;
};

/// What the name of an encrypted export or mail ends with.
inline constexpr const char* encrypted_suffix = ".encrypted";

/// The files in and below `folder`, which need not exist. Omits files that are shorter than a header.
/// Errors: `data_dir_unusable`, `file_head_damaged`.
result<std::vector<keyed_file>> list_keyed_files(const std::string& folder);

/// Rewrites the files that lack the current key of `task.cipher`, and returns their number. A file in clear text gets
/// `encrypted_suffix`. Files with an unknown key are skipped, and so are those that are deleted or replaced meanwhile.
/// If a store is open, the cipher must be that store's own object. Errors: `disk_full`, `disk_failed`, `cancelled`.
result<std::uint64_t> reencrypt(std::vector<keyed_file> files, const backup_task& task);

}  // namespace bv::storage
