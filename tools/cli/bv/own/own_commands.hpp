#pragma once

namespace bv::tools {

/// Runs the command line of `bv`, and returns its exit code.
int run_bv(int count, char** words);

}  // namespace bv::tools
