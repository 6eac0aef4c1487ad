#include "protocols/edge/door/caller.hpp"

#include <algorithm>

#include "protocols/schema/vocabulary.hpp"

namespace bv::edge {
namespace {

/// The scope without what says for whose entities it is, and that.
std::pair<std::string_view, reach> taken_apart(std::string_view granted) {
  constexpr std::string_view any = schema::vocabulary::for_anybodys;
  if (!granted.ends_with(any)) return {granted, reach::own};
  return {granted.substr(0, granted.size() - any.size()), reach::any};
}

}  // namespace

reach caller::reach_of(std::string_view scope) const {
  auto most = reach::none;
  for (const auto& granted : *scopes_)
    if (const auto [name, whose] = taken_apart(granted); name == "*" || name == scope) most = std::max(most, whose);
  return most;
}

bool caller::covers(const caller& other) const {
  return std::ranges::all_of(other.scopes(), [this](const std::string& granted) {
    const auto [name, whose] = taken_apart(granted);
    return reach_of(name) >= whose;
  });
}

}  // namespace bv::edge
