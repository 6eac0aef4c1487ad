#include "storage/parts/log_builder.hpp"

#include <utility>

#include "storage/compaction/block.hpp"
#include "storage/compaction/ranges.hpp"
#include "storage/log_rules.hpp"

namespace bv::storage {

log_builder::log_builder(std::unique_ptr<log_db> log) : log_(std::move(log)) {
  for (shard_id shard; shard.value < log_->shards(); shard = shard.next()) shards_.emplace_back(shard);
}

result<std::unique_ptr<log_builder>> log_builder::create(const store_options& options) {
  BV_ASSIGN(auto log, log_db::open(options));
  return std::unique_ptr<log_builder>(new log_builder(std::move(log)));
}

result<void> log_builder::append(shard_id shard, std::span<const log_entry> entries,
                                 const std::function<void(const batch_reader&)>& see) {
  if (entries.empty()) return {};
  auto& state = shards_.at(shard.value);
  log_edit edit{.shard = shard, .compacted = entries.back().index};
  std::size_t first = 0, size_bytes = 0;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto& entry = entries[i];
    if (const auto intact = verify_batch(entry.data); !intact) return corrupt_at(shard, entry.index, intact.error());
    BV_ASSIGN(const auto batch, state.walk.add(entry));
    if (see) see(batch);
    state.digest = digest_after(state.digest, batch);
    size_bytes += entry.data.size();
    if (size_bytes < block_size_bytes && i + 1 < entries.size()) continue;
    edit.stored.push_back({entry.index, compress_block(entries.subspan(first, i + 1 - first), state.digest)});
    written_bytes_ += edit.stored.back().data.size();
    first = i + 1;
    size_bytes = 0;
  }
  log_->begin();
  log_->apply(edit);
  return log_->write(false);
}

result<void> log_builder::put_cursors(std::span<const stored_cursor> cursors) {
  if (cursors.empty()) return {};
  log_->begin();
  for (const auto& [name, shard, offset] : cursors) log_->put_cursor(name, shard, offset);
  return log_->write(false);
}

}  // namespace bv::storage
