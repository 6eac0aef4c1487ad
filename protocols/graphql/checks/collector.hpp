#pragma once

#include <functional>
#include <unordered_set>
#include <vector>

#include "protocols/graphql/language/document.hpp"

namespace bv::graphql {

/// Spreads fragments, for one look at a document whose names are known (GraphQL, section 6.3.2). A few lines can stand for
/// more fields than there are atoms, so all that it does is counted.
class collector {
 public:
  using fields = std::vector<const selection*>;
  using sets = std::vector<const std::vector<selection>*>;
  static constexpr std::size_t steps_max = 100'000;

  /// The fields of all sets, in groups of the same key, in the order of each group's first. `wanted` may leave selections out.
  /// Throws the fault `too_many_fields`.
  std::vector<fields> collect(const sets& from, const std::function<bool(const selection&)>& wanted = {});
  void count(std::size_t steps);

  static sets below(const fields& all);

 private:
  void walk(const std::vector<selection>& set, const std::function<bool(const selection&)>& wanted);

  std::size_t steps_ = 0;
  fields found_;
  std::unordered_set<const void*> spread_;
};

}  // namespace bv::graphql
