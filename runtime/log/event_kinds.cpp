#include "runtime/log/event_kinds.hpp"

#include <algorithm>
#include <cstring>

namespace bv::runtime {

bool event_interest::wants(std::string_view of_type, std::uint16_t ordinal) const {
  return type == of_type && (ordinals.empty() || std::ranges::find(ordinals, ordinal) != ordinals.end());
}

[[gnu::flatten]] bool wanted(std::span<const event_interest> by, std::string_view type, std::uint16_t ordinal) {
  return by.empty() || std::ranges::any_of(by, [&](const auto& one) { return one.wants(type, ordinal); });
}

bool wanted(std::span<const event_interest> by, std::string_view type) {
  return by.empty() || std::ranges::find(by, type, &event_interest::type) != by.end();
}

event_kinds event_kinds::all() {
  event_kinds made;
  made.words_.fill(~std::uint64_t{0});
  return made;
}

std::string event_kinds::to_bytes() const {
  std::string data(sizeof words_, '\0');
  std::memcpy(data.data(), words_.data(), sizeof words_);
  return data;
}

event_kinds event_kinds::from_bytes(std::string_view data) {
  auto kinds = all();
  if (data.size() == sizeof words_) std::memcpy(kinds.words_.data(), data.data(), sizeof words_);
  return kinds;
}

event_kinds event_kinds::of(std::span<const event_interest> interests) {
  if (interests.empty()) return all();
  event_kinds made;
  for (const auto& one : interests) {
    const auto tag = tag_of(one.type);
    if (one.ordinals.empty()) made.set(tag, any_ordinal);
    for (const auto ordinal : one.ordinals) made.set(tag, ordinal);
  }
  return made;
}

}  // namespace bv::runtime
