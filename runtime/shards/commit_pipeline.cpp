#include "runtime/shards/commit_pipeline.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

commit_pipeline::open_batch::open_batch(const log_place& at)
    : builder(at.index, at.first_offset),
      waiting{.written = {.index = at.index, .first_offset = at.first_offset, .data = {}}},
      term(at.term) {}

commit_pipeline::commit_pipeline(shard_log& log, const limits& bounds, shard_metrics& measured, stamper stamp)
    : log_(log), bounds_(bounds), measured_(measured), stamp_(std::move(stamp)), committed_(log.committed()) {}

void commit_pipeline::resume() {
  BV_ASSERT(idle(), "batches in flight belong to an earlier leadership term");
  committed_ = log_.committed();
}

commit_pipeline::open_batch& commit_pipeline::opened() {
  if (open_) return *open_;
  auto& batch = open_.emplace(log_.next());
  if (spares_.empty()) return batch;
  batch.waiting.touched.swap(spares_.back().touched);
  batch.waiting.receipts.swap(spares_.back().receipts);
  spares_.pop_back();
  return batch;
}

void commit_pipeline::recycle(pipelined_batch& finished) {
  constexpr std::size_t spares_max = 4, spare_entries_max = 256;
  const auto entries = std::max(finished.touched.capacity(), finished.receipts.capacity());
  if (spares_.size() == spares_max || entries > spare_entries_max) return;
  finished.touched.clear();
  finished.receipts.clear();
  auto& spare = spares_.emplace_back();
  spare.touched.swap(finished.touched);
  spare.receipts.swap(finished.receipts);
}

storage::log_index commit_pipeline::add(entity& who, storage::record_view record,
                                        std::span<const storage::event_view> events) {
  auto& [builder, waiting, term] = opened();
  const auto index = waiting.written.index;
  record.previous = who.last;
  record.event_count = static_cast<std::uint32_t>(events.size());
  if (builder.empty() || !mutated("log-wake-up-lost"))
    for (const auto& event : events) waiting.written.kinds.add(who.type_tag, event.ordinal);
  if (who.touched_in != index) {
    who.touched_in = index;
    ++who.batches_since_snapshot;
    who.touch_slot = waiting.touched.size();
    waiting.touched.push_back({.who = &who,
                               .version_before = record.version - events.size(),
                               .wake_before = record.wake_before,
                               .is_first = who.last.value == 0});
  }
  auto& touched = waiting.touched[who.touch_slot];
  touched.version = record.version;
  touched.wake_after = record.wake_after;
  touched.states = touched.states || !record.state.empty();
  ++touched.records;
  touched.companion_told = false;
  if (mutated("event-and-timer-not-atomic")) record.wake_after = {};
  builder.add(record, events);
  who.last = index;
  ++who.uncommitted;
  ++waiting.record_count;
  measured_.records_uncommitted.add(1);
  return index;
}

void commit_pipeline::attach_snapshot(const entity& who, bytes data) {
  BV_ASSERT(holds(who), "a snapshot was taken of an entity without a record");
  open_->waiting.touched[who.touch_slot].taken =
      storage::snapshot{.version = who.version, .index = open_->waiting.written.index, .data = std::move(data)};
}

pipelined_batch& commit_pipeline::batch_at(storage::log_index index) {
  if (open_ && open_->waiting.written.index == index) return open_->waiting;
  const auto found = std::ranges::lower_bound(in_flight_, index, {}, [](const auto& one) { return one.written.index; });
  BV_ASSERT(found != in_flight_.end() && found->written.index == index, "no batch is in flight at this index");
  return *found;
}

void commit_pipeline::withhold(storage::log_index index, withheld_receipt answer) {
  batch_at(index).receipts.push_back(std::move(answer));
}

void commit_pipeline::withhold(storage::log_index index, withheld_view answer) {
  auto& batch = batch_at(index);
  batch.views_size_bytes += answer.answer.state.size();
  batch.views.push_back(std::move(answer));
}

bool commit_pipeline::has_room_for_view() const {
  auto size_bytes = open_ ? open_->waiting.views_size_bytes : 0;
  for (const auto& batch : in_flight_) size_bytes += batch.views_size_bytes;
  return size_bytes < withheld_states_bytes_max;
}

bool commit_pipeline::open_is_full() const {
  return open_ && open_->builder.size_bytes() >= bounds_.batch_size_bytes_max;
}

bool commit_pipeline::may_seal() const { return in_flight_.size() < bounds_.batches_in_flight_max; }

pipelined_batch* commit_pipeline::seal(timestamp now) {
  if (!open_) return nullptr;
  auto [builder, waiting, term] = std::move(*open_);
  open_.reset();
  measured_.batch_records.observe(builder.record_count());
  measured_.batch_bytes.observe(builder.size_bytes());
  const auto next_offset = builder.next_offset();
  waiting.written.stamp = stamp_(now);
  auto data = std::make_shared<const bytes>(std::move(builder).finish(term, waiting.written.stamp));
  waiting.written.last_offset = storage::event_offset{next_offset.value - 1};
  waiting.written.data = std::move(data);
  waiting.sealed_at = now;
  return &in_flight_.emplace_back(std::move(waiting));
}

std::vector<pipelined_batch> commit_pipeline::take_committed(storage::log_index index) {
  std::vector<pipelined_batch> taken;
  if (mutated("acknowledge-all-in-flight") && !in_flight_.empty()) index = in_flight_.back().written.index;
  while (!in_flight_.empty() && in_flight_.front().written.index <= index) {
    measured_.records_uncommitted.add(-in_flight_.front().record_count);
    taken.push_back(std::move(in_flight_.front()));
    in_flight_.pop_front();
  }
  committed_ = std::max(committed_, index);
  return taken;
}

std::vector<pipelined_batch> commit_pipeline::take_all() {
  std::vector<pipelined_batch> taken(std::make_move_iterator(in_flight_.begin()),
                                     std::make_move_iterator(in_flight_.end()));
  in_flight_.clear();
  if (open_) taken.push_back(std::move(open_->waiting));
  open_.reset();
  measured_.records_uncommitted.set(0);
  return taken;
}

void commit_pipeline::for_each(const std::function<void(pipelined_batch&)>& visit) {
  for (auto& batch : in_flight_) visit(batch);
  if (open_) visit(open_->waiting);
}

}  // namespace bv::runtime
