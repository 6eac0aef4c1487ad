#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace bv::config {

/// A value as a config file or the environment gives it.
using value = std::variant<std::string, std::int64_t, bool, std::vector<std::string>, double>;
enum class kind { text, integer, boolean, list, number };  ///< in the order of `value`

}  // namespace bv::config
