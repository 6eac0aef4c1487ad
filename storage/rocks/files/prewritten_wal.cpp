// An fdatasync after an append must also write the file's new size and extents. If the data overwrites zeros that are on
// disk already, it writes only the data. So the sync of a small commit first extends the write-ahead log with zeros.
//
// RocksDB never sees the zeros. It is told the size of the content, so a backup copies only that. A file is truncated,
// durably, before the next one is created. Therefore only the newest file can end in zeros after a crash, and wal.cpp
// removes them like any write that did not reach the disk.
#include "storage/rocks/files/prewritten_wal.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

namespace bv::storage {
namespace {

constexpr std::uint64_t prewritten_bytes = std::uint64_t{256} << 10;
/// For larger commits, the zeros cost more than they save.
constexpr std::uint64_t prewritten_commit_bytes_max = std::uint64_t{32} << 10;
/// Larger writes get larger pages in the page cache, which makes each later overwrite more expensive.
constexpr std::size_t zeros_per_write_max = 4 * prewritten_page_bytes;

/// Copy-on-write and memory file systems gain nothing.
bool overwrites_in_place(int file) {
  constexpr std::uint32_t zfs_magic = 0x2fc12fc1;
  struct statfs about {};
  if (::fstatfs(file, &about) != 0) return false;
  const auto type = static_cast<std::uint32_t>(about.f_type);
  return type != TMPFS_MAGIC && type != BTRFS_SUPER_MAGIC && type != zfs_magic;
}

/// The zeros after the content of one file. Threads: any.
class zero_tail {
 public:
  explicit zero_tail(std::string path) : path_(std::move(path)), file_(::open(path_.c_str(), O_WRONLY | O_CLOEXEC)) {
    if (file_ >= 0 && !overwrites_in_place(file_)) close();
  }
  ~zero_tail() { close(); }
  zero_tail(const zero_tail&) = delete;
  zero_tail& operator=(const zero_tail&) = delete;

  /// Holds the lock during `write`, so that neither zeros nor their removal can reach its bytes.
  template <class Write>
  rocksdb::IOStatus append(std::size_t size_bytes, const Write& write) {
    const std::lock_guard lock(mutex_);
    auto status = write();
    if (status.ok()) content_end_ += size_bytes;
    return status;
  }

  /// Nothing for another file, or if the file system knows the size. RocksDB may spell a directory in several ways.
  std::optional<std::uint64_t> content_size(const std::string& path) const {
    const std::lock_guard lock(mutex_);
    return file_ >= 0 && path.ends_with(path_.substr(path_.rfind('/') + 1)) ? std::optional(content_end_)
                                                                            : std::nullopt;
  }

  /// Makes room for another commit like this one. A failure, such as a full disk, is left to that commit.
  void before_sync() {
    static constexpr std::array<char, zeros_per_write_max> zeros{};
    const std::lock_guard lock(mutex_);
    const auto commit_bytes = content_end_ - std::exchange(synced_end_, content_end_);
    if (file_ < 0 || commit_bytes > prewritten_commit_bytes_max || content_end_ + commit_bytes <= zeros_end_) return;
    const auto end = content_end_ - content_end_ % zeros.size() + prewritten_bytes;
    for (auto offset = std::max(zeros_end_, content_end_); offset < end; offset = zeros_end_) {
      const auto written =
          ::pwrite(file_, zeros.data(), zeros.size() - offset % zeros.size(), static_cast<off_t>(offset));
      if (written <= 0) return;
      zeros_end_ = offset + static_cast<std::uint64_t>(written);
    }
  }

  /// Durably. No zeros are written afterwards.
  rocksdb::IOStatus remove() {
    const std::lock_guard lock(mutex_);
    if (file_ >= 0 && zeros_end_ > content_end_ &&
        (::ftruncate(file_, static_cast<off_t>(content_end_)) != 0 || ::fsync(file_) != 0)) {
      const std::error_code code(errno, std::system_category());
      return rocksdb::IOStatus::IOError("can't truncate " + path_, code.message());
    }
    close();
    return rocksdb::IOStatus::OK();
  }

 private:
  void close() {
    if (file_ >= 0) ::close(std::exchange(file_, -1));
  }

  const std::string path_;
  mutable std::mutex mutex_;
  int file_;  ///< -1 if the file gets no more zeros
  std::uint64_t content_end_ = 0, synced_end_ = 0, zeros_end_ = 0;
};

class prewritten_file final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  prewritten_file(std::unique_ptr<rocksdb::FSWritableFile>&& file, std::shared_ptr<zero_tail> tail)
      : FSWritableFileOwnerWrapper(std::move(file)), tail_(std::move(tail)) {}

  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* context) override {
    return tail_->append(data.size(), [&] { return FSWritableFileOwnerWrapper::Append(data, options, context); });
  }
  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           const rocksdb::DataVerificationInfo&, rocksdb::IODebugContext* context) override {
    return Append(data, options, context);
  }

  rocksdb::IOStatus Sync(const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override {
    tail_->before_sync();
    return FSWritableFileOwnerWrapper::Sync(options, context);
  }

  rocksdb::IOStatus Close(const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override {
    tail_->remove().PermitUncheckedError();  // the next start removes what is left
    return FSWritableFileOwnerWrapper::Close(options, context);
  }

 private:
  const std::shared_ptr<zero_tail> tail_;
};

class prewriting_file_system final : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  [[nodiscard]] const char* Name() const override { return "bv.prewritten_wal"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* made,
                                    rocksdb::IODebugContext* context) override {
    if (!path.ends_with(".log")) return FileSystemWrapper::NewWritableFile(path, options, made, context);
    const std::lock_guard lock(mutex_);
    auto status = newest_ ? newest_->remove() : rocksdb::IOStatus::OK();
    if (status.ok()) status = FileSystemWrapper::NewWritableFile(path, options, made, context);
    if (!status.ok()) return status;
    newest_ = std::make_shared<zero_tail>(path);
    *made = std::make_unique<prewritten_file>(std::move(*made), newest_);
    return status;
  }

  rocksdb::IOStatus GetFileSize(const std::string& path, const rocksdb::IOOptions& options, std::uint64_t* size_bytes,
                                rocksdb::IODebugContext* context) override {
    const std::lock_guard lock(mutex_);
    const auto content_bytes = newest_ ? newest_->content_size(path) : std::nullopt;
    if (!content_bytes) return FileSystemWrapper::GetFileSize(path, options, size_bytes, context);
    *size_bytes = *content_bytes;
    return rocksdb::IOStatus::OK();
  }

 private:
  std::mutex mutex_;
  std::shared_ptr<zero_tail> newest_;
};

}  // namespace

std::shared_ptr<rocksdb::FileSystem> make_prewritten_wal(std::shared_ptr<rocksdb::FileSystem> target) {
  return std::make_shared<prewriting_file_system>(std::move(target));
}

}  // namespace bv::storage
