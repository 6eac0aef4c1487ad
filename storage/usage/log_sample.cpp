// The indexes of all spans are numbered 0 to N - 1, and are visited in steps of about N / 1.618, modulo N. Steps of the
// golden ratio spread every prefix of the sequence evenly (Knuth, TAOCP 3, section 6.4), so the sample can end at any
// point. The step is coprime to N, so N steps visit each index once, and the result is then exact.
#include "storage/usage/log_sample.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>
#include <utility>

#include "storage/batch.hpp"

namespace bv::storage {
namespace {

/// Indexes inside a known range record need no read, so they have a limit of their own.
constexpr std::uint64_t sample_visits_max = std::uint64_t{1} << 22;

std::uint64_t golden_step(std::uint64_t count) {
  auto step = static_cast<std::uint64_t>(static_cast<double>(count) / std::numbers::phi);
  while (std::gcd(step, count) != 1) ++step;
  return step;
}

/// Close to the encoded size, which batch_reader does not report.
std::size_t record_weight(const record_view& record, std::span<const event_view> events) {
  constexpr std::size_t dropped_overhead_bytes = 18, record_overhead_bytes = 48, event_overhead_bytes = 2;
  if (record.dropped) return dropped_overhead_bytes + record.entity.size();
  auto size = record_overhead_bytes + record.entity.size() + record.reply.size() + record.principal.size() +
              record.trace.size() + record.correlation.size() + record.state.size();
  for (const auto& event : events) size += event_overhead_bytes + event.payload.size();
  return size;
}

/// Divides the size of a batch among the types of its records. The empty name stands for no type.
result<void> add_batch_to_sample(bytes_view batch, std::map<std::string, double>& sums) {
  BV_ASSIGN(auto reader, batch_reader::open(batch));
  std::map<std::string, std::size_t> weights;
  std::size_t total = 0;
  record_view record;
  std::vector<event_view> events;
  entity_key entity;
  while (true) {
    BV_ASSIGN(const bool has_record, reader.next(record, events));
    if (!has_record) break;
    const bool has_type = !record.dropped && entity.assign(record.entity);
    const auto weight = record_weight(record, events);
    weights[std::string(has_type ? entity.type() : "")] += weight;
    total += weight;
  }
  if (weights.empty()) weights[""] = total = 1;
  for (const auto& [type, weight] : weights)
    sums[type] += static_cast<double>(batch.size()) * static_cast<double>(weight) / static_cast<double>(total);
  return {};
}

/// Indexes that are known to lie inside a range record. Its own few bytes belong to its last index.
class empty_indexes {
 public:
  void add(shard_id shard, log_index first, log_index range_end) { firsts_[{shard, range_end}] = first; }

  [[nodiscard]] bool contains(shard_id shard, log_index index) const {
    const auto range = firsts_.upper_bound({shard, index});
    return range != firsts_.end() && range->first.first == shard && range->second <= index;
  }

 private:
  std::map<std::pair<shard_id, log_index>, log_index> firsts_;  ///< by the end of the range
};

}  // namespace

log_sample sample_log(const batch_source& read, std::span<const log_span> spans, const sample_limits& limits) {
  std::vector<std::uint64_t> ends;  // of each span, in the common numbering
  std::uint64_t count = 0;
  for (const auto& span : spans) ends.push_back(count += span.last.value - std::min(span.after, span.last).value);
  log_sample sample;
  if (count == 0) return sample;

  std::map<std::string, double> sums;
  empty_indexes empty;
  const auto step = golden_step(count);
  std::uint64_t visits = 0, size_bytes = 0;
  for (auto number = count / 2; visits < std::min(count, sample_visits_max); number = (number + step) % count) {
    ++visits;
    const auto end = std::ranges::upper_bound(ends, number);
    const auto& span = spans[static_cast<std::size_t>(end - ends.begin())];
    const log_index index{span.last.value - (*end - 1 - number)};
    if (empty.contains(span.shard, index)) continue;
    const auto page = read(span.shard, index);
    if (!page) {
      ++sample.failed_reads;
    } else if (!page->empty()) {  // an uncommitted end may have been truncated
      const auto& entry = page->front();
      size_bytes += entry.data.size();
      if (entry.index != index)
        empty.add(span.shard, index, entry.index);
      else if (!add_batch_to_sample(entry.data, sums))
        ++sample.failed_reads;
    }
    if (++sample.reads >= limits.reads_max || size_bytes >= limits.size_bytes_max || limits.is_cancelled()) break;
  }

  sample.is_estimate = visits < count;
  const auto scale = static_cast<double>(count) / static_cast<double>(visits);
  for (const auto& [type, sum] : sums)
    (type.empty() ? sample.other_bytes : sample.type_bytes[type]) = static_cast<std::uint64_t>(std::round(sum * scale));
  return sample;
}

}  // namespace bv::storage
