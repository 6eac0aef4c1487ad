#include "protocols/mqtt/domain/rules/row_map.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "base/threads/remote_rows.hpp"

namespace bv::mqtt {
namespace {

/// Of a row in the read model, in the event and in memory.
std::size_t stored_bytes(bytes_view key, const std::optional<bytes>& value) {
  return 32 + key.size() + (value ? value->size() : 0);
}

}  // namespace

void recent_rows::forget_through(std::uint64_t change) {
  base_ = std::max(base_, change);
  for (; !by_change_.empty() && by_change_.front().first <= change; by_change_.pop_front()) {
    const auto [number, row] = by_change_.front();
    if (row->second.change != number) continue;
    size_bytes_ -= stored_bytes(row->first, row->second.value);
    rows_.erase(row);
  }
}

std::optional<bytes> row_map::get(bytes_view key) {
  std::optional<bytes> value;
  const auto recent = recent_.rows_.find(key);
  if (recent != recent_.rows_.end() && (recent->second.change == change_ || !mutated("mqtt-recent-rows-ignored"))) {
    value = recent->second.value;
  } else if (recent_.base_ > 0) {
    auto found = stored_->get(bytes(prefix_).append(key));
    if (!found) throw row_read_failed(found.error());
    value = *std::move(found);
  }
  work_bytes_ += stored_bytes(key, value);
  return value;
}

std::vector<row_map::row> row_map::scan(bytes_view from, bytes_view until, std::size_t count_max,
                                        std::size_t size_bytes_max) {
  std::vector<row> found;
  std::size_t size = 0;
  const auto has_room = [&] { return found.size() < count_max && size <= size_bytes_max; };
  const auto add = [&](bytes_view key, bytes_view value) {
    found.push_back({bytes(key), bytes(value)});
    size += key.size() + value.size();
  };
  auto recent = recent_.rows_.lower_bound(from);
  const auto add_recent_before = [&](bytes_view end) {
    for (; recent != recent_.rows_.end() && recent->first < end && has_room(); ++recent)
      if (const auto& value = recent->second.value) add(recent->first, *value);
  };
  const auto visit = [&](bytes_view key, bytes_view value) {
    key.remove_prefix(prefix_.size());
    add_recent_before(key);
    if (has_room() && (recent == recent_.rows_.end() || recent->first != key)) add(key, value);
    return has_room();
  };
  if (recent_.base_ > 0)
    if (const auto done = stored_->scan(bytes(prefix_).append(from), bytes(prefix_).append(until), false, visit); !done)
      throw row_read_failed(done.error());
  add_recent_before(until);
  return found;
}

void row_map::replace(bytes_view key, const std::optional<bytes>& before, std::optional<bytes> value) {
  if (!before && !value) return;
  const auto size = stored_bytes(key, value);
  totals_.size_bytes += (value ? size : 0) - (before ? stored_bytes(key, before) : 0);
  work_bytes_ += size;
  const auto [row, is_new] = recent_.rows_.try_emplace(bytes(key));
  recent_.size_bytes_ += size - (is_new ? 0 : stored_bytes(key, row->second.value));
  row->second.value = std::move(value);
  if (std::exchange(row->second.change, change_) == change_) return;
  changed_.push_back(row);
  recent_.by_change_.emplace_back(change_, row);
}

void row_map::add_due(timestamp at, bytes_view key, bytes value) {
  replace(row_key::due(at, key), std::nullopt, std::move(value));
  if (totals_.due_at == timestamp{} || at < totals_.due_at) totals_.due_at = at;
}

std::optional<broker::rows_changed> row_map::finish(bool always) {
  if (changed_.empty() && !always) return std::nullopt;
  broker::rows_changed event{totals_.change = change_, {}};
  for (const auto row : changed_) append_change(event.rows, row->first, row->second.value);
  return event;
}

}  // namespace bv::mqtt
