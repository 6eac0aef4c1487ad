#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/s3/bucket.hpp"
#include "protocols/s3/retention.hpp"
#include "storage/archive/chain.hpp"
#include "storage/backup/task.hpp"

namespace bv::storage {
class pace;
}

namespace bv::s3 {

/// The limit of S3. A file that would need more parts gets larger ones.
inline constexpr std::uint64_t upload_parts_max = 10'000;
/// How often a file is uploaded if the storage loses its multipart upload.
inline constexpr unsigned file_uploads_max = 3;
/// Amazon S3 rejects the requests of a clock that is 15 minutes off, but not every storage does.
inline constexpr duration clock_skew_max = std::chrono::hours{1};

/// `20261121T080000.250Z-1a2b3c4d`. Names sort by time, and the eight hex digits of `suffix` keep them unique.
std::string backup_name(timestamp time, std::string_view suffix);
bool is_backup_name(std::string_view name);

struct prune_listener {
  std::function<void(const std::string& name)> on_deleted = {};
  std::function<void(const stored_backup&)> on_unavailable = {};
  std::function<void(const stored_backup& newest)> on_another_log = {};
};

/// The backups under a prefix of a store. Each is the files of a backup directory under `PREFIX/NAME/`. Its manifest is
/// written last and deleted first, so a backup that has one is complete. Objects with other names are never touched.
/// The segments that continue a backup are under `PREFIX/NAME/segments/`, so even older versions delete them with it.
///
/// Blocks. One thread at a time. Errors: those of the store.
class archive {
 public:
  /// `prefix` has no slash at either end, and may be empty. Files are transferred in pieces of `part_size_bytes`.
  archive(std::unique_ptr<object_store> store, const std::string& prefix, std::uint64_t part_size_bytes);
  archive(bucket storage, const std::string& prefix, std::uint64_t part_size_bytes)
      : archive(std::make_unique<bucket>(std::move(storage)), prefix, part_size_bytes) {}

  /// Oldest first.
  result<std::vector<std::string>> names();
  /// Oldest first. It reads two objects of each complete backup, however many segments that has.
  result<std::vector<stored_backup>> list();
  /// The newest backup that is not incomplete, apart from those of epochs before `epoch_min` and those that are ignored.
  /// More errors: `backup_in_future`, because such a backup would hide those that are made later.
  result<std::optional<stored_backup>> newest(timestamp now, std::uint64_t epoch_min = 0,
                                              const std::function<bool(const stored_backup&)>& is_ignored = {});

  /// Uploads one file of a backup that is still being made. Finish with upload(), or with remove() after a failure.
  result<void> upload_early(const std::string& folder, const std::string& name, const storage::backup_file& file,
                            const storage::backup_task& task);
  /// Deletes a backup, its manifest first.
  result<void> remove(const std::string& name);
  /// Uploads a backup directory. After a failure, it deletes what it has written if the storage allows that.
  /// `before_manifest` can still fail the upload when all other files are stored.
  /// More errors: `backup_damaged`, `disk_failed`.
  result<stored_backup> upload(const std::string& folder, const std::string& name, const storage::backup_task& task,
                               const std::function<result<void>()>& before_manifest = {});
  /// Fills `folder`, which it creates if necessary, and checks each file's checksum. It resumes the files that an earlier
  /// download left there, replaces those that then fail their checksum, and deletes everything else in the folder.
  /// Of the segments, it takes those that a restore to `until` needs.
  /// More errors: `not_a_backup`, `backup_damaged`, `backup_format_unknown`, `beyond_backup`, `disk_failed`, `disk_full`.
  result<void> download(const std::string& name, const std::string& folder, const storage::backup_task& task,
                        std::optional<timestamp> until = {});

  /// Nothing if it is missing or unreadable.
  result<std::optional<storage::backup_manifest>> read_manifest(const std::string& name);
  result<bool> has_manifest(const std::string& name);
  /// Lists all segments of the backup.
  result<storage::segment_chain> read_chain(const std::string& name, const storage::backup_manifest& base);
  result<bytes> read_segment(const std::string& name, const storage::segment_name& segment);
  result<void> put_segment(const std::string& name, const storage::segment_name& segment, bytes_view file);
  result<void> put_head(const std::string& name, const storage::chain_head& head);

  /// Deletes expired backups and abandoned multipart uploads. A backup whose deletion is denied fails it, but only after
  /// the others are deleted.
  result<void> prune(const retention_policy& policy, timestamp now, const prune_listener& listener = {});

 private:
  [[nodiscard]] std::string key_of(const std::string& name, const std::string& file) const;
  result<std::optional<bytes>> read_if_present(const std::string& key);
  result<void> add_head(stored_backup& backup);
  /// Sets only the name of an incomplete backup.
  result<stored_backup> read_summary(const std::string& name);
  result<void> upload_files(const std::string& folder, const std::string& name,
                            const storage::backup_manifest& manifest, const storage::backup_task& task);
  result<void> upload_file(const std::string& path, const std::string& key, const storage::backup_file& file,
                           storage::pace& pace);
  /// Whether the file then matches its checksum. Its first `offset` bytes are on the disk already.
  result<bool> download_from(std::uint64_t offset, const std::string& key, const std::string& path,
                             const storage::backup_file& file, storage::pace& pace);
  result<void> download_file(const std::string& key, const std::string& path, const storage::backup_file& file,
                             storage::pace& pace);

  std::unique_ptr<object_store> store_;
  std::string prefix_;  ///< empty, or ends with a slash
  std::uint64_t part_size_bytes_;
  std::set<std::string> uploaded_early_;  ///< keys
};

}  // namespace bv::s3
