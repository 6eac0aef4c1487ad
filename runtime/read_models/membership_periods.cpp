#include "runtime/read_models/membership_periods.hpp"

#include <algorithm>
#include <charconv>
#include <string>

namespace bv::runtime {

bool membership_periods::apply(storage::event_offset offset, bool joins) {
  if (joins == is_open()) return false;
  if (!all_.empty() && offset <= (joins ? all_.back().left : all_.back().joined)) return false;
  if (joins)
    all_.push_back({offset, open_end});
  else
    all_.back().left = offset;
  if (all_.size() > periods_max) all_.erase(all_.begin());
  return true;
}

bool membership_periods::includes(storage::event_offset offset) const {
  return std::ranges::any_of(all_, [&](const period& each) { return each.joined <= offset && offset <= each.left; });
}

storage::event_offset membership_periods::lasts_until(storage::event_offset offset) const {
  const auto found =
      std::ranges::find_if(all_, [&](const period& each) { return each.joined <= offset && offset < each.left; });
  return found == all_.end() ? offset : found->left;
}

/// The offsets of the changes in decimal, each followed by a space: "5 10 15 " has one closed and one open period.
bytes membership_periods::encode() const {
  bytes row;
  for (const auto& each : all_) {
    row += std::to_string(each.joined.value) + ' ';
    if (each.left != open_end) row += std::to_string(each.left.value) + ' ';
  }
  return row;
}

membership_periods membership_periods::decode(bytes_view row) {
  membership_periods periods;
  for (auto space = row.find(' '); space != row.npos; space = row.find(' ')) {
    const auto digits = row.substr(0, space);
    storage::event_offset offset;
    std::from_chars(digits.data(), digits.data() + digits.size(), offset.value);
    periods.apply(offset, !periods.is_open());
    row.remove_prefix(space + 1);
  }
  return periods;
}

}  // namespace bv::runtime
