// The rows of a read model that have changed since its table was last written. See docs/adr/0045-write-behind.md.
//
//     page_rows ── commit() ──▶ row_buffer ── flush() ──▶ table
//
// The cursors are committed before each flush, and a flush writes all committed pages atomically. The table is
// therefore always the result of a prefix of the pages, and after a crash the log supplies the others.
//
// A flush removes rows from the buffer only after the table has them, so get() never returns an older row than before.
// A scan sees the pages that were committed when it began. While it runs, the buffer keeps the versions that later pages
// replace. If a flush begins before the table's own scan does, the table may be ahead, and the scan starts again.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <memory_resource>
#include <mutex>
#include <optional>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/log/projection.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

/// An encoded row, a decoded row, or with neither, a removal.
struct row_value {
  std::optional<bytes> encoded = {};
  std::shared_ptr<decoded_row> decoded = {};

  [[nodiscard]] bool is_removal() const { return !encoded && !decoded; }
};

struct changed_row {
  row_value value;
  bool is_new = false;  ///< the key was absent before its first change here, so a removal need not be passed on
};
/// The result of a commit does not depend on their order.
using changed_rows = std::pmr::unordered_map<bytes_view, changed_row>;

/// A copy of `key` that lives as long as `memory`.
bytes_view copy_key_to(std::pmr::monotonic_buffer_resource& memory, bytes_view key);

/// Threads: get() and scan() on any; everything else on the read model's actor.
class row_buffer final : public storage::table {
 public:
  /// Nothing else may write to `stored`.
  explicit row_buffer(std::shared_ptr<storage::table> stored) : stored_(std::move(stored)) {}

  /// Makes the changes visible atomically. `decoded_bytes` estimates the memory that their decoded rows have gained.
  /// `changes` is left with the values that were replaced, so that they are freed without the lock.
  void commit(changed_rows& changes, std::size_t decoded_bytes);
  /// Writes all changes to the table atomically. After an error they stay in the buffer.
  result<void> flush();

  /// Null if the row has not changed since the last flush.
  [[nodiscard]] const row_value* find(bytes_view key) const;
  [[nodiscard]] std::size_t row_count() const { return current_->rows.size(); }
  /// An estimate of the memory in use.
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }

  /// As commit().
  result<void> write_borrowed(std::span<const storage::borrowed_write> changes) override;
  result<std::optional<bytes>> get(bytes_view key) const override;
  /// Also fails with `overloaded`, if flushes overtake it `scan_attempts_max` times.
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override;

 private:
  static constexpr int scan_attempts_max = 16;

  struct buffered_row : changed_row {
    std::uint64_t page = 0;                                  ///< number of the commit that set `value`
    std::vector<std::pair<std::uint64_t, row_value>> older;  ///< replaced during scans, by ascending page

    /// Null if the row was first changed after that page.
    [[nodiscard]] const row_value* value_at(std::uint64_t last_page) const;
  };
  using buffered_rows = std::pmr::map<bytes_view, buffered_row>;

  /// The changes between two flushes. A scan keeps its generation alive.
  struct generation {
    std::pmr::monotonic_buffer_resource memory;  ///< of keys and nodes; erasing a row frees nothing here
    buffered_rows rows{&memory};
    /// All of `rows`. A search of the tree misses the processor's cache at most levels.
    std::pmr::unordered_map<bytes_view, buffered_rows::iterator> by_key{&memory};
    std::size_t scans = 0;  ///< while there are any, no row is erased
  };
  class snapshot;

  const std::shared_ptr<storage::table> stored_;
  /// The actor reads without it, because only the actor changes rows.
  mutable std::mutex mutex_;
  std::shared_ptr<generation> current_ = std::make_shared<generation>();
  std::uint64_t pages_ = 0, flushes_begun_ = 0;
  std::size_t size_bytes_ = 0;
};

}  // namespace bv::runtime
