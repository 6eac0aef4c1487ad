// What the database says of a log some of whose batches can't be read: where it ends all the same, and which they are.
#include <algorithm>

#include "storage/compaction/ranges.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {
namespace {

/// What a batch counts for that can't be read: a survey must end.
constexpr std::size_t least_step_bytes = 64;

}  // namespace

/// RocksDB checks its table files when it opens, but a blob file only when a batch in it is read.
result<void> log_db::check_blob_files() const {
  const auto live_paths = [this] {
    rocksdb::ColumnFamilyMetaData family;
    db_->GetColumnFamilyMetaData(batches_, &family);
    std::vector<std::string> paths;
    for (const auto& file : family.blob_files)
      paths.push_back(folder_ + "/" + file.blob_file_name.substr(file.blob_file_name.rfind('/') + 1));
    return paths;
  };
  for (const auto& path : live_paths())
    // A compaction may have deleted it meanwhile.
    if (auto present = check_log_file(path, 1, access_.cipher.get());
        !present && std::ranges::count(live_paths(), path) > 0)
      return present;
  return {};
}

result<void> log_db::load_unsound_bounds(shard_id shard, const error& why) {
  log_bounds found;
  BV_ASSIGN(found.first, first_kept(shard));
  found.last = last_in_place(shard, found.first);
  if (found.last < found.first) return failure(why);
  set_bounds(shard, found);
  found = ends_of(shard, found, {});
  found.sound = false;  // also if it is not an end that is corrupt
  set_bounds(shard, found);
  return {};
}

log_bounds log_db::ends_of(shard_id shard, log_bounds known, const std::vector<log_entry>& fresh) {
  bytes data;
  const auto open = [&](log_index index) -> result<batch_reader> {
    const auto given = std::ranges::lower_bound(fresh, index, {}, &log_entry::index);
    const bool is_given = given != fresh.end() && can_append(log_index{index.value - 1}, given->index, given->data);
    return !is_given ? batch_at(shard, index, data) : batch_reader::open(given->data);
  };
  known.sound = true;
  if (const auto first = open(known.first))
    known.first_offset = first->first_offset();
  else
    known.sound = false;
  if (const auto last = open(known.last))
    extend(known, *last);
  else
    known.sound = false;
  return known;
}

/// RocksDB does not tell the key of a value that it cannot read, so this searches for the next readable index. It may
/// pass intact batches between two corrupt ones, which are then repaired too.
log_index log_db::end_of_corruption(shard_id shard, log_index index) const {
  if (!look_at(shard, index).IsNotFound()) return index;
  const auto end = bounds(shard).last.value + 1;
  auto low = index.value, high = low + 1;
  for (std::uint64_t step = 2; high < end && !block_at(shard, log_index{high}); step *= 2) {
    low = high;
    high = std::min(low + step, end);
  }
  while (low + 1 < high) {
    const auto middle = low + (high - low) / 2;
    (block_at(shard, log_index{middle}) ? high : low) = middle;
  }
  return log_index{low};
}

result<log_survey> log_db::survey(shard_id shard, log_index from, std::size_t size_bytes_max) {
  log_survey seen{std::max(from, bounds(shard).first), false, {}};
  for (std::size_t size_bytes = 0; size_bytes < size_bytes_max;) {
    if (seen.next > bounds(shard).last) {
      seen.at_end = true;
      break;
    }
    const auto block = block_at(shard, seen.next);
    const auto last = block ? (*block)->last() : end_of_corruption(shard, seen.next);
    const auto now = bounds(shard);  // it may have been dropped or truncated meanwhile
    if (!block && seen.next >= now.first && seen.next <= now.last) {
      seen.corrupt.push_back(seen.next);
      if (last > seen.next) seen.corrupt_through[seen.next] = last;
    }
    size_bytes += std::max(block ? size_of_entries((*block)->entries) : 0, least_step_bytes);
    seen.next = last.next();
  }
  return seen;
}

}  // namespace bv::storage
