#pragma once

#include <string>
#include <string_view>

#include "runtime/random.hpp"

namespace bv::sim::explorer {

/// A short text that probably matches an RE2 pattern. It understands literals, classes, groups, alternatives and
/// repetitions, and ignores anchors and flags, so the caller must check the result. Letters and digits come from the
/// start of their ranges, so that two texts are often equal. A repetition exceeds its minimum by up to `spread`.
std::string text_for_pattern(std::string_view pattern, runtime::random_source& random, std::size_t spread = 0);

}  // namespace bv::sim::explorer
