#include "runtime/mirror/node_source.hpp"

#include <algorithm>

#include "runtime/mirror/replica_calls.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/partial/shard_holdings.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {

void node_source::connect(shard_calls& calls, const shard_holdings& holdings) {
  calls_ = &calls;
  holdings_ = &holdings;
}

/// The stamps lack a leader's own control batches.
std::vector<storage::log_index> node_source::committed() const {
  auto last = stamps_.committed().last;
  for (storage::shard_id shard; holdings_ && shard.value < last.size(); shard = shard.next())
    last[shard.value].value = std::max(last[shard.value].value, (*holdings_)[shard].applied.load());
  return last;
}

void node_source::add_control_batches(log_cut& cut) {
  if (!holdings_) return;
  const auto stamped = stamps_.committed().last, known = committed();
  const auto is_control = [this](storage::shard_id shard, storage::log_index index) {
    const auto position = position_at(shard, index);
    return position && position->index == index && position->stamp == timestamp{};
  };
  for (storage::shard_id shard; shard.value < known.size(); shard = shard.next())
    for (auto& last = cut.last[shard.value];
         last < known[shard.value] && last >= stamped[shard.value] && is_control(shard, last.next());)
      last = last.next();
}

bool node_source::holds(storage::shard_id shard) const { return events_.holds(shard); }

std::vector<storage::shard_id> node_source::shards_not_held() const {
  std::vector<storage::shard_id> shards;
  for (storage::shard_id shard; shard.value < events_.shard_count(); shard = shard.next())
    if (!holds(shard)) shards.push_back(shard);
  return shards;
}

void node_source::closed_cut(std::function<void(result<log_cut>)> done) {
  auto elsewhere = shards_not_held();
  auto cut = read_closed_cut(stamps_, journal_, elsewhere);
  // A shard that has gone meanwhile may have been trimmed in a log without batches.
  for (const auto shard : shards_not_held())
    if (!std::ranges::binary_search(elsewhere, shard)) return closed_cut(std::move(done));
  if (elsewhere.empty() || !cut.causal || stamps_.committed().time <= cut.time) return done(std::move(cut));
  replica_calls::trim(*calls_, std::move(cut), elsewhere, std::move(done));
}

void node_source::fetch(storage::shard_id shard, storage::log_index from, storage::log_index through,
                        std::size_t size_bytes_max, std::function<void(result<std::vector<shared_bytes>>)> done) {
  if (!calls_) return done(read(shard, from, through, size_bytes_max));
  replica_calls::read(*calls_, shard, from, through, size_bytes_max, std::move(done));
}

/// A shard's files are removed only after it is no longer held, so the second check covers the whole read.
result<std::vector<shared_bytes>> node_source::read(storage::shard_id shard, storage::log_index from,
                                                    storage::log_index through, std::size_t size_bytes_max) {
  if (holds(shard))
    if (auto batches = read_local(shard, from, through, size_bytes_max); holds(shard)) return batches;
  return failure(shard_unavailable(shard));
}

result<std::vector<shared_bytes>> node_source::read_local(storage::shard_id shard, storage::log_index from,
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
  if (index <= committed().at(shard.value)) {
    auto position = read_position(journal_, shard, index);
    return holds(shard) ? std::move(position) : failure(shard_unavailable(shard));
  }
  return failure(
      error_kind::unavailable, "not_committed",
      "this node has not committed batch " + std::to_string(index.value) + " of shard " + std::to_string(shard.value));
}

}  // namespace bv::runtime
