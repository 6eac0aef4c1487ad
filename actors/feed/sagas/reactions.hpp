#pragma once

#include <bitvelocity/parts.hpp>
#include <vector>

namespace bv::feed {

/// Forwards a user's events to the other entities that they affect.
std::vector<reaction> reactions();

}  // namespace bv::feed
