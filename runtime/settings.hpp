#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/bytes.hpp"

namespace bv::runtime {

/// Constants that the rules of a node's aggregates go by, as an operator has chosen them: by name an
/// encoded row of a generated type. A decision asks `about.find<Row>(settings_name, "shop")`; where
/// nothing is chosen, the rule's own default holds. All nodes of a cluster should have the same ones.
using settings = std::map<std::string, bytes, std::less<>>;

/// They look like a read model to decisions, one that never trails.
inline constexpr std::string_view settings_name = "settings";

}  // namespace bv::runtime
