#include "storage/cursors/history_thinner.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "storage/cursors/history_key.hpp"

namespace bv::storage {

duration history_period(duration age, duration way_back) {
  constexpr duration exact_age_max = std::chrono::minutes{10};
  constexpr std::int64_t periods_within_way_back = 4096;
  // A restore repeats the work of up to one period, and idempotency keys are remembered for at least a day.
  constexpr std::uint64_t period_intervals_max = 16'384;
  if (age <= std::min(way_back, exact_age_max)) return cursor_history_interval;
  const auto span = std::max<std::int64_t>(way_back / cursor_history_interval, 1);
  const auto intervals = std::max<std::int64_t>(age / cursor_history_interval, 1);
  const auto ratio = std::max(static_cast<double>(intervals) / static_cast<double>(span), 1.0);
  const auto finest = static_cast<double>(std::max<std::int64_t>(span / periods_within_way_back, 1));
  const auto length = static_cast<std::uint64_t>(std::min(finest * ratio * ratio, static_cast<double>(intervals)));
  return static_cast<std::int64_t>(std::bit_floor(std::min(length, period_intervals_max))) * cursor_history_interval;
}

result<bool> history_thinner::step(timestamp now) {
  BV_ASSIGN(const auto page, log_.sync_cursor_page(last_, page_size_));
  bool changed = false;
  for (const auto& cursor : page) {
    if (cursor.shard != last_.shard) kept_.clear();
    changed = add(cursor, now) || changed;
    last_ = cursor;
  }
  if (changed || page.size() == page_size_) return true;
  last_ = {};
  kept_.clear();
  return false;
}

bool history_thinner::add(const stored_cursor& cursor, timestamp now) {
  const auto key = parse_history_key(cursor.subscription);
  if (!key) return false;
  if (cursor.offset.value == 0) {  // earlier versions stored a removed entry as 0
    log_.write_cursor(cursor.subscription, cursor.shard, {});
    return true;
  }
  const auto age = (history_interval_of(now) - key->interval) * cursor_history_interval;
  const std::int64_t length = history_period(age, way_back_) / cursor_history_interval;
  const kept_entry entry{{length, key->interval / length}, key->interval, cursor.offset};
  auto& kept = kept_[std::string(key->subscription)];
  if (kept.period != entry.period) {
    kept = entry;
    return false;
  }
  // Names are in the order of their intervals only while these have equally many digits.
  const auto earlier = std::min(kept.interval, entry.interval);
  kept.interval = std::max(kept.interval, entry.interval);
  kept.value = std::min(kept.value, entry.value);
  // In this order, because a crash may keep only the first write.
  log_.write_cursor(history_name({kept.interval, key->subscription}), cursor.shard, kept.value);
  log_.write_cursor(history_name({earlier, key->subscription}), cursor.shard, {});
  return true;
}

}  // namespace bv::storage
