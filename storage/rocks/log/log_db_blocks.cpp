// Reads of the journal's database. A key holds one batch, a range record or a compressed block, under its last index.
#include <algorithm>
#include <utility>

#include "storage/log_rules.hpp"
#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/log_db.hpp"
#include "storage/rocks/log_keys.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

tl::unexpected<error> unexpected_index(shard_id shard, log_index index, log_index found) {
  return corrupt_at(
      shard, index,
      {error_kind::internal, "journal_corrupt", "the batch has the unexpected index " + std::to_string(found.value)});
}

/// Verifies a batch or range record that is stored by itself, and that it belongs under `key`.
result<batch_reader> check_stored_batch(shard_id shard, log_index key, bytes_view data) {
  if (auto sound = verify_batch(data); !sound) return corrupt_at(shard, key, std::move(sound).error());
  auto batch = batch_reader::open(data);
  if (batch->index() != key) return unexpected_index(shard, key, batch->index());
  return batch;
}

bool entry_covers(const log_entry& entry, log_index index) {
  return entry.index == index || batch_reader::open(entry.data)->covers(index);
}

}  // namespace

tl::unexpected<error> log_db::failed_read(shard_id shard, log_index index, const rocksdb::Status& status) {
  return corrupt_at(shard, index, to_error(status, "can't read the journal"));
}

/// Keys that a truncation has deleted can lie within a later range record, so this cannot ignore range deletions as
/// walk_options() does. The callers notice an unreadable key that RocksDB leaves out, because it leaves a gap.
std::unique_ptr<rocksdb::Iterator> log_db::iterate(shard_id shard) const {
  return std::make_unique<bounded_iterator>(*db_, batches_, batch_key(shard, {}), batch_key(shard, format_mark_index),
                                            rocksdb::ReadOptions{});
}

result<log_db::block_ptr> log_db::open_block(shard_id shard, log_index key, bytes_view stored) const {
  if (!is_compressed_block(stored)) {
    BV_TRY(check_stored_batch(shard, key, stored));
    return std::make_shared<const log_block>(log_block{{{key, bytes(stored)}}});
  }
  auto block = blocks_.decompress(stored);
  if (!block) return corrupt_at(shard, key, std::move(block).error());
  if ((*block)->last() != key) return unexpected_index(shard, key, (*block)->last());
  return block;
}

result<log_db::block_ptr> log_db::block_at(shard_id shard, log_index index) const {
  bytes stored;
  const auto status = db_->Get({}, batches_, batch_key(shard, index), &stored);
  if (status.ok()) return open_block(shard, index, stored);
  if (!status.IsNotFound()) return failed_read(shard, index, status);
  const auto at = iterate(shard);
  at->Seek(batch_key(shard, index));
  if (!at->status().ok()) return failed_read(shard, index, at->status());
  if (!at->Valid()) return missing_batch(shard, index);
  BV_ASSIGN(auto block, open_block(shard, index_in_key(at->key().ToStringView()), at->value().ToStringView()));
  if (!entry_covers(*block->find(index), index)) return missing_batch(shard, index);
  return block;
}

result<log_db::block_ptr> log_db::block_before(shard_id shard, log_index key, const log_entry& first) const {
  const auto at = iterate(shard);
  at->SeekForPrev(batch_key(shard, log_index{key.value - 1}));
  if (!at->status().ok()) return failed_read(shard, log_index{first.index.value - 1}, at->status());
  const auto found = at->Valid() ? index_in_key(at->key().ToStringView()) : log_index{};
  if (!entry_covers(first, found.next())) return missing_batch(shard, found.next());
  if (!at->Valid()) return nullptr;
  return open_block(shard, found, at->value().ToStringView());
}

result<batch_reader> log_db::batch_at(shard_id shard, log_index index, bytes& data) {
  const auto block = block_at(shard, index);
  if (!block) {
    BV_TRY(absent(shard, index));
    return failure(block.error());
  }
  data = (*block)->find(index)->data;
  return batch_reader::open(data);
}

/// Bounds change before the batches do, so a batch that a reader misses may just have been dropped.
result<void> log_db::absent(shard_id shard, log_index index) const {
  const auto now = bounds(shard);
  if (index < now.first) return dropped(shard, now);
  return {};
}

result<std::vector<log_entry>> log_db::read(shard_id shard, log_index from, std::size_t size_bytes_max) {
  const auto known = bounds(shard);
  if (from < known.first) return dropped(shard, known);
  std::vector<log_entry> page;
  if (from > known.last) return page;
  auto next = from;
  std::size_t size_bytes = 0;
  const auto is_complete = [&] { return next > known.last || (!page.empty() && size_bytes >= size_bytes_max); };
  const auto add = [&](log_entry entry) {
    size_bytes += entry.data.size();
    next = entry.index.next();
    page.push_back(std::move(entry));
  };
  // An entity's history is followed from batch to batch. An iterator costs several times as much as a lookup.
  bytes data;
  const auto status = db_->Get({}, batches_, batch_key(shard, from), &data);
  if (!status.ok() && !status.IsNotFound()) return failed_read(shard, from, status);
  if (status.ok() && !is_compressed_block(data)) {
    BV_TRY(check_stored_batch(shard, from, data));
    add({from, std::move(data)});
    if (is_complete()) return page;
  }
  const auto at = iterate(shard);
  for (at->Seek(batch_key(shard, next)); at->Valid(); at->Next()) {
    const auto key = index_in_key(at->key().ToStringView());
    if (const auto stored = at->value().ToStringView(); is_compressed_block(stored)) {
      BV_ASSIGN(const auto block, open_block(shard, key, stored));
      auto entry = block->find(next);
      if (!entry_covers(*entry, next)) break;
      for (; entry != block->entries.end() && !is_complete(); ++entry) add(*entry);
    } else {
      BV_ASSIGN(const auto batch, check_stored_batch(shard, key, stored));
      if (!batch.covers(next)) break;
      add({key, bytes(stored)});
    }
    if (is_complete()) return page;
  }
  if (!at->status().ok()) return failed_read(shard, next, at->status());
  BV_TRY(absent(shard, next));
  if (next > bounds(shard).last) return page;  // it has just been truncated
  return missing_batch(shard, next);
}

}  // namespace bv::storage
