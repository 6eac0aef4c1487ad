#pragma once

#include "sagas/engine/domain.hpp"

namespace bv {

/// Every domain that was compiled, each with its simulation code.
std::vector<domain> compiled_domains();

/// The domains that `bv` hosts without `[node] apps`.
domain_list all_domains();

}  // namespace bv
