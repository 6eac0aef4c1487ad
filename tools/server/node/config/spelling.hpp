#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/config/table.hpp"

namespace bv::tools {

/// The known name of which `word` is probably a misspelling, or an empty string.
std::string nearest_name(std::string_view word, const std::vector<std::string>& known);

/// What to use instead of a `BV_` variable that belongs to no table. Empty if it resembles no setting, and so probably
/// belongs to another program.
std::string advice_for_variable(const std::string& name, const std::deque<config::table>& tables);

}  // namespace bv::tools
