#pragma once

#include <cstdio>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/command_line/text/plain_text.hpp"

namespace bv::tools {

/// Writes to standard error. Control characters are escaped, because messages quote files, scripts and responses.
inline void print_problem(std::string_view lines) {
  std::fputs(repl::harmless(lines, repl::line_breaks::kept).c_str(), stderr);
}

/// Prints "PREFIX: code: message (context)".
inline void print_error(const std::string& prefix, const error& why) {
  print_problem(prefix + ": " + describe(why) + "\n");
}

}  // namespace bv::tools
