#include "runtime/order/commit_listener.hpp"

#include <utility>
#include <vector>

#include "storage/log_rules.hpp"
#include "storage/replay.hpp"

namespace bv::runtime {

result<void> report_begin(storage::journal& journal, commit_listener& listener, storage::shard_id shard,
                          storage::log_index through) {
  storage::event_offset end;
  if (through.value > 0) {
    BV_ASSIGN(const auto page, journal.read(shard, through, 1));
    if (page.empty()) return storage::missing_batch(shard, through);
    BV_ASSIGN(const auto last, storage::batch_reader::open(page.front().data));
    end = storage::event_offset{last.first_offset().value + last.event_count() - 1};
  }
  listener.on_begun(shard, end);
  return {};
}

result<void> take_in_batch(storage::derived_store& derived, commit_listener& listener, foreign_batch batch,
                           const update_observer& observe) {
  std::vector<storage::entity_update> updates;
  committed_batch written{.index = batch.index, .first_offset = {}, .last_offset = {}, .data = batch.data, .kinds = {}};
  BV_ASSIGN(const auto head, storage::batch_reader::open(*batch.data));
  written.first_offset = head.first_offset();
  written.stamp = head.written_at();
  written.last_offset = storage::event_offset{head.first_offset().value + head.event_count() - 1};
  const auto add_update = [&](const auto&, auto events, storage::entity_update update) {
    const auto tag = event_kinds::tag_of(update.entity.type());
    for (const auto& event : events) written.kinds.add(tag, event.ordinal);
    const auto taken = batch.snapshots.find(update.entity);
    if (taken != batch.snapshots.end() && taken->second.version <= update.version)
      update.taken = std::move(batch.snapshots.extract(taken).mapped());
    if (observe) observe(update, events.size());
    updates.push_back(std::move(update));
  };
  BV_TRY(storage::for_each_update(batch.shard, batch.index, *batch.data, add_update));
  // A reader that wants dropped events must learn that they are gone.
  if (head.knows_retention()) written.kinds = event_kinds::all();
  derived.apply(batch.shard, batch.index, std::move(updates));
  listener.on_committed(batch.shard, std::move(written));
  return {};
}

}  // namespace bv::runtime
