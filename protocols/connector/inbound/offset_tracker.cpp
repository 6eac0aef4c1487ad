#include "protocols/connector/inbound/offset_tracker.hpp"

#include <algorithm>

namespace bv::connector::inbound {

bool offset_tracker::is_new(position at) const {
  const auto found = partitions_.find(at.partition);
  return found == partitions_.end() || at.offset > found->second.last;
}

void offset_tracker::add(position at) {
  auto& offsets = partitions_[at.partition];
  offsets.slots.push_back({at.offset});
  offsets.last = at.offset;
  ++unconfirmed_;
}

bool offset_tracker::finish(position at) {
  const auto found = partitions_.find(at.partition);
  if (found == partitions_.end()) return false;
  auto& slots = found->second.slots;
  const auto match = std::ranges::lower_bound(slots, at.offset, {}, &slot::offset);
  if (match == slots.end() || match->offset != at.offset || match->finished) return false;
  match->finished = true;
  return true;
}

std::vector<position> offset_tracker::take_advanced() {
  std::vector<position> advanced;
  for (auto& [partition, offsets] : partitions_) {
    const auto before = offsets.reported;
    while (offsets.reported < offsets.slots.size() && offsets.slots[offsets.reported].finished) ++offsets.reported;
    if (offsets.reported > before) advanced.push_back({partition, offsets.slots[offsets.reported - 1].offset});
  }
  return advanced;
}

std::vector<std::int64_t> offset_tracker::take_finished(partition_id partition) {
  std::vector<std::int64_t> taken;
  const auto found = partitions_.find(partition);
  if (found == partitions_.end()) return taken;
  auto& slots = found->second.slots;
  const auto unreported = slots.begin() + static_cast<std::ptrdiff_t>(found->second.reported);
  for (auto entry = unreported; entry != slots.end(); ++entry)
    if (entry->finished) taken.push_back(entry->offset);
  slots.erase(std::remove_if(unreported, slots.end(), [](const slot& entry) { return entry.finished; }), slots.end());
  unconfirmed_ -= taken.size();
  return taken;
}

void offset_tracker::confirm(position at) {
  const auto found = partitions_.find(at.partition);
  if (found == partitions_.end()) return;
  auto& offsets = found->second;
  while (offsets.reported > 0 && offsets.slots.front().offset <= at.offset) {
    offsets.slots.pop_front();
    --offsets.reported;
    --unconfirmed_;
  }
}

void offset_tracker::revoke(partition_id partition) {
  if (const auto removed = partitions_.extract(partition)) unconfirmed_ -= removed.mapped().slots.size();
}

std::size_t offset_tracker::unfinished(partition_id partition) const {
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? 0 : found->second.slots.size() - found->second.reported;
}

std::size_t offset_tracker::unfinished() const {
  auto count = unconfirmed_;
  for (const auto& [partition, offsets] : partitions_) count -= offsets.reported;
  return count;
}

}  // namespace bv::connector::inbound
