// RocksDB's own Checkpoint is this and a loop of links and copies; the loop is ours because it has to be
// slowed down, broken off, watched, and hurt in tests.
#include "storage/rocks/live_files.hpp"

#include <algorithm>
#include <filesystem>
#include <limits>

#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

/// Keeps the database from removing files.
class kept_files {
 public:
  explicit kept_files(rocksdb::DB& db) : db_(db), status_(db.DisableFileDeletions()) {}
  ~kept_files() {
    if (!status_.ok()) return;
#if ROCKSDB_MAJOR >= 9
    db_.EnableFileDeletions().PermitUncheckedError();
#else
    db_.EnableFileDeletions(/*force=*/false).PermitUncheckedError();
#endif
  }
  kept_files(const kept_files&) = delete;
  kept_files& operator=(const kept_files&) = delete;
  [[nodiscard]] const rocksdb::Status& status() const { return status_; }

 private:
  rocksdb::DB& db_;
  const rocksdb::Status status_;
};

/// A flush that fails would stop the journal's writes.
bool has_space_to_flush(rocksdb::DB& db) {
  std::uint64_t memtable_bytes = 0;
  db.GetAggregatedIntProperty(rocksdb::DB::Properties::kCurSizeAllMemTables, &memtable_bytes);
  constexpr std::uint64_t reserve_bytes = std::uint64_t{128} << 20;  // RocksDB preallocates the next files
  std::error_code code;
  const auto space = std::filesystem::space(db.GetName(), code);
  return code || space.available >= memtable_bytes + reserve_bytes;
}

}  // namespace

result<void> with_live_files(rocksdb::DB& db, const file_cipher* cipher,
                             const std::function<result<void>(const std::vector<live_file>&)>& take) {
  const kept_files kept(db);
  BV_TRY(checked(kept.status(), "can't keep the journal's files"));
  std::vector<rocksdb::LiveFileStorageInfo> found;
  if (!has_space_to_flush(db) || !db.GetLiveFilesStorageInfo({}, &found).ok()) {
    rocksdb::LiveFilesStorageInfoOptions without_flush;
    without_flush.wal_size_for_flush = std::numeric_limits<std::uint64_t>::max();
    BV_TRY(checked(db.GetLiveFilesStorageInfo(without_flush, &found), "can't list the journal's files"));
  }
  std::vector<live_file> files;
  for (auto& one : found) {
    live_file file{one.relative_filename, one.directory + "/" + one.relative_filename, one.size,
                   one.file_type == rocksdb::kTableFile || one.file_type == rocksdb::kBlobFile,
                   std::move(one.replacement_contents)};
    if (cipher) {
      file.size += file_cipher::head_size;  // RocksDB counts content
      if (!file.contents.empty()) {
        BV_ASSIGN(file.contents, cipher->seal(file.contents));
      }
    }
    // A failed write was truncated without RocksDB's knowledge.
    if (std::error_code code; one.file_type == rocksdb::kWalFile)
      file.size = std::min<std::uint64_t>(file.size, std::filesystem::file_size(file.path, code));
    files.push_back(std::move(file));
  }
  return take(files);
}

}  // namespace bv::storage
