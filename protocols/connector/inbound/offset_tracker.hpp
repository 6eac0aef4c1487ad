#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "protocols/connector/inbound/record.hpp"

namespace bv::connector::inbound {

/// The offsets that have been received and not confirmed. Records finish in any order, and a partition's position
/// advances over those that have no unfinished record before them.
class offset_tracker {
 public:
  /// Whether the offset is above all that its partition has had.
  [[nodiscard]] bool is_new(position at) const;
  /// The position must be new.
  void add(position at);
  /// False if the position is unknown or already finished.
  bool finish(position at);
  /// The positions that have advanced since the last call.
  std::vector<position> take_advanced();
  /// Forgets the finished records that take_advanced() has not covered, and returns their offsets.
  std::vector<std::int64_t> take_finished(partition_id partition);
  /// Forgets the finished records up to this one.
  void confirm(position at);
  void revoke(partition_id partition);

  [[nodiscard]] std::size_t unconfirmed() const { return unconfirmed_; }
  /// Records from the first unfinished one on.
  [[nodiscard]] std::size_t unfinished(partition_id partition) const;
  [[nodiscard]] std::size_t unfinished() const;

 private:
  struct slot {
    std::int64_t offset = 0;
    bool finished = false;
  };
  struct partition_offsets {
    std::deque<slot> slots;
    std::size_t reported = 0;  ///< how many of the first slots take_advanced() has covered
    std::int64_t last = 0;
  };

  std::map<partition_id, partition_offsets> partitions_;
  std::size_t unconfirmed_ = 0;
};

}  // namespace bv::connector::inbound
