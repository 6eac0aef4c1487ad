// Removes expired records from a batch.
#include <algorithm>

#include "storage/batch_layout.hpp"

namespace bv::storage {
namespace {

/// Records of one type that were dropped, one behind the other.
struct dropped_run {
  bytes type;
  std::uint64_t events = 0;
  log_index state_at;
};

bytes_view type_in_key(bytes_view entity) {
  const auto first = entity.find('/');
  return entity.substr(first + 1, entity.find('/', first + 1) - first - 1);
}

}  // namespace

std::size_t leading_events(std::span<const event_view> events, std::span<const std::uint16_t> ordinals) {
  if (ordinals.empty()) return events.size();
  const auto other = std::ranges::find_if(
      events, [&](const event_view& event) { return std::ranges::find(ordinals, event.ordinal) == ordinals.end(); });
  return static_cast<std::size_t>(other - events.begin());
}

result<bytes> drop_records(bytes_view batch, const state_finder& state_of, std::span<const std::uint16_t> ordinals,
                           std::string_view label) {
  using namespace layout;
  BV_ASSIGN(const auto head, batch_reader::open(batch));
  if (head.is_control() || head.is_range()) return bytes(batch);
  bytes kept(header_size, '\0');
  std::uint32_t records = 0;
  dropped_run run;
  const auto add = [&](const auto& put) {
    const auto start = kept.size();
    kept.append(record_head_size, '\0');
    put();
    seal_record(kept, start);
    ++records;
  };
  const auto end_run = [&] {
    if (!run.type.empty()) add([&] { put_dropped(kept, run.type, run.events, run.state_at); });
    run = {};
  };
  record_view record;
  std::vector<event_view> events;
  bool changed = false;
  auto at = header_size;
  for (std::uint32_t i = 0; i < head.record_count(); ++i) {
    BV_ASSIGN(const auto body, record_at(batch, at));
    if (!take_record(body, head.event_count(), record, events))
      return layout::corrupt("the record at byte " + std::to_string(at) + " has a malformed field");
    const auto expired = record.dropped ? record.event_count : leading_events(events, ordinals);
    const bool stays = expired == 0 && !events.empty();
    const auto state = record.dropped ? record.previous : stays ? log_index{} : state_of(record);
    changed = changed || (!record.dropped && state.value != 0);
    const auto size = record_head_size + body.size();
    if (state.value == 0) {
      end_run();
      kept.append(batch.substr(at, size));
      ++records;
    } else {
      const auto type = record.dropped ? record.entity : label.empty() ? type_in_key(record.entity) : label;
      if (run.type != type) end_run();
      run.type = type;
      run.events += expired;
      run.state_at = std::max(run.state_at, state);
      if (expired < events.size()) {
        end_run();
        add([&] { put_record(kept, record, std::span(events).subspan(expired)); });
      }
    }
    at += size;
  }
  if (!changed) return bytes(batch);
  end_run();
  write_header(kept, {retention_format, head.term(), head.index(), head.first_offset(), head.written_at(), records,
                      head.event_count(), kept.size() - header_size});
  return kept;
}

}  // namespace bv::storage
