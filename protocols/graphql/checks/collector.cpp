#include "protocols/graphql/checks/collector.hpp"

#include <algorithm>
#include <map>

namespace bv::graphql {

void collector::count(std::size_t steps) {
  if ((steps_ += steps) > steps_max)
    throw beyond("too_many_fields", steps_max, "selections are allowed after fragments are expanded");
}

void collector::walk(const std::vector<selection>& set, const std::function<bool(const selection&)>& wanted) {
  count(set.size());
  for (const auto& one : set) {
    if (wanted && !wanted(one)) continue;
    if (one.is == selection::kind::field)
      found_.push_back(&one);
    else if (one.is == selection::kind::inline_fragment || spread_.insert(one.spreads).second)
      walk(one.spreads ? *one.spreads : one.below, wanted);
  }
}

std::vector<collector::fields> collector::collect(const sets& from,
                                                  const std::function<bool(const selection&)>& wanted) {
  constexpr std::size_t searched_max = 16;  // beyond, an index is quicker
  found_.clear();
  if (!spread_.empty()) spread_ = decltype(spread_)();  // clear() would wipe as many buckets as it ever had
  for (const auto* set : from) walk(*set, wanted);
  std::vector<fields> groups;
  groups.reserve(found_.size());
  std::map<std::string_view, std::size_t> index;
  for (const auto* one : found_) {
    const auto same = [one](const fields& group) { return group.front()->key == one->key; };
    const auto at = found_.size() > searched_max
                        ? index.try_emplace(one->key, groups.size()).first->second
                        : static_cast<std::size_t>(std::ranges::find_if(groups, same) - groups.begin());
    (at == groups.size() ? groups.emplace_back() : groups[at]).push_back(one);
  }
  return groups;
}

collector::sets collector::below(const fields& all) {
  sets found;
  for (const auto* one : all)
    if (!one->below.empty()) found.push_back(&one->below);
  return found;
}

}  // namespace bv::graphql
