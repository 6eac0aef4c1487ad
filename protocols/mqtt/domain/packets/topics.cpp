#include "protocols/mqtt/domain/packets/topics.hpp"

#include <algorithm>

namespace bv::mqtt {
namespace {

bool has_wildcard(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return c == '+' || c == '#'; });
}

bool is_within_limits(std::string_view text) {
  if (text.size() < topic_levels_max) return !text.empty();
  return text.size() <= topic_bytes_max && static_cast<std::size_t>(std::ranges::count(text, '/')) < topic_levels_max;
}

}  // namespace

bool is_valid_topic(std::string_view topic) { return is_within_limits(topic) && !has_wildcard(topic); }

bool is_valid_filter(std::string_view filter) {
  if (!is_within_limits(filter)) return false;
  topic_levels levels(filter);
  if (is_shared(filter)) {
    levels.next();
    const auto group = levels.next();
    if (group.empty() || has_wildcard(group) || levels.rest().empty()) return false;
  }
  return is_well_formed_filter(levels.rest());
}

bool is_well_formed_filter(std::string_view filter) {
  for (topic_levels levels(filter); !levels.done();)
    if (const auto level = levels.next(); has_wildcard(level) && level != "+" && (level != "#" || !levels.done()))
      return false;
  return !filter.empty();
}

bool is_reserved(std::string_view topic) {
  if (!topic.starts_with('$')) return false;
  const auto first = topic_levels(topic).next();
  return first == "$bv" || first == "$SYS" || first == "$share";
}

std::string_view unshared(std::string_view filter) {
  if (!is_shared(filter)) return filter;
  topic_levels levels(filter);
  levels.next();
  levels.next();
  return levels.rest();
}

bool matches(std::string_view filter, std::string_view topic) {
  if (topic.starts_with('$') && !filter.starts_with('$')) return false;
  topic_levels wanted(filter), given(topic);
  while (!wanted.done()) {
    const auto level = wanted.next();
    if (level == "#") return true;
    if (given.done()) return false;
    if (const auto name = given.next(); level != "+" && level != name) return false;
  }
  return given.done();
}

std::string_view literal_prefix(std::string_view filter) {
  const auto wildcard = filter.find_first_of("+#");
  if (wildcard == filter.npos) return filter;
  return filter.substr(0, wildcard == 0 ? 0 : wildcard - 1);  // `a/#` also matches `a`
}

}  // namespace bv::mqtt
