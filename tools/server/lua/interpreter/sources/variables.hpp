// Captured locals share one scope (captured.hpp). Those whose names collide there get a suffix, in every function that
// uses them.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace bv::repl {

/// Every name in valid Lua text that denotes a variable or a label, as opposed to a field, a method or a keyword.
std::vector<std::string_view> variables_in(std::string_view text);

using new_names = std::map<std::string, std::string, std::less<>>;
/// The text with those variables renamed. Its lines keep their numbers.
std::string with_new_names(std::string_view text, const new_names& names);

/// A name for the variable `name` that differs for each `number`.
std::string with_name_suffix(std::string_view name, int number);
/// Restores the original names in a name or a message.
std::string without_name_suffixes(std::string text);

}  // namespace bv::repl
