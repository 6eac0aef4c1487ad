// The tokens are those of the Lua 5.4 Reference Manual, section 3.1.
#include "tools/server/lua/interpreter/sources/variables.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <initializer_list>

namespace bv::repl {
namespace {

bool is_lua_digit(char c) { return c >= '0' && c <= '9'; }
bool is_lua_letter(char c) { return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool is_token_of(std::string_view token, std::initializer_list<std::string_view> tokens) {
  return std::ranges::find(tokens, token) != tokens.end();
}

/// The size of the [[…]] or [=[…]=] that `text` starts with, or 0.
std::size_t long_bracket_size(std::string_view text) {
  const auto second = text.find_first_not_of('=', 1);
  if (!text.starts_with('[') || second == text.npos || text[second] != '[') return 0;
  const auto closing = "]" + std::string(second - 1, '=') + "]";
  const auto end = text.find(closing, second);
  return end == text.npos ? text.size() : end + closing.size();
}

/// The size of the token or comment that `text` starts with. A number may count as several tokens.
std::size_t lua_token_size(std::string_view text) {
  if (text.starts_with("--")) {
    const auto bracket = long_bracket_size(text.substr(2));
    return bracket > 0 ? 2 + bracket : text.find('\n');
  }
  if (const auto bracket = long_bracket_size(text); bracket > 0) return bracket;
  std::size_t size = 1;
  if (text[0] == '"' || text[0] == '\'') {
    while (size < text.size() && text[size] != text[0]) size += text[size] == '\\' ? 2 : 1;
    return size + 1;
  }
  const bool is_number = is_lua_digit(text[0]);
  if (!is_number && !is_lua_letter(text[0]))
    return text.starts_with("...") ? 3 : is_token_of(text.substr(0, 2), {"..", "::", "=="}) ? 2 : 1;
  while (size < text.size() &&
         (is_lua_letter(text[size]) || is_lua_digit(text[size]) || (is_number && text[size] == '.')))
    ++size;
  return size;
}

std::vector<std::string_view> lua_tokens(std::string_view text) {
  std::vector<std::string_view> tokens;
  for (auto start = text.find_first_not_of(" \t\r\n\f\v"); start != text.npos;) {
    const auto token = text.substr(start, lua_token_size(text.substr(start)));
    if (!token.starts_with("--")) tokens.push_back(token);
    start = text.find_first_not_of(" \t\r\n\f\v", start + token.size());
  }
  return tokens;
}

}  // namespace

std::vector<std::string_view> variables_in(std::string_view text) {
  const auto tokens = lua_tokens(text);
  std::vector<std::string_view> variables, open;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const auto token = tokens[i];
    if (is_token_of(token, {"{", "(", "[", "function", "if", "do", "repeat"})) {
      open.push_back(token);
    } else if (is_token_of(token, {"}", ")", "]", "end", "until"})) {
      if (!open.empty()) open.pop_back();
    } else if (is_lua_letter(token[0]) &&
               !is_token_of(token, {"and", "break", "else", "elseif", "false", "for", "goto", "in", "local", "nil",
                                    "not", "or", "return", "then", "true", "while"})) {
      const bool is_member = i > 0 && is_token_of(tokens[i - 1], {".", ":"});
      const bool is_key = !open.empty() && open.back() == "{" && i + 1 < tokens.size() && tokens[i + 1] == "=";
      if (!is_member && !is_key) variables.push_back(token);
    }
  }
  return variables;
}

std::string with_new_names(std::string_view text, const new_names& names) {
  std::string renamed;
  const char* copied = text.data();
  for (const auto variable : variables_in(text))
    if (const auto found = names.find(variable); found != names.end()) {
      renamed.append(copied, &variable.front()).append(found->second);
      copied = variable.data() + variable.size();
    }
  return renamed.append(copied, text.data() + text.size());
}

std::string with_name_suffix(std::string_view name, int number) {
  return std::string(name) + "__bv" + std::to_string(number);
}

std::string without_name_suffixes(std::string text) {
  static const re2::RE2 suffix(R"(__bv\d+\b)", re2::RE2::Latin1);
  re2::RE2::GlobalReplace(&text, suffix, "");
  return text;
}

}  // namespace bv::repl
