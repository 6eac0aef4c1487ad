#pragma once

#include <functional>
#include <string>
#include <vector>

#include "protocols/edge/rights/caller.hpp"

namespace bv::access {

/// Looks up the guest principals that the caller had before logging in. Does not block. Errors: those of a view.
void find_joined_guests(runtime::gateway& entities, const edge::caller& who,
                        std::function<void(result<std::vector<std::string>>)> done);

}  // namespace bv::access
