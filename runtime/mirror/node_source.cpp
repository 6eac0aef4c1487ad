#include "runtime/mirror/node_source.hpp"

#include <algorithm>

#include "storage/log_rules.hpp"

namespace bv::runtime {

result<std::vector<shared_bytes>> node_source::read(storage::shard_id shard, storage::log_index from,
                                                    storage::log_index through, std::size_t size_bytes_max) {
  through = std::min(through, committed().at(shard.value));
  std::vector<shared_bytes> batches;
  std::size_t size_bytes = 0;
  const auto wants_more = [&] { return from <= through && (batches.empty() || size_bytes < size_bytes_max); };
  const auto add = [&](storage::log_index index, shared_bytes batch) {
    size_bytes += batch->size();
    batches.push_back(std::move(batch));
    from = index.next();
  };
  while (wants_more()) {
    if (auto recent = memory_.find(shard, from)) {
      add(from, std::move(recent));
      continue;
    }
    // Memory also lacks recent batches that have no events.
    const bool is_single_gap = from == through || memory_.find(shard, from.next()) != nullptr;
    BV_ASSIGN(auto page, journal_.read(shard, from, is_single_gap ? 1 : size_bytes_max - size_bytes));
    if (page.empty()) return storage::missing_batch(shard, from);
    for (auto& entry : page)
      if (wants_more()) add(entry.index, std::make_shared<const bytes>(std::move(entry.data)));
  }
  return batches;
}

result<log_position> node_source::position_at(storage::shard_id shard, storage::log_index index) {
  if (index <= committed().at(shard.value)) return read_position(journal_, shard, index);
  return failure(
      error_kind::unavailable, "not_committed",
      "this node has not committed batch " + std::to_string(index.value) + " of shard " + std::to_string(shard.value));
}

}  // namespace bv::runtime
