#pragma once

#include <rocksdb/file_system.h>

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/inventory.hpp"

namespace bv::storage {

/// Knows which files the journal's database has while it is open, and keeps the inventory current. Threads: any.
class file_tracker {
 public:
  file_tracker(std::string data_dir, file_access access);
  ~file_tracker();
  file_tracker(const file_tracker&) = delete;
  file_tracker& operator=(const file_tracker&) = delete;

  /// A file system that reports to this tracker, which must outlive it.
  std::shared_ptr<rocksdb::FileSystem> wrap(const std::shared_ptr<rocksdb::FileSystem>& target);

  /// Writes the first inventory, once the database is open. Errors: `disk_full`, `data_dir_unusable`.
  result<void> start(std::uint64_t derived_generation);
  void set_derived_generation(std::uint64_t generation);

  /// A commit has succeeded. A failed one is truncated, so its bytes must never be required.
  void on_commit(bool is_synced);
  /// The WALs as of the last commit. Pass them to require() once they are synced.
  [[nodiscard]] file_sizes committed() const;
  void require(const file_sizes& durable);
  /// Durably stops requiring a file.
  void release(const std::string& name);

  struct lost_file {
    std::string name;
    error problem;
  };
  /// The files that another program has deleted or emptied. Blocks on the disk.
  [[nodiscard]] std::vector<lost_file> find_lost() const;

 private:
  class tracked_file;
  class tracking_file_system;
  struct wal_progress {
    std::uint64_t appended_bytes = 0, committed_bytes = 0;
  };

  /// The caller holds mutex_.
  bool write_inventory();
  [[nodiscard]] bool sync_inventory() const;

  const std::string data_dir_;
  const file_access access_;
  mutable std::mutex mutex_;
  int descriptor_ = -1;  ///< of the inventory, from start() on
  inventory inventory_;
  file_sizes live_;  ///< every file that must exist: 1 if it must not be empty, else 0
  std::map<std::string, wal_progress> wals_;
};

}  // namespace bv::storage
