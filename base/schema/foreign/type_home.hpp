#pragma once

#include <string>
#include <vector>

#include "base/schema/contract.hpp"

namespace bv::schema {

/// Where a struct or an enum belongs. Each contract has its own copy of the types that it shares with others.
struct type_home {
  const aggregate_contract* aggregate = nullptr;  ///< whose file declares it; null: nobody's
  std::string identity;                           ///< the same for all copies

  /// `met_in`: the aggregate that is being looked at, if any: the files of two that scripts define may be called alike.
  static type_home of(const std::string& file, const std::string& name, const aggregate_contract* met_in,
                      const std::vector<const aggregate_contract*>& all) {
    const auto* owner = met_in && met_in->state().home() == file ? met_in : nullptr;
    for (const auto* one : all)
      if (!owner && one->state().home() == file) owner = one;
    return {owner, (owner ? owner->name() : file) + ":" + name};
  }
};

}  // namespace bv::schema
