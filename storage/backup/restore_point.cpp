#include "storage/backup/restore_point.hpp"

#include <algorithm>
#include <vector>

namespace bv::storage {
namespace {

/// In a cluster, stamps follow a clock that is up to 10 s ahead.
constexpr duration stamp_lead_max = std::chrono::seconds{11};
constexpr duration restore_point_precision = std::chrono::seconds{1};

}  // namespace

timestamp wall_time_of(batch_reader batch) {
  timestamp latest;
  record_view record;
  std::vector<event_view> events;
  while (batch.next(record, events).value_or(false))
    if (!record.dropped) latest = std::max(latest, record.at);
  return latest;
}

void restore_point_finder::add(shard_id shard, timestamp stamp, timestamp wall_time) {
  auto& progress = shards_[shard];
  progress.stamp_max = std::max(progress.stamp_max, stamp);
  first_stamp_ = std::min(first_stamp_, stamp);
  if (progress.stamp_max <= until_ || wall_time == timestamp{}) return;
  const bool is_displaced = progress.stamp_max - wall_time > stamp_lead_max;
  if (wall_time <= until_) {
    if (until_ - wall_time > restore_point_precision) earlier_stamp_ = std::max(earlier_stamp_, stamp);
    if (!is_displaced) return;
    displaced_stamp_ = std::max({displaced_stamp_, stamp, until_});
    displaced_time_ = std::max(displaced_time_, wall_time);
    follows_later_ = follows_later_ || progress.has_later;
  } else if (wall_time - backup_time_ > stamp_lead_max) {
    impossible_stamp_ = std::min(impossible_stamp_, stamp);
  } else if (!is_displaced || wall_time - until_ > restore_point_precision) {
    later_stamp_ = std::min(later_stamp_, stamp);
    progress.has_later = true;
  }
}

bool restore_point_finder::has_conflict() const { return follows_later_ || later_stamp_ <= displaced_stamp_; }

std::optional<timestamp> restore_point_finder::later_stamp() const {
  if (displaced_stamp_ == timestamp{}) return std::nullopt;
  // Times from before the log began show that the clock was behind, and then the stamps are right.
  if (has_conflict() && displaced_time_ < first_stamp_ && first_stamp_ <= until_) return std::nullopt;
  return displaced_stamp_;
}

bool restore_point_finder::is_ambiguous() const { return later_stamp() && has_conflict(); }

bool restore_point_finder::may_omit() const {
  const auto point = later_stamp().value_or(until_);
  return earlier_stamp_ > point || (impossible_stamp_ > point && impossible_stamp_ < later_stamp_);
}

}  // namespace bv::storage
