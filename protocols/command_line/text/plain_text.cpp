#include "protocols/command_line/text/plain_text.hpp"

#include <algorithm>
#include <cwchar>

#include "base/text/escape.hpp"
#include "protocols/command_line/text/utf8_meanwhile.hpp"

namespace bv::repl {
namespace {

struct character {
  std::string_view bytes;
  wchar_t code = 0;
  bool valid = true;
};

/// Calls `see` with each character until it returns false.
template <class See>
void for_each_character(std::string_view text, See see) {
  const utf8_meanwhile reading;
  while (!text.empty()) {
    std::mbstate_t fresh{};
    character next;
    const auto size = std::mbrtowc(&next.code, text.data(), text.size(), &fresh);
    next.valid = size != static_cast<std::size_t>(-1) && size != static_cast<std::size_t>(-2);
    next.bytes = text.substr(0, next.valid ? std::max<std::size_t>(size, 1) : 1);
    if (!see(next)) return;
    text.remove_prefix(next.bytes.size());
  }
}

/// Includes the marks of right-to-left writing, which change the order in which a line is displayed.
bool controls(wchar_t code) {
  return is_unsafe_to_display(static_cast<char32_t>(code)) || code == 0x061c || code == 0x200e || code == 0x200f;
}

/// Of a character of harmless text.
std::size_t columns_of(const character& of) {
  return of.valid ? static_cast<std::size_t>(std::max(::wcwidth(of.code), 0)) : 1;
}

}  // namespace

std::string harmless(std::string_view text, line_breaks how) {
  std::string out;
  out.reserve(text.size());
  for_each_character(text, [&](const character& next) {
    const bool kept = how == line_breaks::kept && (next.code == L'\n' || next.code == L'\t');
    if (!next.valid)
      out += "\uFFFD";
    else if (controls(next.code) && !kept)
      append_json_escape(out, static_cast<char32_t>(next.code));
    else
      out += next.bytes;
    return true;
  });
  return out;
}

std::size_t width_of(std::string_view text) {
  std::size_t columns = 0;
  for_each_character(text, [&](const character& next) {
    columns += columns_of(next);
    return true;
  });
  return columns;
}

std::string cut(std::string_view text, std::size_t width) {
  std::size_t columns = 0, fits = 0, fits_with_mark = 0;
  for_each_character(text, [&](const character& next) {
    columns += columns_of(next);
    if (columns > width) return false;
    fits += next.bytes.size();
    if (columns < width) fits_with_mark = fits;
    return true;
  });
  if (columns <= width) return std::string(text);
  return width == 0 ? std::string() : std::string(text.substr(0, fits_with_mark)) + "…";
}

std::string padded(std::string text, std::size_t width, bool to_the_right) {
  const auto taken = width_of(text);
  if (taken < width) text.insert(to_the_right ? 0 : text.size(), width - taken, ' ');
  return text;
}

std::string wrapped(std::string_view text, std::size_t width, std::size_t indent) {
  constexpr std::size_t narrowest = 16;  // below that, lines are not worth breaking
  if (width < indent + narrowest) return std::string(text);
  const auto room = width - indent;
  std::string out;
  while (true) {
    std::size_t columns = 0, read = 0, last_space = text.npos;
    for_each_character(text, [&](const character& next) {
      columns += columns_of(next);
      // A word that is longer than the line stays whole, so that it can be copied; the terminal breaks it.
      if (next.code == L' ' && (columns <= room + 1 || last_space == text.npos)) last_space = read;
      read += next.bytes.size();
      return columns <= room || last_space == text.npos;
    });
    if (columns <= room || last_space == text.npos) return out.append(text);
    out.append(text.substr(0, last_space)).append("\n").append(indent, ' ');
    text.remove_prefix(last_space + 1);
  }
}

}  // namespace bv::repl
