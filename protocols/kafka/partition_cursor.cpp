#include "protocols/kafka/partition_cursor.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace bv::kafka {

using connectors::connector::partition_start;

partition_cursor::partition_cursor(stored_partition stored) : position_(std::move(stored)) {}

partition_cursor::partition_cursor(std::string id) : position_{.id = std::move(id), .offset = -1, .last_offset = -1} {}

bool partition_cursor::has_position() const { return !is_new() && position_.start == partition_start::offset; }

void partition_cursor::locate(offset_range range, group_offset committed, timestamp now) {
  BV_ASSERT(can_locate(), "a partition is located only between fetches");
  range_ = range;
  auto& offset = position_.offset;
  if (position_.start == partition_start::oldest) offset = range.oldest;
  if (position_.start == partition_start::end) offset = range.end;
  const bool is_position_missing = is_new() && committed.was_stored && committed.offset > range.oldest;
  if (is_new()) offset = committed.offset >= 0 ? committed.offset : range.oldest;
  position_.start = partition_start::offset;

  if (is_position_missing)
    return stop("this connector has committed the offset " + std::to_string(offset) +
                    ", but the log has no position; after a restore, records before that offset may be missing",
                now);
  if (offset < range.oldest)
    return stop("the broker has deleted the offsets " + std::to_string(offset) + " to " +
                    std::to_string(range.oldest - 1) + " before they were applied",
                now);
  if (offset > range.end)
    return stop("the partition was truncated or recreated: it ends at offset " + std::to_string(range.end) +
                    ", before the position " + std::to_string(offset),
                now);
  const auto compared_offset = position_.last_offset >= 0 ? position_.last_offset : offset - 1;
  fetch_offset_ = compared_offset >= range.oldest ? compared_offset : offset;
}

bool partition_cursor::accept(std::int64_t offset, std::uint64_t fingerprint, timestamp now) {
  if (!fetch_offset_ || offset < *fetch_offset_) return false;
  fetch_offset_ = offset + 1;
  if (offset >= position_.offset) {
    unfinished_.push_back({offset, fingerprint});
    return true;
  }
  if (position_.last_offset < 0) {
    position_.last_offset = offset;
    position_.last_fingerprint = fingerprint;
  }
  if (offset != position_.last_offset || fingerprint != position_.last_fingerprint)
    stop("the partition was truncated or recreated: the record at offset " + std::to_string(offset) +
             " is not the one that was applied",
         now);
  return false;
}

void partition_cursor::reach_end(std::int64_t end) {
  if (!fetch_offset_) return;
  if (end < position_.offset) return relocate();
  fetch_offset_ = std::max(*fetch_offset_, end);
  pass_gap();
}

void partition_cursor::finish(std::int64_t offset) {
  for (; !unfinished_.empty() && unfinished_.front().offset <= offset; unfinished_.pop_front()) {
    position_.last_offset = unfinished_.front().offset;
    position_.last_fingerprint = unfinished_.front().fingerprint;
    position_.offset = position_.last_offset + 1;
  }
  pass_gap();
}

/// Offsets without a record would otherwise count as lag, and as a loss once retention has deleted them.
void partition_cursor::pass_gap() {
  if (!unfinished_.empty())
    position_.offset = unfinished_.front().offset;
  else if (fetch_offset_)
    position_.offset = std::max(position_.offset, *fetch_offset_);
}

void partition_cursor::stop(std::string reason, timestamp now) {
  fetch_offset_.reset();
  position_.stop = {.reason = std::move(reason), .oldest_offset = range_.oldest, .end_offset = range_.end, .at = now};
}

}  // namespace bv::kafka
