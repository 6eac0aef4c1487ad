#pragma once

#include <string_view>

namespace bv::repl {

/// The texts of prelude.lua, checks.lua and guards.lua, kept in the program.
extern const std::string_view prelude;
extern const std::string_view checks;
extern const std::string_view guards;

}  // namespace bv::repl
