// Plans the changes to stored batches: compression, retention and repair. A plan reads the database, and apply() adds it
// to one commit. No other change of the shard's stored batches may come between the two.
//
// Compressed blocks exist only up to compacted(). Each has the digest of the log at its end, so the digest that a range
// record needs is found without reading the log from its start.
#include <algorithm>
#include <utility>

#include "storage/batch_layout.hpp"
#include "storage/compaction/ranges.hpp"
#include "storage/digest/log_digest.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocks/log_db.hpp"
#include "storage/rocks/log_keys.hpp"

namespace bv::storage {

/// Consecutive stored blocks that are rewritten together.
struct log_db::window {
  std::vector<log_index> keys;
  std::vector<log_entry> entries;

  void append(const log_block& block) {
    keys.push_back(block.last());
    entries.insert(entries.end(), block.entries.begin(), block.entries.end());
  }
};

result<std::uint64_t> log_db::digest_through(shard_id shard, block_ptr block) const {
  std::uint64_t later = 0;  // of the single batches after `block`
  while (block) {
    if (block->is_compressed) return block->digest + later;
    BV_ASSIGN(const auto batch, batch_reader::open(block->entries.front().data));
    if (batch.is_range()) return batch.range().digest + later;
    later += fingerprint_of(batch);
    BV_ASSIGN(block, block_before(shard, block->last(), block->entries.front()));
  }
  return later;
}

/// Returns the digest before the window. The block there first joins the window if it is small, or ends with entries
/// that can be merged. It must lie after `planned`, where the same edit has ended so far.
result<std::uint64_t> log_db::extend_window(shard_id shard, window& changed, log_index planned) const {
  constexpr std::size_t small_block_bytes = block_size_bytes / 2;
  const bool may_merge = is_expired(changed.entries.front().data);
  // The usual case needs no decompression.
  if (bytes stored;
      !may_merge &&
      db_->Get({}, batches_, batch_key(shard, log_index{changed.entries.front().index.value - 1}), &stored).ok())
    if (const auto digest = digest_of_block(stored, small_block_bytes)) return *digest;
  BV_ASSIGN(auto before, block_before(shard, changed.keys.front(), changed.entries.front()));
  if (before && before->last() > planned &&
      (size_of_entries(before->entries) < small_block_bytes ||
       (may_merge && is_expired(before->entries.back().data)))) {
    changed.keys.insert(changed.keys.begin(), before->last());
    changed.entries.insert(changed.entries.begin(), before->entries.begin(), before->entries.end());
    BV_ASSIGN(before, block_before(shard, changed.keys.front(), changed.entries.front()));
  }
  return digest_through(shard, std::move(before));
}

result<void> log_db::plan_window(log_edit& edit, window changed, log_index planned, log_index merge_through) const {
  BV_ASSIGN(auto digest, extend_window(edit.shard, changed, planned));
  const auto entries = merge_expired(std::move(changed.entries), digest, merge_through);
  const auto total_bytes = size_of_entries(entries);
  const auto wanted_bytes = total_bytes / std::max<std::size_t>(total_bytes / block_size_bytes, 1);
  auto key = changed.keys.begin();
  std::size_t size_bytes = 0;
  for (auto begin = entries.begin(), end = begin; end != entries.end();) {
    digest = digest_after(digest, *batch_reader::open(end->data));
    size_bytes += end->data.size();
    const auto last = (end++)->index;
    if (size_bytes < wanted_bytes && end != entries.end()) continue;
    for (; key != changed.keys.end() && *key <= last; ++key)
      if (*key < last) edit.erased.push_back(*key);
    edit.stored.push_back({last, compress_block({std::exchange(begin, end), end}, digest)});
    size_bytes = 0;
  }
  return {};
}

result<log_edit> log_db::plan_compaction(shard_id shard, std::vector<log_entry> page, log_index merge_through) const {
  log_edit edit{.shard = shard, .compacted = page.back().index};
  window added{.keys = {}, .entries = std::move(page)};
  added.keys.reserve(added.entries.size());
  for (const auto& entry : added.entries) added.keys.push_back(entry.index);
  BV_TRY(plan_window(edit, std::move(added), {}, merge_through));
  return edit;
}

result<log_edit> log_db::plan_replacement(shard_id shard, std::span<const log_entry> fresh,
                                          log_index merge_through) const {
  log_edit edit{.shard = shard};
  const auto end = compacted(shard);
  for (log_index planned; !fresh.empty() && fresh.front().index <= end;) {
    window changed;
    std::size_t count = 0;
    for (auto next = fresh.front().index;;) {
      BV_ASSIGN(const auto block, block_at(shard, next));
      changed.append(*block);
      next = block->last().next();
      while (count < fresh.size() && fresh[count].index < next) ++count;
      const bool is_last_fresh = count > 0 && fresh[count - 1].index == block->last();
      const bool may_merge = block->last() < merge_through.next() &&
                             is_expired(is_last_fresh ? fresh[count - 1].data : block->entries.back().data);
      if (next > end || !(may_merge || (count < fresh.size() && fresh[count].index == next))) break;
    }
    changed.entries = splice_entries(std::move(changed.entries), fresh.first(count));
    fresh = fresh.subspan(count);
    const auto last = changed.keys.back();
    BV_TRY(plan_window(edit, std::move(changed), std::exchange(planned, last), merge_through));
  }
  edit.stored.insert(edit.stored.end(), fresh.begin(), fresh.end());
  return edit;
}

/// What it touches is stored uncompressed, because the digest before it may be in a corrupt block.
log_edit log_db::plan_repair(shard_id shard, std::span<const log_entry> fresh, log_index last) const {
  log_edit edit{.shard = shard};
  if (fresh.empty()) return edit;
  const auto from = std::max(batch_reader::open(fresh.front().data).map(&batch_reader::first_index).value_or(last),
                             bounds(shard).first);
  const auto through = fresh.back().index, stored_last = bounds(shard).last;
  window intact;
  for (auto next = from; next <= std::min(through, stored_last);) {
    const auto block = block_at(shard, next);
    if (block) intact.append(**block);
    next = (block ? (*block)->last() : end_of_corruption(shard, next)).next();
  }
  edit.cleared = {from, std::max(through, intact.keys.empty() ? through : intact.keys.back())};
  edit.stored = splice_entries(std::move(intact.entries), fresh);
  std::erase_if(edit.stored, [last](const log_entry& entry) { return entry.index > last; });
  return edit;
}

void log_db::apply(const log_edit& edit) {
  const auto shard = edit.shard;
  if (edit.cleared)
    pending_.DeleteRange(batches_, batch_key(shard, edit.cleared->first),
                         batch_key(shard, edit.cleared->second.next()));
  for (const auto index : edit.erased) pending_.Delete(batches_, batch_key(shard, index));
  for (const auto& [index, data] : edit.stored) put_batch(shard, index, data);
  if (edit.compacted) set_compacted(shard, *edit.compacted);
}

void log_db::set_compacted(shard_id shard, log_index through) {
  bytes value;
  put_fixed(value, through.value);
  pending_.Put(meta_, meta_key('k', shard), value);
  const std::lock_guard lock(bounds_mutex_);
  compacted_.at(shard.value) = through;
}

log_index log_db::compacted(shard_id shard) const {
  const std::lock_guard lock(bounds_mutex_);
  return compacted_.at(shard.value);
}

unsigned log_db::stored_format() const { return look_at(shard_id{0}, format_mark_index).IsNotFound() ? 1 : 2; }

void log_db::mark_format_for(bytes_view stored) {
  const bool is_range = stored.size() > sizeof layout::batch_magic &&
                        static_cast<std::uint8_t>(stored[sizeof layout::batch_magic]) == layout::range_format;
  if (is_range || is_compressed_block(stored)) mark_format();
}

/// Releases of data format 1 take this for the last batch of shard 0, and fail with `journal_format_unknown`.
void log_db::mark_format() {
  if (std::exchange(has_format_mark_, true)) return;
  bytes mark(layout::header_size, '\0');
  layout::write_header(mark, {layout::range_format, {}, format_mark_index, {}, {}, 0, 0, 0});
  pending_.Put(batches_, batch_key(shard_id{0}, format_mark_index), mark);
}

}  // namespace bv::storage
