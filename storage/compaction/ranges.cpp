#include "storage/compaction/ranges.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "storage/batch_layout.hpp"
#include "storage/coding.hpp"
#include "storage/digest/log_digest.hpp"

namespace bv::storage {
namespace {

batch_reader open_verified(bytes_view data) {
  auto batch = batch_reader::open(data);
  BV_ASSERT(batch, "an entry is rewritten that was not verified");
  return *batch;
}

/// Collects a run of expired entries.
class range_builder {
 public:
  explicit range_builder(const batch_reader& first)
      : term_(first.term()), first_offset_(first.first_offset()), summary_(first.range()) {}

  /// A header counts events in 32 bits.
  [[nodiscard]] bool accepts(const batch_reader& next) const {
    const auto first_offset = std::min(first_offset_, next.first_offset());
    return next.term() == term_ &&
           next.next_offset().value - first_offset.value <= std::numeric_limits<std::uint32_t>::max();
  }

  void add(batch_reader entry, std::uint64_t digest) {
    if (entry.first_index() < summary_.first) {
      summary_ = entry.range();
      first_offset_ = entry.first_offset();
    }
    last_ = entry.index();
    next_offset_ = entry.next_offset();
    written_at_ = entry.written_at();
    summary_.fingerprint = fingerprint_of(entry);
    summary_.digest = digest;
    auto offset = entry.first_offset();
    record_view record;
    while (entry.next(record, placeholders_).value_or(false)) {
      offset.value += record.event_count;
      auto& type = types_[bytes(record.entity)];
      if (record.event_count > 0) type.end = std::max(type.end, offset);
      type.state_at = std::max(type.state_at, record.previous);
    }
  }

  [[nodiscard]] log_entry finish() const {
    bytes data(layout::header_size, '\0');
    put_fixed(data, summary_.first.value);
    put_fixed(data, summary_.first_written_at.ns);
    put_fixed(data, summary_.fingerprint);
    put_fixed(data, summary_.digest);
    put_fixed(data, hash64(bytes_view(data).substr(layout::header_size)));
    std::vector<std::pair<bytes, dropped_type>> types(types_.begin(), types_.end());
    std::ranges::stable_sort(types, {}, [](const auto& type) { return type.second.end; });
    auto offset = first_offset_;
    for (const auto& [name, type] : types) {
      const auto end = std::max(type.end, offset);
      const auto start = data.size();
      data.append(layout::record_head_size, '\0');
      layout::put_dropped(data, name, end.value - offset.value, type.state_at);
      layout::seal_record(data, start);
      offset = end;
    }
    BV_ASSERT(offset == next_offset_, "the types of a range record do not add up to its events");
    layout::write_header(
        data,
        {layout::range_format, term_, last_, first_offset_, written_at_, static_cast<std::uint32_t>(types.size()),
         static_cast<std::uint32_t>(next_offset_.value - first_offset_.value), data.size() - layout::header_size});
    return {last_, std::move(data)};
  }

 private:
  struct dropped_type {
    event_offset end;  ///< after its last event; 0 if it had none
    log_index state_at;
  };

  term_number term_;
  event_offset first_offset_, next_offset_;
  range_summary summary_;
  log_index last_;
  timestamp written_at_;
  std::map<bytes, dropped_type> types_;
  std::vector<event_view> placeholders_;
};

}  // namespace

bool is_expired(bytes_view data) {
  auto batch = batch_reader::open(data);
  if (!batch || !batch->knows_retention()) return false;
  record_view record;
  std::vector<event_view> events;
  while (const auto more = batch->next(record, events))
    if (!*more || !record.dropped) return !*more;
  return false;
}

bool is_range_record(bytes_view data) { return batch_reader::open(data).map(&batch_reader::is_range).value_or(false); }

bool can_append(log_index last, log_index index, bytes_view data) {
  if (index == last.next()) return true;
  const auto batch = batch_reader::open(data);
  return batch && batch->index() == index && batch->covers(last.next());
}

std::uint64_t digest_after(std::uint64_t before, const batch_reader& entry) {
  return entry.is_range() ? entry.range().digest : before + fingerprint_of(entry);
}

std::vector<log_entry> merge_expired(std::vector<log_entry> entries, std::uint64_t digest, log_index through) {
  std::vector<log_entry> merged;
  std::unique_ptr<range_builder> run;
  bool is_longer = false;  // than its first entry, which is merged.back()
  const auto end_run = [&] {
    if (run && is_longer) merged.back() = run->finish();
    run.reset();
    is_longer = false;
  };
  for (auto& entry : entries) {
    const auto batch = open_verified(entry.data);
    const bool expired = entry.index <= through && is_expired(entry.data);
    if (!expired || !mutated("range-loses-digest")) digest = digest_after(digest, batch);
    if (run && expired && run->accepts(batch)) {
      run->add(batch, digest);
      is_longer = true;
      continue;
    }
    end_run();
    if (expired) {
      run = std::make_unique<range_builder>(batch);
      run->add(batch, digest);
    }
    merged.push_back(std::move(entry));
  }
  end_run();
  return merged;
}

std::vector<log_entry> splice_entries(std::vector<log_entry> stored, std::span<const log_entry> fresh) {
  std::vector<log_entry> spliced;
  auto next = stored.begin();
  const auto first_of = [](const log_entry& entry) { return open_verified(entry.data).first_index(); };
  for (const auto& entry : fresh) {
    const auto first = first_of(entry);
    for (; next != stored.end() && next->index < entry.index; ++next)
      if (first_of(*next) < first) spliced.push_back(std::move(*next));
    if (next != stored.end()) {
      const auto stored_first = first_of(*next);
      if (stored_first < next->index && stored_first <= first) continue;
      if (next->index == entry.index) ++next;
    }
    spliced.push_back(entry);
  }
  std::move(next, stored.end(), std::back_inserter(spliced));
  return spliced;
}

}  // namespace bv::storage
