#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bv::repl {

// Text that came from anywhere – a product's name, a message of an error – as a terminal may have it. Whatever
// a terminal would obey instead of showing it, escape sequences above all, is written as its code: `\u001b`.

/// What to do with line breaks.
enum class line_breaks : std::uint8_t { escaped, kept };

/// The text with control characters, and those that turn the direction
/// of writing, as JSON writes them; what is no UTF-8 as `�`.
std::string harmless(std::string_view text, line_breaks how = line_breaks::escaped);

/// Columns that harmless text takes on a terminal: an ideogram two, an accent that joins the letter before it none.
std::size_t width_of(std::string_view text);

/// As much of harmless text as fits `width` columns, its end marked by `…` if something had to go.
std::string cut(std::string_view text, std::size_t width);

/// With spaces behind it, or before it, until it is `width` columns wide.
std::string padded(std::string text, std::size_t width, bool to_the_right = false);

/// Harmless text in lines of at most `width` columns, broken at spaces only; each
/// line but the first begins with `indent` spaces, which count. 0: one line.
std::string wrapped(std::string_view text, std::size_t width, std::size_t indent);

}  // namespace bv::repl
