#include "sim/world/disk/backup_image.hpp"

#include <algorithm>
#include <cstddef>

#include "storage/backup/cursors.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/batch.hpp"
#include "storage/log_rules.hpp"

namespace bv::sim {

result<std::vector<storage::stored_cursor>> backup_image::read_cursors(const sources& disks) {
  std::set<cursor_key> keys;
  for (std::size_t i = 0; i < disks.size(); ++i)
    for (const auto& key : *disks[i].keys)
      if (key.second.value == i) keys.insert(key);
  std::vector<storage::stored_cursor> cursors;
  for (const auto& [name, shard] : keys) {
    BV_ASSIGN(const auto offset, disks[shard.value].journal->read_cursor(name, shard));
    if (offset.value != 0) cursors.push_back({name, shard, offset});
  }
  return cursors;
}

result<backup_image> backup_image::take(const sources& disks, const runtime::log_cut& cut,
                                        const std::vector<storage::stored_cursor>& confirmed) {
  constexpr std::size_t page_size_bytes = std::size_t{1} << 20;
  backup_image image;
  std::vector<storage::restored_shard> ends;
  for (storage::shard_id shard; shard.value < static_cast<std::uint16_t>(cut.last.size()); ++shard.value) {
    auto& journal = *disks[shard.value].journal;
    if (disks[shard.value].committed < cut.last[shard.value])
      return storage::missing_batch(shard, cut.last[shard.value]);
    auto& log = image.logs.emplace_back();
    auto& end = ends.emplace_back();
    while (end.last < cut.last[shard.value]) {
      BV_ASSIGN(auto page, journal.read(shard, end.last.next(), page_size_bytes));
      if (page.empty()) return storage::missing_batch(shard, end.last.next());
      for (auto& entry : page)
        if (entry.index <= cut.last[shard.value]) log.push_back(std::move(entry));
      BV_ASSIGN(const auto batch, storage::batch_reader::open(log.back().data));
      end = {batch.index(), storage::event_offset{batch.next_offset().value - 1}, batch.term()};
    }
    image.highest_term = std::max(image.highest_term, storage::stored_term(journal, shard));
  }
  BV_ASSIGN(auto cursors, read_cursors(disks));
  image.cursors = storage::restored_cursors(std::move(cursors), ends, cut.time + duration{1}, confirmed);
  return image;
}

result<void> backup_image::restore_into(storage::journal& journal, timestamp now) const {
  for (storage::shard_id shard; shard.value < static_cast<std::uint16_t>(logs.size()); ++shard.value)
    BV_TRY(journal.write_hard_state(shard, {storage::term_after_restore(highest_term, now), 0}));
  struct : storage::journal_listener {
    void on_durable(storage::shard_id, storage::log_index) override {}
    void on_failed(storage::shard_id, storage::log_index, const error& why) override { outcome = failure(why); }
    result<void> outcome;
  } listener;
  for (const auto& [name, shard, offset] : cursors) journal.write_cursor(name, shard, offset);
  for (storage::shard_id shard; const auto& log : logs) {
    journal.listen(shard, listener);
    for (const auto& entry : log) journal.append(shard, entry.index, entry.data);
    ++shard.value;
  }
  journal.close();
  return listener.outcome;
}

}  // namespace bv::sim
