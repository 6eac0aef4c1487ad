#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace bv::tools {

/// An option or an argument of a command.
struct outlined_option {
  std::vector<std::string> names;  ///< --connect, -c; of an argument its name alone
  std::string doc;
  std::string value;                 ///< what it takes, as TEXT; empty for a flag
  std::vector<std::string> choices;  ///< if only these are allowed
  std::string usual;                 ///< its default; may be empty
  bool required = false, several = false;
};

/// A command of the program as the command line defines it: what shell completion and man pages are made of.
struct outlined_command {
  std::string name, doc;
  std::vector<outlined_option> options, arguments;
  std::vector<outlined_command> commands;
};

outlined_command outline_of(const CLI::App& app);

}  // namespace bv::tools
