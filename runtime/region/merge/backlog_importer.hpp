#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>

#include "runtime/region/merge/importer.hpp"

namespace bv::runtime {
class durable_cell;
}

namespace bv::runtime::region {

/// Imports the backlog (backlog.hpp), which also keeps the records that the primary has rejected. Such a record moves to
/// the end, and is sent again after `rejected_retry_delay`. Threads: the executor's.
class backlog_importer {
 public:
  static constexpr duration rejected_retry_delay = std::chrono::minutes{1};
  /// Beyond this, set_aside() takes nothing, because each save() writes all records.
  static constexpr std::size_t size_bytes_max = std::size_t{16} << 20;

  /// Reads the cell and starts to import. Keeps `count` at the number of records.
  backlog_importer(durable_cell& cell, const importer::environment& env, std::atomic<std::uint64_t>& count,
                   std::uint64_t seed);

  /// Takes a rejected record of the outbox, which must keep it until save() has succeeded. False if there is no room.
  bool set_aside(const import_record& record);
  /// Writes the cell if it is outdated. Logs a failure, and returns false.
  bool save();

 private:
  /// Bounds the imports that a restart repeats.
  static constexpr std::size_t unsaved_changes_max = 4096;

  [[nodiscard]] importer::source as_source();
  void append(import_record record);
  void retry_later();
  void on_imported(std::uint64_t through);

  durable_cell& cell_;
  const merge_executor executor_;
  const note_handler notes_;
  std::atomic<std::uint64_t>& count_;
  std::map<std::uint64_t, import_record> records_;  ///< by position
  std::uint64_t last_ = 0;                          ///< the greatest position so far
  std::uint64_t due_through_ = 0;                   ///< later positions wait for the next retry
  std::size_t size_bytes_ = 0, unsaved_changes_ = 0, unreported_imports_ = 0;
  bool is_readable_ = false, is_retry_scheduled_ = false, has_save_failed_ = false;
  importer importer_;
};

}  // namespace bv::runtime::region
