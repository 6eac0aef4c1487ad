// How the passes of retention read a shard's log.
#pragma once

#include <algorithm>
#include <vector>

#include "runtime/order/stored_stamps.hpp"
#include "storage/batch.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

inline constexpr std::size_t pass_page_bytes = std::size_t{1} << 20;

/// Calls `visit(record, events)` for each record that has not been dropped.
template <class Visit>
result<void> visit_batch_records(bytes_view batch, const Visit& visit) {
  BV_ASSIGN(auto reader, storage::batch_reader::open(batch));
  storage::record_view record;
  for (std::vector<storage::event_view> events;;) {
    BV_ASSIGN(const bool more, reader.next(record, events));
    if (!more) return {};
    if (!record.dropped) BV_TRY(visit(record, events));
  }
}

inline std::string_view type_of_record(const storage::record_view& record) {
  const auto type_and_id = record.entity.substr(record.entity.find('/') + 1);
  return type_and_id.substr(0, type_and_id.find('/'));
}

/// The next batches after `after`, none of them beyond `last`.
inline result<std::vector<storage::log_entry>> read_page(storage::journal& log, storage::shard_id shard,
                                                         storage::log_index after, storage::log_index last,
                                                         std::size_t size_bytes_max = pass_page_bytes) {
  const auto bounds = log.bounds(shard);
  const auto from = std::max(after.next(), bounds.first);
  if (!bounds.sound || from > std::min(last, bounds.last)) return std::vector<storage::log_entry>{};
  BV_ASSIGN(auto page, log.read(shard, from, size_bytes_max));
  std::erase_if(page, [last](const storage::log_entry& batch) { return batch.index > last; });
  return page;
}

/// As read_page(), up to the first batch that was written after `until`.
inline result<std::vector<storage::log_entry>> read_old_page(storage::journal& log, storage::shard_id shard,
                                                             storage::log_index after, storage::log_index last,
                                                             timestamp until, timestamp now) {
  std::vector<storage::log_entry> page;
  // Most of the time the first batch is too young, and the rest need not be read.
  for (const auto size_bytes : {std::size_t{1}, pass_page_bytes}) {
    BV_ASSIGN(page, read_page(log, shard, after, last, size_bytes));
    for (std::size_t i = 0; i < page.size(); ++i) {
      BV_ASSIGN(const auto head, storage::batch_reader::open(page[i].data));
      if (!head.is_control() && aging_since(log, shard, head, now) > until) page.resize(i);
    }
    if (page.empty()) break;
  }
  return page;
}

}  // namespace bv::runtime
