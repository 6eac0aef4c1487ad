#pragma once

#include <string>

namespace CLI {
class App;
}

namespace bv::tools {

/// For people: which word of a command line that was refused names no command, and what there is in
/// its place; or that a command is missing. Empty if it is neither. At any level: `bv admin ca ish`.
std::string wrong_command(const CLI::App& app);

}  // namespace bv::tools
