#pragma once

#include <string>

#include "base/result.hpp"
#include "tools/server/lua/defined/definitions.hpp"

namespace bv::repl {

/// An aggregate of Lua as the beginning of a compiled one.
struct exported_aggregate {
  /// Whole, and with the numbers that it had: what was stored opens under it.
  std::string contract;
  /// Compiles. It has a function for each command and event, and for the timer, whose bodies are left to the author;
  /// the Lua stands behind them.
  std::string source;
};

/// For contracts/ and rules/ of a project as `bv new` makes it. `project`: its namespace; empty: for the shop in
/// this repository. Error `not_exportable` if the contract compiler would refuse a name.
result<exported_aggregate> export_aggregate(const definitions::definition& what, const std::string& project);

}  // namespace bv::repl
