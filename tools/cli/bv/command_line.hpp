#pragma once

#include <functional>
#include <string>

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// How a program shows itself.
struct command_line {
  std::string name, about;
  std::string version;  ///< what --version begins with
  /// Adds commands to those that every program has.
  std::function<void(CLI::App&, invocation&)> more = {};
};

/// Reads the words of main() and does what they ask for. Gives the exit code.
int run_command_line(int count, char** words, const command_line& shown, program of);

}  // namespace bv::tools
