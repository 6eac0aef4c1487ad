#pragma once

#include <functional>

#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// One start of a program from a command line.
struct invocation {
  program of;
  /// The command that is asked for puts itself here while the words are read. Gives the exit code.
  std::function<int()> run = {};
};

}  // namespace bv::tools
