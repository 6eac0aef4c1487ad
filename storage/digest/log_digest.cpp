// A digest is a sum, not a hash chain. A replica can therefore add new batches before it has read the old ones, and
// subtract batches to compare itself with a shorter log. Each fingerprint covers its index, so the order still counts.
//
// A checkpoint is three cursors. They can be torn by a crash, erased by a restore, or outlive their batch when a region
// changes its role. The checksum includes that batch's fingerprint, so an invalid checkpoint is ignored.
#include "storage/digest/log_digest.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "base/assert.hpp"
#include "storage/log_rules.hpp"

namespace bv::storage {
namespace {

constexpr std::string_view digest_index_cursor = "replication/digest/index";
constexpr std::string_view digest_value_cursor = "replication/digest/value";
constexpr std::string_view digest_checksum_cursor = "replication/digest/checksum";
/// The limits of read_digest_point().
constexpr std::uint64_t subtracted_batches_max = 50'000, subtracted_pages_max = 32;

std::uint64_t hash_words(std::initializer_list<std::uint64_t> words) {
  return hash64(bytes_view(reinterpret_cast<const char*>(words.begin()), words.size() * sizeof(std::uint64_t)));
}

std::uint64_t checkpoint_checksum(const digest_point& point) { return hash_words({point.fingerprint, point.digest}); }

/// Only a range record knows its digest.
result<digest_point> point_of_entry(bytes_view data) {
  BV_ASSIGN(const auto batch, batch_reader::open(data));
  return digest_point{batch.index(), batch.term(), fingerprint_of(batch), batch.range().digest};
}

}  // namespace

/// Other nodes and stored checkpoints depend on the result: never change it.
std::uint64_t fingerprint_of(const batch_reader& batch) {
  if (batch.is_range()) return batch.range().fingerprint;
  // Each founder writes the first configuration itself, in the term that it has stored.
  const bool is_founding = batch.is_control() && batch.index().value == 1;
  return hash_words({is_founding ? 0 : batch.term().value, batch.index().value, batch.first_offset().value,
                     batch.event_count(), static_cast<std::uint64_t>(batch.written_at().ns)});
}

bool points_differ(const digest_point& first, const digest_point& second) {
  BV_ASSERT(first.index == second.index, "points of different batches are compared");
  const auto differ = [](std::uint64_t left, std::uint64_t right) { return left != 0 && right != 0 && left != right; };
  return differ(first.fingerprint, second.fingerprint) || differ(first.digest, second.digest) ||
         (first.index.value > 1 && differ(first.term.value, second.term.value));
}

result<digest_point> read_digest_point(journal& log, shard_id shard, log_index index, const digest_point& later) {
  BV_ASSERT(index.value > 0 && index <= later.index, "a digest is computed backwards from an earlier point");
  if (index == later.index) return later;
  BV_ASSIGN(auto page, log.read(shard, index, 1));
  if (page.empty()) return missing_batch(shard, index);
  BV_ASSIGN(auto point, point_of_entry(page.front().data));
  if (point.index != index) return digest_point{index, point.term};
  if (point.digest != 0 || later.digest == 0 || later.index.value - index.value > subtracted_batches_max) return point;
  auto digest = later.digest - later.fingerprint;
  auto next = index.next();
  for (std::uint64_t pages = 0; next < later.index; ++pages) {
    if (pages == subtracted_pages_max) return point;
    BV_ASSIGN(page, log.read(shard, next, log_page_size_bytes));
    for (auto entry = page.begin(); entry != page.end() && next < later.index; ++entry, next = next.next()) {
      BV_ASSIGN(const auto between, point_of_entry(entry->data));
      if (between.digest != 0) return point;
      digest -= between.fingerprint;
    }
  }
  point.digest = digest;
  return point;
}

result<void> log_digest::start(log_index committed) {
  BV_ASSERT(points_.empty(), "a digest is started twice");
  committed_ = committed;
  if (committed.value == 0) return {};
  BV_TRY(load_checkpoint(committed));
  std::vector<log_entry> page;
  if (committed.value - prefix_next_.value <= start_batches_max) {
    BV_ASSIGN(page, read_if_intact(prefix_next_, log_page_size_bytes));
  }
  if (page.empty() || page.back().index < committed) {
    BV_ASSIGN(page, log_.read(shard_, committed, 1));
    if (page.empty()) return missing_batch(shard_, committed);
  }
  origin_ = page.front().index;
  for (const auto& entry : page)
    if (entry.index <= committed) append(entry.data);
  return {};
}

/// A failed read would start a repair, and the replica can serve without these batches.
result<std::vector<log_entry>> log_digest::read_if_intact(log_index from, std::size_t size_bytes_max) {
  BV_ASSIGN(const auto survey, log_.survey(shard_, from, size_bytes_max));
  found_corruption_ = found_corruption_ || !survey.corrupt.empty();
  if (!survey.corrupt.empty() || from < log_.bounds(shard_).first) return std::vector<log_entry>{};
  return log_.read(shard_, from, size_bytes_max);
}

result<void> log_digest::load_checkpoint(log_index committed) {
  BV_ASSIGN(const auto index, log_.read_cursor(digest_index_cursor, shard_));
  if (index.value == 0 || index.value > committed.value) return {};
  BV_ASSIGN(const auto digest, log_.read_cursor(digest_value_cursor, shard_));
  BV_ASSIGN(const auto checksum, log_.read_cursor(digest_checksum_cursor, shard_));
  BV_ASSIGN(const auto page, read_if_intact(log_index{index.value}, 1));
  if (page.empty()) return {};
  BV_ASSIGN(auto point, point_of_entry(page.front().data));
  if (point.digest == 0) {
    point.digest = digest.value;
    if (checkpoint_checksum(point) != checksum.value) return {};
  }
  if (point.index > committed) return {};
  checkpoint_ = prefix_next_ = point.index;
  prefix_digest_ = point.digest - point.fingerprint;
  return {};
}

void log_digest::write_checkpoint(const digest_point& point) {
  BV_ASSERT(point.index <= committed_, "a checkpoint includes a batch that can still be truncated");
  log_.write_cursor(digest_index_cursor, shard_, event_offset{point.index.value});
  log_.write_cursor(digest_value_cursor, shard_, event_offset{point.digest});
  log_.write_cursor(digest_checksum_cursor, shard_, event_offset{checkpoint_checksum(point)});
  checkpoint_ = point.index;
  bytes_since_checkpoint_ = 0;
}

void log_digest::append(bytes_view batch) {
  auto point = point_of_entry(batch);
  if (point && point->digest != 0) {
    BV_ASSERT(point->index > last(), "a range record does not follow the last batch of the digest");
    points_.clear();
    origin_ = prefix_next_ = point->index;
    prefix_digest_ = point->digest - point->fingerprint;
  }
  BV_ASSERT(point && point->index == (points_.empty() ? origin_ : points_.back().index.next()),
            "a batch does not follow the last one of the digest");
  point->digest = point->fingerprint + (points_.empty() ? 0 : points_.back().digest);
  points_.push_back(*point);
  bytes_since_checkpoint_ += batch.size();
}

void log_digest::truncate(log_index from) {
  BV_ASSERT(from > committed_, "a committed batch is truncated");
  while (!points_.empty() && points_.back().index >= from) points_.pop_back();
}

void log_digest::commit(log_index through) {
  BV_ASSERT(through > committed_ && !points_.empty() && through <= points_.back().index,
            "the commit index moves backwards, or beyond the log");
  committed_ = through;
  while (points_.front().index.value + committed_points_max <= through.value) points_.pop_front();
  if (is_complete() &&
      (through.value >= checkpoint_.value + checkpoint_batches || bytes_since_checkpoint_ >= checkpoint_size_bytes))
    write_checkpoint(*at(through));
}

std::optional<digest_point> log_digest::at(log_index index) const {
  if (points_.empty() || index < points_.front().index || index > points_.back().index) return std::nullopt;
  auto point = points_[index.value - points_.front().index.value];
  point.digest = is_complete() ? prefix_digest_ + point.digest : 0;
  return point;
}

std::optional<digest_point> log_digest::at_or_after(log_index index) const {
  return points_.empty() || index.value == 0 ? std::nullopt : at(std::max(index, points_.front().index));
}

/// A range record has taken the prefix past the origin.
void log_digest::move_origin() {
  const auto first = points_.front();
  const auto before_points = first.digest - first.fingerprint;
  for (auto& point : points_) point.digest -= before_points;
  origin_ = first.index;
  if (prefix_next_ <= origin_) return;
  prefix_digest_ -= points_.at(prefix_next_.value - 1 - origin_.value).digest;
  prefix_next_ = origin_;
}

result<void> log_digest::catch_up(const std::vector<log_entry>& page) {
  if (is_complete()) return {};  // a range record has arrived meanwhile
  if (page.empty()) return missing_batch(shard_, prefix_next_);
  digest_point last;
  for (auto entry = page.begin(); entry != page.end() && !is_complete(); ++entry) {
    BV_ASSIGN(last, point_of_entry(entry->data));
    BV_ASSERT(last.index == prefix_next_ || (last.digest != 0 && last.index > prefix_next_),
              "a page does not continue the digest");
    prefix_digest_ = last.digest != 0 ? last.digest : prefix_digest_ + last.fingerprint;
    prefix_next_ = last.index.next();
    if (prefix_next_ > origin_) move_origin();
  }
  last.digest = prefix_digest_;
  write_checkpoint(is_complete() ? *at(committed_) : last);
  return {};
}

}  // namespace bv::storage
