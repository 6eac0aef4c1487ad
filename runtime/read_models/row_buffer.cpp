#include "runtime/read_models/row_buffer.hpp"

#include "base/mutation.hpp"

namespace bv::runtime {
namespace {

using row_visitor = std::function<bool(bytes_view, bytes_view)>;

std::size_t owned_size_of(const row_value& value) {
  return (value.encoded ? value.encoded->size() : 0) + (value.decoded ? value.decoded->size_bytes() : 0);
}

}  // namespace

bytes_view copy_key_to(std::pmr::monotonic_buffer_resource& memory, bytes_view key) {
  auto* const copy = static_cast<char*>(memory.allocate(key.size(), 1));
  return {copy, key.copy(copy, key.size())};
}

const row_value* row_buffer::buffered_row::value_at(std::uint64_t last_page) const {
  if (page <= last_page) return &value;
  for (auto version = older.rbegin(); version != older.rend(); ++version)
    if (version->first <= last_page) return &version->second;
  return nullptr;
}

/// The buffered rows of a range as they were at its construction, in the order of a scan. It holds the lock only while
/// it moves to the next row, so a visitor may be slow and may read the buffer.
class row_buffer::snapshot {
 public:
  snapshot(const row_buffer& buffer, bytes_view from, bytes_view until, bool reverse)
      : buffer_(buffer), from_(from), until_(until), reverse_(reverse) {
    const std::lock_guard lock(buffer_.mutex_);
    generation_ = buffer_.current_;
    page_ = mutated("scan-misses-unwritten-rows") ? 0 : buffer_.pages_;
    flushes_begun_ = buffer_.flushes_begun_;
    const auto& rows = generation_->rows;
    position_ = reverse && until.empty() ? rows.end() : rows.lower_bound(reverse ? until : from);
    find_next();
    ++generation_->scans;
  }
  ~snapshot() {
    const std::lock_guard lock(buffer_.mutex_);
    --generation_->scans;
  }
  snapshot(const snapshot&) = delete;
  snapshot& operator=(const snapshot&) = delete;

  /// Whether the table may have later pages by now. A flush that was already running writes exactly this snapshot.
  [[nodiscard]] bool is_outdated() const {
    const std::lock_guard lock(buffer_.mutex_);
    return flushes_begun_ != buffer_.flushes_begun_;
  }

  /// Visits the buffered rows that precede a row of the table, then that row or its replacement. False: stop.
  bool visit_through(bytes_view key, bytes_view value, const row_visitor& visit) {
    while (key_ && (reverse_ ? *key_ > key : *key_ < key))
      if (!visit_next(visit)) return false;
    return key_ == key ? visit_next(visit) : visit(key, value);
  }

  void visit_rest(const row_visitor& visit) {
    while (key_)
      if (!visit_next(visit)) return;
  }

 private:
  bool visit_next(const row_visitor& visit) {
    if (value_.decoded) value_.encoded = value_.decoded->cached_bytes();
    if (key_ && value_.encoded && !visit(*key_, *value_.encoded)) return false;
    const std::lock_guard lock(buffer_.mutex_);
    find_next();
    return true;
  }

  /// Needs the lock.
  void find_next() {
    key_.reset();
    const auto& rows = generation_->rows;
    while (position_ != (reverse_ ? rows.begin() : rows.end())) {
      const auto row = reverse_ ? --position_ : position_++;
      const bytes_view key = row->first;
      if (reverse_ ? key < from_ : (!until_.empty() && key >= until_)) return;
      if (const auto* const value = row->second.value_at(page_)) {
        key_ = key;
        value_ = *value;
        return;
      }
    }
  }

  const row_buffer& buffer_;
  const bytes_view from_, until_;
  const bool reverse_;
  std::shared_ptr<generation> generation_;
  std::uint64_t page_ = 0, flushes_begun_ = 0;
  buffered_rows::const_iterator position_;
  std::optional<bytes_view> key_;  ///< of the next row; absent at the end
  row_value value_;
};

void row_buffer::commit(changed_rows& changes, std::size_t decoded_bytes) {
  constexpr std::size_t node_bytes = sizeof(buffered_rows::value_type) + 96;  // tree links and `by_key`
  const std::lock_guard lock(mutex_);
  ++pages_;
  size_bytes_ += decoded_bytes;
  auto& rows = current_->rows;
  auto& by_key = current_->by_key;
  const bool is_scanned = current_->scans > 0;
  for (auto& [key, change] : changes) {
    size_bytes_ += owned_size_of(change.value);
    const auto found = by_key.find(key);
    if (found == by_key.end()) {
      size_bytes_ += node_bytes + key.size();
      const auto copy = copy_key_to(current_->memory, key);
      by_key.emplace(copy, rows.try_emplace(copy, buffered_row{std::move(change), pages_, {}}).first);
      continue;
    }
    auto& row = found->second->second;
    std::swap(row.value, change.value);
    if (is_scanned) {
      size_bytes_ += sizeof(row.older.front());
      row.older.emplace_back(row.page, std::move(change.value));
    } else {
      size_bytes_ -= owned_size_of(change.value);
    }
    row.page = pages_;
    if (is_scanned || !row.is_new || !row.value.is_removal()) continue;
    rows.erase(found->second);
    by_key.erase(found);
  }
}

result<void> row_buffer::flush() {
  std::vector<storage::borrowed_write> changes;
  std::vector<bytes> encodings;
  changes.reserve(row_count());
  encodings.reserve(row_count());  // `changes` refers to its elements
  for (const auto& [key, row] : current_->rows) {
    if (row.value.is_removal() && (row.is_new || mutated("removal-not-written"))) continue;
    if (key.starts_with('\0') && mutated("rows-written-without-cursors")) continue;
    if (row.value.decoded)
      changes.push_back({key, encodings.emplace_back(row.value.decoded->to_bytes())});
    else
      changes.push_back({key, row.value.encoded});
  }
  std::unique_lock lock(mutex_);
  ++flushes_begun_;
  lock.unlock();
  auto written = changes.empty() ? result<void>() : stored_->write_borrowed(changes);
  auto replaced = std::make_shared<generation>();
  lock.lock();
  if (written) {
    current_.swap(replaced);
    size_bytes_ = 0;
  } else {
    // The table may have the rows although it has reported an error.
    for (auto& entry : current_->rows) entry.second.is_new = false;
  }
  lock.unlock();  // before the old rows are freed
  return written;
}

const row_value* row_buffer::find(bytes_view key) const {
  const auto found = current_->by_key.find(key);
  return found == current_->by_key.end() ? nullptr : &found->second->second.value;
}

result<void> row_buffer::write_borrowed(std::span<const storage::borrowed_write> changes) {
  changed_rows rows;
  for (const auto& change : changes) rows[change.key].value.encoded = change.value;
  commit(rows, 0);
  return {};
}

result<std::optional<bytes>> row_buffer::get(bytes_view key) const {
  std::unique_lock lock(mutex_);
  const auto* const value = find(key);
  if (value && !value->decoded) return value->encoded;
  const auto decoded = value ? value->decoded : nullptr;
  lock.unlock();
  if (decoded) return std::optional(decoded->cached_bytes());
  return stored_->get(key);
}

result<void> row_buffer::scan(bytes_view from, bytes_view until, bool reverse, const row_visitor& visit) const {
  for (int attempt = 0; attempt < scan_attempts_max; ++attempt) {
    snapshot buffered(*this, from, until, reverse);
    bool has_begun = false, continues = true;
    BV_TRY(stored_->scan(from, until, reverse, [&](bytes_view key, bytes_view value) {
      has_begun = has_begun || !buffered.is_outdated();
      continues = has_begun && buffered.visit_through(key, value, visit);
      return continues;
    }));
    if (!has_begun && buffered.is_outdated()) continue;
    if (continues) buffered.visit_rest(visit);
    return {};
  }
  return failure(
      error{error_kind::overloaded, "overloaded", "the read model is changing too fast to be scanned; retry", {}, 100});
}

}  // namespace bv::runtime
