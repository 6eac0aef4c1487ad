#pragma once

#include <string>

#include "tools/cli/bv/manual/outline.hpp"

namespace bv::tools {

// Scripts that complete the program's commands, options and
// choices in a shell; a file's name wherever anything may stand.

/// For `source <(bv completion bash)`, or as /usr/share/bash-completion/completions/bv.
std::string bash_completion(const outlined_command& program);
/// For `source <(bv completion zsh)` after compinit, or as `_bv` in a folder of fpath.
std::string zsh_completion(const outlined_command& program);

}  // namespace bv::tools
