#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/random.hpp"
#include "sim/plan/plan.hpp"
#include "sim/world/disk/backup_image.hpp"
#include "sim/world/disk/fault_disk.hpp"
#include "sim/world/disk/paced_journal.hpp"
#include "sim/world/event_heap.hpp"
#include "storage/memory_store.hpp"
#include "storage/store.hpp"

namespace bv::sim {

/// A copy of a disk, like the snapshot of a virtual machine's volume.
struct disk_image {
  std::shared_ptr<storage::memory_disk> memory = {};
  std::map<std::string, bytes> files = {};  ///< by relative path
  std::set<backup_image::cursor_key> cursor_keys = {};
};

/// One node's disk: outlives the node's process, and decides how long a write takes, whether it fails and what a crash
/// leaves of it.
///
/// In tier memory a write is all or nothing: a torn one is what recovery would make of it, nothing. In tier rocks the
/// bytes really go to files, fail there, and are torn there. One thread.
class node_disk {
 public:
  struct settings {
    storage_tier tier = storage_tier::memory;
    std::uint16_t shards = 4;
    span write_time;
    std::uint64_t seed = 0;
    std::string folder;       ///< tier rocks: where the files go
    bool replicated = false;  ///< what is derived is left to whoever knows what is committed
  };
  using written_hook = std::function<void(storage::shard_id, storage::log_index, bytes_view)>;
  using write_begun_hook = std::function<void(std::uint64_t number)>;
  using noted_hook = std::function<void(std::string_view cursor, storage::shard_id, storage::event_offset)>;
  using truncated_hook = std::function<void(storage::shard_id, storage::log_index from)>;

  /// `written` sees every batch that is on the disk from then on; `write_begun` is called
  /// while a write is under way, with its number, counted from 1 over all restarts.
  node_disk(event_heap& time, settings chosen, written_hook written, write_begun_hook write_begun);
  /// Sees each cursor that is written; before open().
  void on_note(noted_hook noted) { noted_ = std::move(noted); }
  /// Sees where a log is to be cut; before open().
  void on_truncate(truncated_hook truncated) { truncated_ = std::move(truncated); }
  /// Sees each batch when it is queued for writing; before open().
  void on_append(written_hook appended) { appended_ = std::move(appended); }
  /// Sees each shard whose log has been removed; before open().
  void on_drop(std::function<void(storage::shard_id)> dropped) { dropped_ = std::move(dropped); }
  ~node_disk();

  /// The store of a process that starts. The last one must be gone.
  result<storage::store> open();
  /// The store for work before a process starts: it does not catch up, and its writes take no time.
  result<storage::store> open_offline(bool removes_derived = false) { return open_store(false, removes_derived); }
  /// Changes settings::replicated for the next open().
  void set_replicated(bool replicated) { chosen_.replicated = replicated; }
  /// The power goes, or the process is killed: `what` becomes of the write that is under way. The open store is dead.
  void crash(unsynced what);
  /// The process is about to close its store in peace: from now on what is under way is the store's own business.
  void release();
  /// After crash(), once the store is gone: what the power took from the files is taken.
  void settle_after_crash();
  /// Replaces the disk by one that holds `backup`, or nothing if that is null. No store may be open.
  result<void> replace(const backup_image* backup);
  /// A store may be open.
  [[nodiscard]] result<disk_image> copy() const;
  /// Replaces the disk's content. The image may be that of another node. No store may be open.
  result<void> put_back(const disk_image& image);
  /// Deletes `log/*.log` or all of `log/`, in tier rocks. No store may be open.
  result<void> delete_log_files(bool only_wal);
  /// Every cursor that was ever written.
  [[nodiscard]] const std::set<backup_image::cursor_key>& cursor_keys() const { return cursor_keys_; }
  /// As memory_disk::key_space_sizes(). Empty in tier rocks.
  [[nodiscard]] std::map<std::string, std::uint64_t> key_space_sizes() const;

  /// From now on until it is opened again every write fails so.
  void fail_writes(const error& why);
  void set_write_time(const span& to) { write_time_ = to; }
  void heal() { write_time_ = chosen_.write_time; }
  /// Flips a bit of a committed batch: at once in tier memory, at
  /// the next crash in tier rocks. False if there is no batch.
  bool corrupt();

  [[nodiscard]] std::uint64_t writes() const { return writes_; }
  /// Whether writes will fail, though nobody may have noticed yet.
  [[nodiscard]] bool failing() const { return failing_.has_value(); }
  [[nodiscard]] bool writing() const { return journal_ && journal_->writing(); }

 private:
  result<storage::store> open_store(bool catches_up, bool removes_derived = false);
  void begin_write();
  void finish_write();
  void tear_next_write();

  event_heap& time_;
  settings chosen_;
  const written_hook written_;
  const write_begun_hook write_begun_;
  noted_hook noted_;
  truncated_hook truncated_;
  written_hook appended_;
  std::function<void(storage::shard_id)> dropped_;
  runtime::random_source lots_;
  runtime::random_source damage_;  ///< of files only: the tiers' other lots stay the same
  span write_time_;
  std::uint64_t writes_ = 0;
  std::uint64_t process_ = 0;  ///< counts opens: a write of an earlier process is over

  std::set<backup_image::cursor_key> cursor_keys_;
  std::optional<storage::memory_disk> memory_;  ///< never empty
  fault_disk files_;
  paced_journal* journal_ = nullptr;  ///< of the open store
  storage::derived_store* derived_ = nullptr;
  std::optional<error> failing_;
  bool rots_ = false;  ///< tier rocks, at the next crash
};

}  // namespace bv::sim
