// Translates the time of `restore --until` into a stamp.
//
// Stamps never decrease, so after a clock was ahead they stay ahead. Records keep their wall time:
//
//   stamp       1  2  200  200.1  200.2
//   wall time   1  2  200  4      5        until 4.5: the stamp 200.1
//
// A clock that was behind at the last two batches leaves the same log, and the stamp would then be 2. The backup's own
// time decides: if it was made before 200, that time was wrong. Otherwise the point is ambiguous.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>

#include "base/time.hpp"
#include "storage/batch.hpp"

namespace bv::storage {

/// The latest time in a batch's readable records; 0 if it has none.
timestamp wall_time_of(batch_reader batch);

class restore_point_finder {
 public:
  restore_point_finder(timestamp until, timestamp backup_time) : until_(until), backup_time_(backup_time) {}

  /// Call it for each batch with records, in the order of its shard.
  void add(shard_id shard, timestamp stamp, timestamp wall_time);

  /// The last stamp to restore, if the wall times put the point later than the stamps do.
  [[nodiscard]] std::optional<timestamp> later_stamp() const;
  /// Whether later_stamp() includes batches that may really have been written after the requested time.
  [[nodiscard]] bool is_ambiguous() const;
  /// Whether a batch after the point may really have been written before the requested time.
  [[nodiscard]] bool may_omit() const;

 private:
  static constexpr timestamp none{std::numeric_limits<std::int64_t>::max()};
  struct shard_progress {
    timestamp stamp_max;  ///< stamps of version 0.2.0 can decrease
    bool has_later = false;
  };

  [[nodiscard]] bool has_conflict() const;

  const timestamp until_, backup_time_;
  std::map<shard_id, shard_progress> shards_;
  timestamp first_stamp_ = none;
  timestamp displaced_stamp_, displaced_time_;  ///< the greatest of the earlier batches that are stamped much later
  timestamp earlier_stamp_;                     ///< the greatest of all clearly earlier batches
  timestamp later_stamp_ = none;                ///< the least of the batches with a later, possible time
  timestamp impossible_stamp_ = none;           ///< the least of those with a time after the backup
  bool follows_later_ = false;                  ///< a displaced batch follows a later one in its shard
};

}  // namespace bv::storage
