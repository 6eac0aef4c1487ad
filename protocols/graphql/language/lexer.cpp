#include "protocols/graphql/language/lexer.hpp"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "base/text/byte_order_mark.hpp"

namespace bv::graphql {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool begins_name(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }

void append_utf8(std::string& to, char32_t point) {
  const int more = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  constexpr unsigned lead[] = {0, 0xc0, 0xe0, 0xf0};
  to += static_cast<char>(lead[more] | point >> 6 * more);
  for (int left = more - 1; left >= 0; --left) to += static_cast<char>(0x80 | (point >> 6 * left & 0x3f));
}

/// The lines of a block string without their common indentation, and without blank ones before and behind.
std::string dedented(const std::vector<std::string>& lines) {
  std::size_t common = std::string::npos, first = lines.size(), end = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto indent = lines[i].find_first_not_of(" \t");
    if (indent == std::string::npos) continue;
    if (i > 0) common = std::min(common, indent);
    first = std::min(first, i);
    end = i + 1;
  }
  std::string whole;
  for (auto i = first; i < end; ++i)
    whole.append(i == first ? "" : "\n").append(lines[i], i == 0 ? 0 : std::min(common, lines[i].size()));
  return whole;
}

}  // namespace

place lexer::here() const { return {line_, static_cast<std::uint32_t>(at_ - line_start_ + 1)}; }

void lexer::fail(std::string message) const { throw invalid("syntax_error", std::move(message), here()); }

bool lexer::pass_line_end() {
  if (peek() != '\n' && peek() != '\r') return false;
  at_ += peek() == '\r' && peek(1) == '\n' ? 2 : 1;
  ++line_;
  line_start_ = at_;
  return true;
}

void lexer::pass_ignored() {
  for (;;) {
    const char c = peek();
    if (c == ' ' || c == '\t' || c == ',')
      ++at_;
    else if (c == '#')
      at_ = std::min(text_.size(), text_.find_first_of("\r\n", at_));
    else if (const auto rest = without_mark(text_.substr(at_)); at_ + rest.size() < text_.size())
      at_ = text_.size() - rest.size();
    else if (!pass_line_end())
      return;
  }
}

void lexer::pass_digits() {
  if (!is_digit(peek())) fail("a digit is missing in a number");
  while (is_digit(peek())) ++at_;
}

token::kind lexer::pass_number() {
  auto is = token::kind::integer;
  if (peek() == '-') ++at_;
  if (peek() == '0' && is_digit(peek(1))) fail("a number must not have a leading 0");
  pass_digits();
  if (peek() == '.') {
    ++at_;
    pass_digits();
    is = token::kind::real;
  }
  if (peek() == 'e' || peek() == 'E') {
    at_ += peek(1) == '+' || peek(1) == '-' ? 2 : 1;
    pass_digits();
    is = token::kind::real;
  }
  if (peek() == '.' || begins_name(peek())) fail("a number is followed by an invalid character");
  return is;
}

char32_t lexer::hex(std::size_t count_min, std::size_t count_max) {
  std::uint32_t point = 0;
  const auto digits = text_.substr(at_, count_max);
  const auto count = static_cast<std::size_t>(
      std::from_chars(digits.data(), digits.data() + digits.size(), point, 16).ptr - digits.data());
  if (count < count_min) fail("\\u must be followed by four hexadecimal digits, or by hexadecimal digits in braces");
  at_ += count;
  return point;
}

void lexer::append_escaped(std::string& to) {
  constexpr std::string_view written = "\"\\/bfnrt", meant = "\"\\/\b\f\n\r\t";
  const char c = peek(1);
  if (c != 'u' && written.find(c) == written.npos) fail("there is no such escape in a string");
  at_ += 2;
  if (c != 'u') return to.push_back(meant[written.find(c)]);
  char32_t point = 0;
  if (peek() == '{') {
    ++at_;
    point = hex(1, 8);
    if (peek() != '}') fail("\\u{ is not closed");
    ++at_;
  } else if (point = hex(4, 4); point >> 10 == 0xd800 >> 10 && sees("\\u")) {
    at_ += 2;
    if (const auto low = hex(4, 4); low >> 10 == 0xdc00 >> 10)
      point = 0x10000 + ((point & 0x3ff) << 10 | (low & 0x3ff));
  }
  if (point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff)) fail("\\u does not specify a valid character");
  append_utf8(to, point);
}

std::string_view lexer::string() {
  std::string* own = nullptr;  // most need none
  for (++at_;;) {
    const auto stop = std::min(text_.size(), text_.find_first_of("\"\\\r\n", at_));
    const auto plain = text_.substr(at_, stop - at_);
    at_ = stop;
    if (peek() == '"') return ++at_, own ? std::string_view(own->append(plain)) : plain;
    if (peek() != '\\') fail("a string is not closed in its line");
    if (!own) own = &of_.unescaped.emplace_back();
    append_escaped(own->append(plain));
  }
}

std::string_view lexer::block_string() {
  constexpr std::string_view quotes = R"(""")", escaped_quotes = R"(\""")";
  std::vector<std::string> lines(1);
  for (at_ += quotes.size(); !sees(quotes);) {
    if (at_ == text_.size()) fail("a block string is not closed");
    if (sees(escaped_quotes)) {
      lines.back() += quotes;
      at_ += escaped_quotes.size();
    } else if (pass_line_end()) {
      lines.emplace_back();
    } else {
      lines.back() += text_[at_++];
    }
  }
  at_ += quotes.size();
  return of_.unescaped.emplace_back(dedented(lines));
}

token lexer::next() {
  pass_ignored();
  token made{.at = here()};
  if (at_ == text_.size()) return made;
  if (++of_.tokens > tokens_max_)
    throw beyond("too_many_tokens", tokens_max_, "tokens are allowed in a document", made.at);
  const auto start = at_;
  const char c = peek();
  if (c == '"') return {token::kind::text, sees(R"(""")") ? block_string() : string(), made.at};
  if (begins_name(c)) {
    made.is = token::kind::name;
    while (begins_name(peek()) || is_digit(peek())) ++at_;
  } else if (is_digit(c) || c == '-') {
    made.is = pass_number();
  } else if (std::string_view("{}()!$:=@[]").find(c) != std::string_view::npos || sees("...")) {
    made.is = token::kind::mark;
    at_ += c == '.' ? 3 : 1;
  } else {
    fail(c == '\'' ? "a string must use double quotes" : "unexpected character");
  }
  made.text = text_.substr(start, at_ - start);
  return made;
}

}  // namespace bv::graphql
