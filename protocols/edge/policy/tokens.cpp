#include "protocols/edge/policy/tokens.hpp"

#include <algorithm>
#include <charconv>

#include "base/text/utf8.hpp"

namespace bv::edge::policy {
namespace {

constexpr std::string_view decimal_digits = "0123456789";
constexpr std::string_view word_letters = "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

std::size_t size_of_text(std::string_view rest) {
  std::size_t at = 1;
  while (at < rest.size() && rest[at] != '"' && rest[at] != '\n') at += rest[at] == '\\' ? 2 : 1;
  return at + 1;
}

/// Of `{1F600}` at the beginning of `rest`, which is taken.
bool take_code_point(std::string_view& rest, std::string& into) {
  const auto close = rest.find('}');
  std::uint32_t point = 0;
  if (!rest.starts_with('{') || close == rest.npos) return false;
  const auto [end, fault] = std::from_chars(rest.data() + 1, rest.data() + close, point, 16);
  if (fault != std::errc{} || end != rest.data() + close || point > 0x10ffff || (point >= 0xd800 && point < 0xe000))
    return false;
  rest.remove_prefix(close + 1);
  const int more = (point >= 0x80) + (point >= 0x800) + (point >= 0x10000);
  into += static_cast<char>(more == 0 ? point : (0xff80u >> more) | (point >> (6 * more)));
  for (int left = more - 1; left >= 0; --left) into += static_cast<char>(0x80 | ((point >> (6 * left)) & 63));
  return true;
}

}  // namespace

token next_token(std::string_view& rest, std::size_t line) {
  const auto take = [&](token::kind of, std::size_t size) {
    const token found{of, rest.substr(0, size), line};
    rest.remove_prefix(found.written.size());
    return found;
  };
  while (rest.substr(0, 1).find_first_of(" \t\r\n") == 0 || rest.starts_with("//")) {
    line += rest.front() == '\n';
    take(token::kind::end, rest.front() == '/' ? rest.find('\n') : 1);
  }
  if (rest.empty()) return take(token::kind::end, 0);
  if (rest.front() == '"') return take(token::kind::text, size_of_text(rest));
  if (const auto size = rest.find_first_not_of(decimal_digits)) return take(token::kind::number, size);
  if (const auto size = rest.find_first_not_of(word_letters)) return take(token::kind::word, size);
  for (const std::string_view pair : {"==", "!=", "<=", ">=", "&&", "||", "::"})
    if (rest.starts_with(pair)) return take(token::kind::sign, 2);
  const auto whole = std::find_if(rest.begin() + 1, rest.end(), starts_character);
  return take(token::kind::sign, static_cast<std::size_t>(whole - rest.begin()));
}

std::optional<std::vector<std::string>> unescape(std::string_view written, bool as_pattern) {
  constexpr std::string_view escapes = "nrt0\\'\"*", meanings{"\n\r\t\0\\'\"*", 8};
  std::vector<std::string> pieces(1);
  for (written.remove_prefix(1); !written.empty();) {
    const char c = written.front();
    written.remove_prefix(1);
    if (c == '"') return pieces;
    if (c == '*' && as_pattern) {
      pieces.emplace_back();
    } else if (c != '\\') {
      pieces.back() += c;
    } else if (!written.empty()) {
      const char escaped = written.front();
      written.remove_prefix(1);
      if (const auto known = escapes.find(escaped); known != escapes.npos && (escaped != '*' || as_pattern))
        pieces.back() += meanings[known];
      else if (escaped != 'u' || !take_code_point(written, pieces.back()))
        return std::nullopt;
    }
  }
  return std::nullopt;
}

}  // namespace bv::edge::policy
