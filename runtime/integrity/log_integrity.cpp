#include "runtime/integrity/log_integrity.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/mutation.hpp"
#include "storage/holdings/held_shards.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view quarantine_cursor = "replication/quarantined";
constexpr std::string_view scrub_position_cursor = "replication/scrub/next";
constexpr std::string_view scrub_damage_cursor = "replication/scrub/damaged";
/// Makes the cursor greater than any index, so that a restore erases it: a restored log starts a new history.
constexpr std::uint64_t quarantine_flag = std::uint64_t{1} << 62;

error replica_diverged(std::size_t shard) {
  return {error_kind::unavailable,
          "replica_diverged",
          "this node is quarantined because its log of shard " + std::to_string(shard) +
              " differs from the majority's; use another node. Run `bv admin check` and `bv admin backup --as-is` here "
              "to save its events, then replace it",
          {},
          1000};
}

}  // namespace

result<std::optional<storage::log_index>> read_quarantine(storage::journal& log, storage::shard_id shard) {
  BV_ASSIGN(const auto stored, log.read_cursor(quarantine_cursor, shard));
  if (stored.value == 0) return std::nullopt;
  return std::min(storage::log_index{stored.value & ~quarantine_flag}, log.bounds(shard).last);
}

result<void> check_not_quarantined(storage::journal& log, std::uint16_t shard_count) {
  for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next()) {
    BV_ASSIGN(const auto quarantined, read_quarantine(log, shard));
    if (quarantined) return failure(replica_diverged(shard.value));
  }
  return {};
}

/// A cursor that cannot be read fails the start of its shard.
log_integrity::log_integrity(storage::journal& log, std::uint16_t shard_count) : log_(log), shards_(shard_count) {
  for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next()) {
    auto& state = shards_[shard.value];
    if (read_quarantine(log, shard).value_or(std::nullopt)) is_quarantined_ = state.is_quarantined = true;
    state.damaged_index = log.read_cursor(scrub_damage_cursor, shard).value_or(storage::event_offset{}).value;
    recheck_damage(shard);
  }
}

result<void> log_integrity::check() const {
  for (std::size_t shard = 0; is_quarantined() && shard < shards_.size(); ++shard)
    if (shards_[shard].is_quarantined) return failure(replica_diverged(shard));
  for (std::size_t shard = 0; is_quarantined() && shard < shards_.size(); ++shard)
    if (shards_[shard].has_lost_feed)
      return failure(
          error{error_kind::unavailable,
                "feed_diverged",
                "this node has read events of shard " + std::to_string(shard) +
                    " that its replicas have lost; use another node. Restart this one, which rebuilds its read models",
                {},
                1000});
  return {};
}

result<void> log_integrity::quarantine_feed(storage::shard_id shard) {
  log_.write_cursor(storage::feed_diverged_cursor, shard, storage::event_offset{1});
  const auto stored = log_.sync_cursors([](std::string_view) { return false; });
  shards_[shard.value].has_lost_feed = true;
  is_quarantined_ = true;
  if (on_quarantine_) on_quarantine_(check().error());
  return stored.map([](const auto&) {});
}

void log_integrity::on_quarantine(std::function<void(const error&)> handler) {
  on_quarantine_ = std::move(handler);
  if (const auto usable = check(); !usable) on_quarantine_(usable.error());
}

result<void> log_integrity::quarantine(storage::shard_id shard, storage::log_index committed) {
  if (!mutated("quarantine-not-stored"))
    log_.write_cursor(quarantine_cursor, shard, storage::event_offset{committed.value | quarantine_flag});
  // First, so that a quarantine that was reported survives a crash.
  const auto stored = log_.sync_cursors([](std::string_view) { return false; });
  shards_[shard.value].is_quarantined = true;
  is_quarantined_ = true;
  set_verification(shard, false, false);
  if (on_quarantine_) on_quarantine_(replica_diverged(shard.value));
  return stored.map([](const auto&) {});
}

void log_integrity::set_verification(storage::shard_id shard, bool is_disputed, bool is_digest_pending) {
  shards_[shard.value].is_disputed.store(is_disputed, std::memory_order_relaxed);
  shards_[shard.value].is_digest_pending.store(is_digest_pending, std::memory_order_relaxed);
}

/// The position becomes durable with the next commit or at shutdown, so an idle node writes nothing.
result<storage::log_survey> log_integrity::scrub(storage::shard_id shard, std::size_t size_bytes_max) {
  recheck_damage(shard);
  BV_ASSIGN(const auto position, log_.read_cursor(scrub_position_cursor, shard));
  const auto from = std::max(storage::log_index{position.value}, log_.bounds(shard).first);
  BV_ASSIGN(auto survey, log_.survey(shard, from, size_bytes_max));
  const storage::event_offset next{survey.at_end ? 0 : survey.next.value};
  if (next != position) log_.write_cursor(scrub_position_cursor, shard, next);
  scrubbed_batches_ += survey.next.value - from.value;
  if (survey.at_end) ++scrub_passes_;
  return survey;
}

bool log_integrity::record_damage(storage::shard_id shard, storage::log_index index) {
  std::uint64_t none = 0;
  if (!shards_[shard.value].damaged_index.compare_exchange_strong(none, index.value)) return false;
  log_.write_cursor(scrub_damage_cursor, shard, storage::event_offset{index.value});
  return true;
}

void log_integrity::recheck_damage(storage::shard_id shard) {
  auto& damaged_index = shards_[shard.value].damaged_index;
  if (damaged_index == 0) return;
  const auto survey = log_.survey(shard, storage::log_index{damaged_index.load()}, 1);
  if (!survey || !survey->corrupt.empty()) return;
  log_.write_cursor(scrub_damage_cursor, shard, {});
  damaged_index = 0;
}

integrity_status log_integrity::status() const {
  integrity_status status{.scrubbed_batches = scrubbed_batches_, .scrub_passes = scrub_passes_};
  for (const auto& shard : shards_) {
    status.shards_diverged += shard.is_quarantined || shard.has_lost_feed ? 1 : 0;
    status.feeds_diverged += shard.has_lost_feed ? 1 : 0;
    status.shards_disputed += shard.is_disputed ? 1 : 0;
    status.shards_damaged += shard.damaged_index != 0 ? 1 : 0;
    status.digests_pending += shard.is_digest_pending ? 1 : 0;
  }
  return status;
}

}  // namespace bv::runtime
