#include <algorithm>
#include <utility>

#include "base/hash.hpp"
#include "storage/batch.hpp"
#include "storage/derived_store.hpp"
#include "storage/log_rules.hpp"

namespace bv::storage {
namespace {

/// A history is held whole. Snapshots keep the stretch since the last one short; only a type that takes none
/// can come near this.
constexpr std::size_t history_size_bytes_max = std::size_t{256} << 20;

/// Where the entity's records go on before this batch: the `previous` of its first
/// record here; 0 if that holds the whole state, for then nothing before is needed, or
/// there. A hot entity has many in one batch, whose `previous` names the batch itself.
result<log_index> previous_of(const log_entry& entry, shard_id shard, const entity_key& entity) {
  auto reader = batch_reader::open(entry.data);
  if (!reader) return corrupt_at(shard, entry.index, std::move(reader).error());
  record_view record;
  std::vector<event_view> events;
  for (;;) {
    const auto more = reader->next(record, events);
    if (!more) return corrupt_at(shard, entry.index, more.error());
    if (!*more) break;
    if (record.entity != entity.text()) continue;
    if (!record.state.empty()) return log_index{};
    if (record.previous >= entry.index) break;
    return record.previous;
  }
  // Not where an entity is led: there the state that stands for it is known.
  if (reader->knows_retention())
    return failure(
        error_kind::unavailable, "catching_up",
        "older records of " + entity.text() +
            " were dropped, and this node has not yet reached the snapshot that replaces them; retry shortly",
        entity.text());
  return corrupt_at(shard, entry.index,
                    {error_kind::internal, "journal_corrupt",
                     "the batch should hold a record of " + entity.text() + " that follows an earlier one"});
}

/// Reads batches one before the other. Of an entity that is in nearly every batch
/// many are read at once: each look-up for itself costs several times as much.
/// A short burst of commands is read batch by batch, so that the cost stays in proportion to the history.
class backward_reader {
 public:
  backward_reader(journal& log, shard_id shard, log_index after, const batch_memory* memory)
      : log_(log), shard_(shard), after_(after), memory_(memory) {}

  result<log_entry> read(log_index at) {
    if (const auto kept = memory_ ? memory_->find(shard_, at) : nullptr) return log_entry{at, *kept};
    if (last_read_ <= at || last_read_.value - at.value > dense_gap_max) dense_batches_ = dense_bytes_ = 0;
    last_read_ = at;
    if (dense_batches_ >= dense_batches_min && !alone_ && (page_.empty() || at < page_.front().index)) fill(at);
    BV_ASSIGN(auto batch, take(at));
    ++dense_batches_;
    dense_bytes_ += batch.data.size();
    return batch;
  }

 private:
  /// Batches from one of the entity's to the one before.
  static constexpr std::uint64_t dense_gap_max = 4;
  static constexpr std::size_t dense_batches_min = 16;
  static constexpr std::uint64_t page_batches = 128;
  static constexpr std::size_t page_bytes_max = std::size_t{512} << 10;

  [[nodiscard]] bool holds(log_index at) const {
    return !page_.empty() && at >= page_.front().index && at <= page_.back().index;
  }

  result<log_entry> take(log_index at) {
    if (holds(at)) return log_entry{at, std::move(std::ranges::lower_bound(page_, at, {}, &log_entry::index)->data)};
    BV_ASSIGN(auto alone, log_.read(shard_, at, 1));
    if (alone.empty()) return missing_batch(shard_, at);
    return std::move(alone.front());
  }

  /// The journal limits a read by size, which is estimated from the latest batches. The page may end before `through`.
  void fill(log_index through) {
    page_.clear();
    const auto before = std::max(after_.value, through.value - std::min(through.value, page_batches));
    const log_index from{std::max(before + 1, log_.bounds(shard_).first.value)};
    if (from >= through) return;
    const std::size_t expected_bytes = (through.value - from.value + 1) * dense_bytes_ / dense_batches_;
    if (auto read = log_.read(shard_, from, std::min(expected_bytes, page_bytes_max)))
      page_ = *std::move(read);
    else
      alone_ = true;  // what can't be read may be a batch without a record of the entity
  }

  journal& log_;
  const shard_id shard_;
  const log_index after_;
  const batch_memory* const memory_;
  log_index last_read_;
  std::size_t dense_batches_ = 0, dense_bytes_ = 0;  ///< read since the last larger gap
  bool alone_ = false;
  std::vector<log_entry> page_;  ///< consecutive; those that were asked for are empty
};

}  // namespace

result<entity_history> read_history(journal& log, shard_id shard, const entity_key& entity, log_index last,
                                    log_index after, const batch_memory* memory) {
  entity_history found;
  backward_reader reader(log, shard, after, memory);
  std::size_t size_bytes = 0;
  for (auto at = last; at > after;) {
    BV_ASSIGN(auto batch, reader.read(at));
    size_bytes += batch.data.size();
    if (size_bytes > history_size_bytes_max)
      return failure(error_kind::too_large, "history_too_large",
                     "the records of " + entity.text() + " after batch " + std::to_string(after.value) +
                         " lie in more than " + std::to_string(history_size_bytes_max) +
                         " bytes of batches; read from a later one, or take snapshots",
                     entity.text());
    BV_ASSIGN(const auto previous, previous_of(batch, shard, entity));
    found.batches.push_back(std::move(batch));
    at = previous;
  }
  std::reverse(found.batches.begin(), found.batches.end());
  return found;
}

result<void> visit_history(journal& log, shard_id shard, const entity_key& entity, log_index last, log_index after,
                           const std::function<result<void>(const log_entry&)>& visit, const batch_memory* memory,
                           std::size_t held_bytes_max) {
  // The history is cut into segments that fit. This stack has the newest batch of each one that is still to be visited.
  std::vector<log_index> segments{last};
  while (!segments.empty()) {
    backward_reader reader(log, shard, after, memory);
    std::vector<log_entry> held;
    std::size_t held_bytes = 0;
    for (auto at = segments.back(); at > after;) {
      if (held_bytes > held_bytes_max) {
        segments.push_back(at);
        held.clear();
        held_bytes = 0;
      }
      BV_ASSIGN(auto batch, reader.read(at));
      BV_ASSIGN(at, previous_of(batch, shard, entity));
      held_bytes += batch.data.size();
      held.push_back(std::move(batch));
    }
    for (auto batch = held.rbegin(); batch != held.rend(); ++batch) BV_TRY(visit(*batch));
    after = segments.back();
    segments.pop_back();
  }
  return {};
}

}  // namespace bv::storage
