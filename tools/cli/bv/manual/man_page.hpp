#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/bv/manual/outline.hpp"

namespace bv::tools {

struct man_page {
  std::string name;  ///< bv-ask
  std::string text;  ///< for man(7)
};

/// One for the program, then one for each of its commands with all that is below it.
std::vector<man_page> man_pages(const outlined_command& program, std::string_view version);

}  // namespace bv::tools
