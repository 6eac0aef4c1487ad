#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace bv::tools {

/// The code that a simulation hosts beside the program's own.
struct user_code {
  std::string config_file;  ///< its `[lua]` and `[remote]` name code; empty: none
  std::vector<std::string> lua_files;
  /// Fails once the handler's process has ended. The outcomes of runs mean nothing from then on.
  std::function<result<void>()> check_handler = [] { return result<void>(); };
};

}  // namespace bv::tools
