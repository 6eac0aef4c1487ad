#include "tools/repl/terminal/colouring.hpp"

#include <algorithm>

#include "protocols/command_line/text/table.hpp"
#include "tools/repl/terminal/lua_tokens.hpp"

namespace bv::repl {
namespace {

constexpr std::string_view keywords[] = {"and",      "break",  "do",   "else", "elseif", "end",  "false", "for",
                                         "function", "goto",   "if",   "in",   "local",  "nil",  "not",   "or",
                                         "repeat",   "return", "then", "true", "until",  "while"};

style style_of(const lua_token& token) {
  switch (token.of) {
    case lua_token::sort::text: return token.open ? style::bad : style::good;
    case lua_token::sort::number: return style::name;
    case lua_token::sort::name:
      return std::ranges::find(keywords, token.source) == std::end(keywords) ? style::plain : style::heading;
    case lua_token::sort::symbol: break;
  }
  return style::plain;
}

}  // namespace

std::string coloured(std::string_view chunk, std::size_t from) {
  std::string out;
  const auto add = [&](std::size_t until, style as) {
    if (until <= from) return;
    const auto text = chunk.substr(from, until - from);
    out += styled(std::string(text), text.find_first_not_of(" \t\n") == text.npos ? style::plain : as, true);
    from = until;
  };
  for (const auto& token : lua_tokens(chunk)) {
    add(token.begin, style::faint);  // a comment, if it is anything
    add(token.end(), style_of(token));
  }
  add(chunk.size(), style::faint);
  return out;
}

}  // namespace bv::repl
