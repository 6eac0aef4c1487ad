// Decides where a partition is read, and whether it is still the log that the stored position refers to.
//
//   locating ── the position is within the broker's offsets ──► fetching ── the last record differs ──► stopped
//    │   ▲                                                         │                                      ▲
//    │   └──────────────── relocate(), after a doubt ──────────────┘                                      │
//    └──────────────────────── the position is outside the broker's offsets ──────────────────────────────┘
//
// librdkafka 2.0 knows neither topic IDs nor leader epochs. So fetching starts at the last applied record, and compares
// its fingerprint. That reveals a log that was truncated or recreated and has grown past the position again. After a
// seek, and for an adopted offset, the record before the position takes the place of the last applied record.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "protocols/connector/domain/contracts/connector.hpp"

namespace bv::kafka {

using stored_partition = connectors::connector::partition;

/// What the broker has of a partition.
struct offset_range {
  std::int64_t oldest = 0, end = 0;  ///< of the first record, and after the last
};

/// What the consumer group has committed for a partition.
struct group_offset {
  std::int64_t offset = -1;  ///< negative if it has none
  bool was_stored = false;   ///< this connector committed it, after it had stored the position
};

/// It has no socket, thread or clock.
class partition_cursor {
 public:
  explicit partition_cursor(stored_partition stored);
  /// For a partition that has no stored position.
  explicit partition_cursor(std::string id);

  /// Before the first record that is not finished. It may be stored only if has_position().
  [[nodiscard]] const stored_partition& position() const { return position_; }
  [[nodiscard]] bool has_position() const;
  /// It has no stored position, so locate() needs the consumer group's.
  [[nodiscard]] bool is_new() const { return position_.offset < 0; }
  [[nodiscard]] bool is_stopped() const { return position_.stop.has_value(); }
  /// Where the next fetch starts. Nothing unless it is fetching.
  [[nodiscard]] std::optional<std::int64_t> fetch_offset() const { return fetch_offset_; }
  /// It is locating, and all records that it has accepted are finished.
  [[nodiscard]] bool can_locate() const { return !fetch_offset_ && !is_stopped() && unfinished_.empty(); }

  /// Only if can_locate(). `range` must be newer than the last relocate().
  void locate(offset_range range, group_offset committed, timestamp now);
  void relocate() { fetch_offset_.reset(); }

  /// Returns whether the record must be applied.
  bool accept(std::int64_t offset, std::uint64_t fingerprint, timestamp now);
  /// A fetch has reached the partition's end, which can follow transaction markers and aborted records.
  void reach_end(std::int64_t end);
  /// The accepted records up to this one are finished.
  void finish(std::int64_t offset);

 private:
  struct accepted_record {
    std::int64_t offset = 0;
    std::uint64_t fingerprint = 0;
  };
  void stop(std::string reason, timestamp now);
  void pass_gap();

  stored_partition position_;
  offset_range range_;
  std::optional<std::int64_t> fetch_offset_;
  std::deque<accepted_record> unfinished_;  ///< the consumer's window bounds it
};

}  // namespace bv::kafka
