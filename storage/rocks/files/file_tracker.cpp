#include "storage/rocks/files/file_tracker.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "base/assert.hpp"
#include "storage/rocks/files/directory_check.hpp"

namespace bv::storage {
namespace {

std::string file_name_in(const std::string& path) { return path.substr(path.rfind('/') + 1); }

bool is_tracked_name(std::string_view name) {
  return file_number_of(name) != 0 &&
         (is_wal_name(name) || is_manifest_name(name) || name.ends_with(".sst") || name.ends_with(".blob"));
}

}  // namespace

class file_tracker::tracked_file final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  tracked_file(std::unique_ptr<rocksdb::FSWritableFile>&& file, std::string name, file_tracker& tracker)
      : FSWritableFileOwnerWrapper(std::move(file)), name_(std::move(name)), tracker_(tracker) {}

  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* context) override {
    auto status = FSWritableFileOwnerWrapper::Append(data, options, context);
    if (!status.ok()) return status;
    size_bytes_ += data.size();
    if (!is_wal_name(name_)) return status;
    const std::lock_guard lock(tracker_.mutex_);
    tracker_.wals_[name_].appended_bytes = size_bytes_;
    return status;
  }
  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           const rocksdb::DataVerificationInfo&, rocksdb::IODebugContext* context) override {
    return Append(data, options, context);
  }

  rocksdb::IOStatus Sync(const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override {
    auto status = FSWritableFileOwnerWrapper::Sync(options, context);
    if (status.ok() && !is_wal_name(name_)) tracker_.require({{name_, size_bytes_}});
    return status;
  }

 private:
  const std::string name_;
  file_tracker& tracker_;
  std::uint64_t size_bytes_ = 0;
};

class file_tracker::tracking_file_system final : public rocksdb::FileSystemWrapper {
 public:
  tracking_file_system(const std::shared_ptr<rocksdb::FileSystem>& target, file_tracker& tracker)
      : FileSystemWrapper(target), tracker_(tracker) {}
  [[nodiscard]] const char* Name() const override { return "bv.tracked"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override {
    const auto name = file_name_in(path);
    tracker_.release(name);  // a crash may have left a file of this name
    auto status = FileSystemWrapper::NewWritableFile(path, options, file, context);
    if (!status.ok() || !is_tracked_name(name)) return status;
    *file = std::make_unique<tracked_file>(std::move(*file), name, tracker_);
    const std::lock_guard lock(tracker_.mutex_);
    tracker_.live_[name] = 0;
    return status;
  }

  rocksdb::IOStatus DeleteFile(const std::string& path, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* context) override {
    tracker_.release(file_name_in(path));
    return FileSystemWrapper::DeleteFile(path, options, context);
  }

 private:
  file_tracker& tracker_;
};

/// The files are listed before the database opens, because it deletes some in the background afterwards.
file_tracker::file_tracker(std::string data_dir, file_access access)
    : data_dir_(std::move(data_dir)), access_(std::move(access)) {
  const std::uint64_t header_bytes = access_.cipher ? file_cipher::head_size : 0;
  std::error_code code;
  for (std::filesystem::directory_iterator entry(data_dir_ + "/log", code), end; !code && entry != end;
       entry.increment(code)) {
    const auto name = entry->path().filename().string();
    std::error_code unreadable;
    const auto size_bytes = entry->file_size(unreadable);
    if (unreadable || !is_tracked_name(name) || is_manifest_name(name) || size_bytes <= header_bytes) continue;
    live_[name] = 1;
    if (is_wal_name(name)) inventory_.files[name] = size_bytes - header_bytes;
  }
}

file_tracker::~file_tracker() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::shared_ptr<rocksdb::FileSystem> file_tracker::wrap(const std::shared_ptr<rocksdb::FileSystem>& target) {
  return std::make_shared<tracking_file_system>(target, *this);
}

result<void> file_tracker::start(std::uint64_t derived_generation) {
  BV_ASSIGN(const auto version, read_log_version(data_dir_, access_.cipher.get()));
  const auto path = inventory_path(data_dir_);
  const std::lock_guard lock(mutex_);
  BV_ASSERT(descriptor_ < 0, "an inventory is started twice");
  inventory_.log_id = version.id;
  inventory_.derived_generation = derived_generation;
  inventory_.files.try_emplace(version.manifest, 1);
  live_[version.manifest] = live_["CURRENT"] = live_["IDENTITY"] = 1;
  descriptor_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
  if (descriptor_ < 0 || !write_inventory() || !sync_inventory()) {
    const std::error_code code(errno, std::system_category());
    return failure(error_kind::unavailable, code.value() == ENOSPC ? "disk_full" : "data_dir_unusable",
                   "cannot write the inventory: " + code.message(), path);
  }
  return mark_log(data_dir_, log_mark::tracked, true, access_.seam);
}

bool file_tracker::write_inventory() {
  if (descriptor_ < 0) return true;
  const auto encoded = encode_inventory(inventory_);
  return ::pwrite(descriptor_, encoded.data(), encoded.size(), 0) == static_cast<ssize_t>(encoded.size());
}

bool file_tracker::sync_inventory() const {
  return (access_.seam != nullptr && access_.seam->is_stage()) || ::fdatasync(descriptor_) == 0;
}

void file_tracker::set_derived_generation(std::uint64_t generation) {
  const std::lock_guard lock(mutex_);
  inventory_.derived_generation = generation;
  write_inventory();
}

void file_tracker::on_commit(bool is_synced) {
  const std::lock_guard lock(mutex_);
  for (auto& [name, wal] : wals_) {
    wal.committed_bytes = wal.appended_bytes;
    if (is_synced) inventory_.files[name] = wal.committed_bytes;
  }
  if (is_synced) write_inventory();  // after a failure, the previous version is still true
}

file_sizes file_tracker::committed() const {
  const std::lock_guard lock(mutex_);
  file_sizes sizes;
  for (const auto& [name, wal] : wals_) sizes[name] = wal.committed_bytes;
  return sizes;
}

void file_tracker::require(const file_sizes& durable) {
  const std::lock_guard lock(mutex_);
  for (const auto& [name, size_bytes] : durable) {
    if (size_bytes == 0 || !live_.contains(name)) continue;
    live_[name] = 1;
    if (!is_wal_name(name) && !is_manifest_name(name)) continue;  // the MANIFEST lists the others
    auto& required_bytes = inventory_.files[name];
    required_bytes = std::max(required_bytes, size_bytes);
  }
  write_inventory();
}

void file_tracker::release(const std::string& name) {
  std::unique_lock lock(mutex_);
  live_.erase(name);
  wals_.erase(name);
  if (inventory_.files.erase(name) == 0 || descriptor_ < 0) return;
  const bool is_written = write_inventory();
  lock.unlock();
  // A wrong inventory would reject an intact log.
  if (!is_written || !sync_inventory()) static_cast<void>(remove_inventory(data_dir_));
}

std::vector<file_tracker::lost_file> file_tracker::find_lost() const {
  std::unique_lock lock(mutex_);
  auto expected = inventory_.files;
  expected.insert(live_.begin(), live_.end());
  lock.unlock();
  std::vector<lost_file> lost;
  for (const auto& [name, size_bytes] : expected)
    if (auto present = check_log_file(data_dir_ + "/log/" + name, size_bytes, access_.cipher.get()); !present)
      lost.push_back({name, std::move(present).error()});
  lock.lock();
  std::erase_if(lost, [this](const lost_file& file) { return !live_.contains(file.name); });
  return lost;
}

}  // namespace bv::storage
