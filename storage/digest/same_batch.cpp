#include "storage/digest/same_batch.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "storage/coding.hpp"
#include "storage/digest/log_digest.hpp"

namespace bv::storage {
namespace {

struct batch_hashes {
  std::vector<std::uint64_t> events;  ///< by offset, each with the fields of its record; 0 if it was dropped
  /// Records without events have no offset. They are listed by entity, with states apart from rejections.
  std::map<std::pair<bytes_view, bool>, std::vector<std::uint64_t>> other_records;
  bool has_dropped_records = false;
};

std::uint64_t hash_without_events(const record_view& record) {
  batch_builder encoder({}, {});
  encoder.add(record, {});
  return hash64(std::move(encoder).finish({}, {}));
}

result<batch_hashes> hash_batch_contents(batch_reader batch) {
  batch_hashes hashes;
  record_view record;
  std::vector<event_view> events;
  while (true) {
    BV_ASSIGN(const bool found, batch.next(record, events));
    if (!found) return hashes;
    if (record.dropped) {
      hashes.has_dropped_records = true;
      hashes.events.resize(hashes.events.size() + events.size());
      continue;
    }
    const auto fields = hash_without_events(record);
    if (events.empty()) hashes.other_records[{record.entity, record.state.empty()}].push_back(fields);
    for (const auto& event : events) {
      bytes covered(event.payload);
      put_fixed(covered, event.ordinal);
      put_fixed(covered, fields);
      hashes.events.push_back(hash64(covered));
    }
  }
}

}  // namespace

result<bool> is_same_batch(bytes_view first, bytes_view second) {
  if (first == second) return true;
  BV_ASSIGN(const auto first_batch, batch_reader::open(first));
  BV_ASSIGN(const auto second_batch, batch_reader::open(second));
  if (first_batch.is_range() || second_batch.is_range()) {
    const auto point_of = [](const batch_reader& batch) {
      return digest_point{batch.index(), batch.term(), fingerprint_of(batch), batch.range().digest};
    };
    if (first_batch.index() == second_batch.index())
      return !points_differ(point_of(first_batch), point_of(second_batch));
    const bool is_first_shorter = first_batch.index() < second_batch.index();
    const auto &shorter = is_first_shorter ? first_batch : second_batch,
               &longer = is_first_shorter ? second_batch : first_batch;
    return shorter.term() == longer.term() && longer.follows(shorter.index(), shorter.next_offset());
  }
  if (fingerprint_of(first_batch) != fingerprint_of(second_batch)) return false;
  if (first_batch.is_control() && second_batch.is_control())
    return first_batch.index().value == 1;  // see fingerprint_of()
  BV_ASSIGN(const auto left, hash_batch_contents(first_batch));
  BV_ASSIGN(const auto right, hash_batch_contents(second_batch));
  if (!left.has_dropped_records && !right.has_dropped_records) return false;
  for (const auto& [key, records] : left.other_records) {
    const auto other = right.other_records.find(key);
    if (other != right.other_records.end() && other->second.size() == records.size() && other->second != records)
      return false;
  }
  return std::ranges::equal(left.events, right.events,
                            [](std::uint64_t a, std::uint64_t b) { return a == b || a == 0 || b == 0; });
}

}  // namespace bv::storage
