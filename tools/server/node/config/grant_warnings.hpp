#pragma once

#include <string>
#include <vector>

#include "sagas/engine/domain.hpp"

namespace bv::tools {

/// One message for each probable misspelling in the grants of a user's domains: a scope that nothing requires, or a role
/// that resembles a standard one. They are not errors, because released versions accept such contracts.
std::vector<std::string> grant_warnings(const std::vector<domain>& all);

}  // namespace bv::tools
