#include "base/config/texts.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdio>

namespace bv::config {
namespace {

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

}  // namespace

tl::unexpected<error> refused(std::string message) {
  return failure(error_kind::invalid, "config_value", std::move(message));
}

std::string quoted(std::string_view text) { return "\"" + printable(text) + "\""; }

std::string printable(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (!is_control(c)) {
      out += c;
      continue;
    }
    constexpr std::array named{std::pair{'\r', "\\r"}, std::pair{'\n', "\\n"}, std::pair{'\t', "\\t"}};
    const auto* const found = std::ranges::find(named, c, &std::pair<char, const char*>::first);
    std::array<char, 5> number{};
    if (found == named.end()) std::snprintf(number.data(), number.size(), "\\x%02x", static_cast<unsigned char>(c));
    out += found == named.end() ? number.data() : found->second;
  }
  return out;
}

result<void> check_text(std::string_view text) {
  if (text.empty()) return {};
  if (text.ends_with('\r'))
    return refused(quoted(text) + " ends with a carriage return: save its source file with Unix line endings");
  if (std::ranges::any_of(text, is_control)) return refused(quoted(text) + " has a control character in it");
  if (text.front() == ' ' || text.back() == ' ') return refused(quoted(text) + " has a leading or trailing space");
  constexpr std::string_view quotes = "\"'";
  if (quotes.find(text.front()) != quotes.npos || quotes.find(text.back()) != quotes.npos)
    return refused(std::string(text) + " has quotes as a part of the value; write it without them");
  return {};
}

result<void> check_path(std::string_view text) {
  if (text.starts_with('~') || text.starts_with('$'))
    return refused(quoted(text) + " is not expanded here: write the full path, such as /home/ann/bv, or ./" +
                   printable(text) + " if that is its literal name");
  return {};
}

result<duration> parse_age(std::string_view text) {
  constexpr std::int64_t years_100_s = std::int64_t{36'500} * 86'400;
  constexpr std::array units{std::pair{'s', 1}, std::pair{'m', 60}, std::pair{'h', 3'600}, std::pair{'d', 86'400}};
  std::int64_t count = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), count);
  const auto unit = std::ranges::find(units, text.empty() ? '\0' : text.back(), &std::pair<char, int>::first);
  if (code != std::errc() || end + 1 != text.data() + text.size() || unit == units.end() || count < 1 ||
      count > years_100_s / unit->second)
    return refused(quoted(text) + " is not a duration; use a value such as \"90d\", \"36h\", \"15m\" or \"10s\"");
  return std::chrono::seconds{count * unit->second};
}

}  // namespace bv::config
