// How a decision reads and writes the rows of its partition. It writes them as an event, which the read model applies
// a little later. Until then, the entity keeps the changed rows in memory.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "protocols/mqtt/domain/rules/stored_rows.hpp"
#include "runtime/log/projection.hpp"

namespace bv::mqtt {

/// The changed rows that the read model may not have yet. It is no part of the stored state.
class recent_rows {
 public:
  /// It has the changes after this one.
  [[nodiscard]] std::uint64_t base() const { return base_; }
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  /// The read model has, or must get, the changes up to this one.
  void forget_through(std::uint64_t change);

 private:
  friend class row_map;
  struct changed_row {
    std::optional<bytes> value;
    std::uint64_t change = 0;
  };
  using changed_rows = std::map<bytes, changed_row, std::less<>>;

  changed_rows rows_;
  std::deque<std::pair<std::uint64_t, changed_rows::iterator>> by_change_;
  std::uint64_t base_ = 0;
  std::size_t size_bytes_ = 0;
};

/// The rows as one decision sees them. A read that fails throws row_read_failed.
class row_map {
 public:
  struct row {
    bytes key, value;
  };

  /// `stored` must have the changes up to `recent.base()`, and may be null if that is 0. `totals` is kept up to date.
  row_map(const runtime::projection_view* stored, bytes prefix, recent_rows& recent, broker::row_state& totals)
      : stored_(stored), prefix_(std::move(prefix)), recent_(recent), totals_(totals), change_(totals.change + 1) {}

  [[nodiscard]] std::optional<bytes> get(bytes_view key);
  /// Up to `count_max` rows from `from` to before `until`. It stops after the row that exceeds `size_bytes_max`.
  [[nodiscard]] std::vector<row> scan(bytes_view from, bytes_view until, std::size_t count_max,
                                      std::size_t size_bytes_max = SIZE_MAX);

  /// Without a value, removes the row.
  void set(bytes_view key, std::optional<bytes> value) { replace(key, get(key), std::move(value)); }
  /// As set(), for a caller that has read the row or knows that it is absent.
  void replace(bytes_view key, const std::optional<bytes>& before, std::optional<bytes> value);
  /// Has the timer look at the row `key` at that time.
  void add_due(timestamp at, bytes_view key, bytes value = {});
  void remove_due(timestamp at, bytes_view key) { replace(row_key::due(at, key), bytes(), std::nullopt); }

  /// What the decision has read and written so far. It stands for its time and for the size of its event.
  [[nodiscard]] std::size_t work_bytes() const { return work_bytes_; }
  /// Nothing if no row has changed, unless `always`.
  std::optional<broker::rows_changed> finish(bool always);

 private:
  const runtime::projection_view* const stored_;
  const bytes prefix_;
  recent_rows& recent_;
  broker::row_state& totals_;
  const std::uint64_t change_;
  std::vector<recent_rows::changed_rows::iterator> changed_;
  std::size_t work_bytes_ = 0;
};

/// Keeps the rows of one kind decoded until flush(). An unused row is absent.
template <class Row>
class row_cache {
 public:
  explicit row_cache(row_map& rows) : rows_(rows) {}

  /// The reference is valid until flush(), which writes the changes.
  Row& operator[](const bytes& key) {
    const auto [found, is_new] = cached_.try_emplace(key);
    if (is_new) {
      found->second.stored = rows_.get(key);
      found->second.row = row_from<Row>(found->second.stored);
    }
    return found->second.row;
  }

  void flush() {
    for (const auto& [key, entry] : std::exchange(cached_, {}))
      if (auto value = entry.row.is_unused() ? std::nullopt : std::optional(to_row(entry.row)); value != entry.stored)
        rows_.replace(key, entry.stored, std::move(value));
  }

 private:
  struct cached_row {
    std::optional<bytes> stored;
    Row row;
  };

  row_map& rows_;
  std::map<bytes, cached_row> cached_;
};

}  // namespace bv::mqtt
