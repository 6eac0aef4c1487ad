#include "runtime/flight_recorder.hpp"

#include <algorithm>

namespace bv::runtime {
namespace {

timestamp ending_of(const flight_entry& entry) { return entry.began + entry.took; }

bool end_together(const flight_entry& one, const flight_entry& other) {
  constexpr auto millisecond = duration(std::chrono::milliseconds{1}).count();
  return ending_of(one).ns / millisecond == ending_of(other).ns / millisecond;
}

}  // namespace

std::string_view to_string(flight_kind kind) {
  constexpr std::array<std::string_view, flight_kind_count> names{
      "hand-over",  "forwarded", "recovery", "decision", "commit",     "service",
      "read-model", "fsync",     "election", "flush",    "compaction", "write-stall"};
  return names[static_cast<std::size_t>(kind)];
}

std::shared_ptr<void> flight_recorder::in_detail() {
  ++details_wanted_;
  return {nullptr, [this](void*) { --details_wanted_; }};
}

void flight_recorder::add(flight_entry entry) {
  auto& [mutex, entries] = rings_[static_cast<std::size_t>(entry.kind)];
  const bool thinned = entry.kind <= flight_kind::fsync && !detailed();
  const std::lock_guard lock(mutex);
  if (thinned && !entries.empty() && end_together(entries.back(), entry)) {
    auto& kept = entries.back();
    const auto shorter = kept.shorter + 1;
    if (entry.took > kept.took) kept = std::move(entry);
    kept.shorter = shorter;
    return;
  }
  if (entries.size() == entries_per_kind_max) entries.pop_front();
  entries.push_back(std::move(entry));
}

std::vector<flight_entry> flight_recorder::since(timestamp from) const {
  std::vector<flight_entry> found;
  for (const auto& [mutex, entries] : rings_) {
    const std::lock_guard lock(mutex);
    for (const auto& entry : entries)
      if (ending_of(entry) >= from) found.push_back(entry);
  }
  std::ranges::stable_sort(found, {}, &flight_entry::began);
  return found;
}

}  // namespace bv::runtime
