#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/nearest.hpp"
#include "protocols/graphql/language/fault.hpp"

namespace bv::graphql {

/// What validation has found wrong.
class findings {
 public:
  void add(std::string code, std::string message, place at) {
    if (all.size() < told_max) all.push_back(invalid(std::move(code), std::move(message), at));
  }

  /// Tells that there is no such name among `known`, and the one that was most likely meant.
  template <class Known>
  void add_unknown(std::string code, std::string message, std::string_view name, const Known& known, place at) {
    if (all.size() == told_max) return;
    std::vector<std::string_view> names;
    for (const auto& one : known) names.emplace_back(one.name);
    const auto near = suggests ? schema::nearest_name(name, names) : std::string_view();
    add(std::move(code), message + in_quotes(name) + (near.empty() ? "" : "; did you mean " + in_quotes(near) + "?"),
        at);
  }

  static constexpr std::size_t told_max = 20;
  bool suggests = true;
  faults all = {};
};

}  // namespace bv::graphql
