#pragma once

#include <string>
#include <string_view>

namespace bv::sim {

/// Replaces control characters, and those that change the direction of writing, by U+FFFD. Reports quote the names and
/// messages of users' code, which must not command a terminal or reorder the text around them.
std::string visible_line(std::string_view text);

/// As visible_line(), but keeps line feeds and tabs.
std::string visible_text(std::string_view text);

}  // namespace bv::sim
