#include "actors/devices/adapters/telemetry/formats/values.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/strings.hpp>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"

namespace bv::telemetry {
namespace {

using namespace std::chrono_literals;

constexpr std::array<std::pair<std::string_view, double>, 11> switch_words{{{"on", 1},
                                                                            {"off", 0},
                                                                            {"true", 1},
                                                                            {"false", 0},
                                                                            {"online", 1},
                                                                            {"offline", 0},
                                                                            {"open", 1},
                                                                            {"close", 0},
                                                                            {"closed", 0},
                                                                            {"lock", 1},
                                                                            {"unlock", 0}}};

/// 10^11 s is in the year 5138 and 10^11 ms in 1973, so the ranges of plausible times do not overlap.
duration unit_by_magnitude(double count) {
  const auto magnitude = std::abs(count);
  if (magnitude < 1e11) return 1s;
  if (magnitude < 1e14) return 1ms;
  return magnitude < 1e17 ? duration{1us} : 1ns;
}

tl::unexpected<error> time_out_of_range() {
  return failure(error_kind::invalid, "time_invalid", "the time is not between 1678 and 2261; check its unit");
}

result<timestamp> time_of_real(double count, std::optional<duration> unit) {
  return time_of_seconds(count * std::chrono::duration<double>(unit.value_or(unit_by_magnitude(count))).count());
}

result<timestamp> time_of_text(std::string_view text, std::optional<duration> unit) {
  if (const auto count = parse_number(text)) return time_of_real(*count, unit);
  constexpr std::size_t date_size = 10;
  std::string spelled(text);
  if (spelled.size() > date_size && spelled[date_size] == ' ') spelled[date_size] = 'T';  // RFC 3339, section 5.6
  // strftime's %z has no colon.
  if (const auto sign = spelled.find_last_of("+-");
      sign != std::string::npos && sign > date_size && sign + 5 == spelled.size())
    spelled.insert(sign + 3, 1, ':');
  if (auto time = parse_rfc3339(spelled)) return time;
  const auto* const cause = parse_rfc3339(spelled + 'Z') ? "' has no time zone; add Z or an offset such as +01:00"
                                                         : "' is not a time such as 2026-03-01T08:00:00Z or 1772352000";
  return failure(error_kind::invalid, "time_invalid", "'" + excerpt(text) + cause);
}

}  // namespace

std::string excerpt(std::string_view text) {
  auto start = schema::valid_prefix(text, excerpt_size_bytes_max);
  const auto is_control = [](unsigned char byte) { return byte < ' ' || byte == 0x7f; };
  std::ranges::replace_if(start, is_control, '?');
  return start.size() < text.size() ? start + "..." : start;
}

std::string_view trim(std::string_view text) {
  const auto blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == '\0'; };
  while (!text.empty() && blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && blank(text.back())) text.remove_suffix(1);
  return text;
}

std::string_view take_line(std::string_view& text) {
  std::size_t size = 0;
  while (size < text.size() && text[size] != '\n' && text[size] != '\r') ++size;
  const auto line = text.substr(0, size);
  text.remove_prefix(size);
  text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(1, text.size()));
  return line;
}

std::optional<double> parse_number(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  // from_chars also reads "nan" and "inf".
  if (text.empty() || (text.back() != '.' && (text.back() < '0' || text.back() > '9'))) return std::nullopt;
  double value = 0;
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (end != text.data() + text.size()) return std::nullopt;
  if (status != std::errc::result_out_of_range) return value;
  const bool underflow = text.find("e-") != std::string_view::npos || text.find("E-") != std::string_view::npos;
  return underflow ? 0 : std::numeric_limits<double>::infinity();
}

std::optional<double> parse_switch(std::string_view text) {
  const auto lowercase = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  for (const auto& [word, value] : switch_words)
    if (std::ranges::equal(text, word, {}, lowercase)) return value;
  return std::nullopt;
}

result<double> parse_text_value(std::string_view text) {
  text = trim(text);
  if (const auto number = parse_number(text)) return *number;
  if (const auto state = parse_switch(text)) return *state;
  return failure(error_kind::invalid, "value_not_numeric",
                 "'" + excerpt(text) +
                     "' is not a number such as 21.5 or a state such as ON; to store text, set [ingestion] text");
}

std::optional<double> number_of(const schema::json_node& node) {
  switch (node.of) {
    case schema::json_node::type::integer: return static_cast<double>(node.integer);
    case schema::json_node::type::natural: return static_cast<double>(node.natural);
    case schema::json_node::type::real: return node.real;
    default: return std::nullopt;
  }
}

result<timestamp> time_of_count(std::int64_t count, std::optional<duration> unit) {
  timestamp time;
  if (__builtin_mul_overflow(count, (unit ? *unit : unit_by_magnitude(static_cast<double>(count))).count(), &time.ns))
    return time_out_of_range();
  return time;
}

result<timestamp> time_of_seconds(double seconds) {
  constexpr double seconds_max = 9.2e9;  // 2^63 ns
  if (!(std::abs(seconds) < seconds_max)) return time_out_of_range();
  return timestamp{std::llround(seconds * 1e6) * 1000};
}

result<timestamp> time_of(const schema::json_node& node, std::optional<duration> unit) {
  if (node.of == schema::json_node::type::integer) return time_of_count(node.integer, unit);
  if (node.of == schema::json_node::type::text) return time_of_text(trim(node.text), unit);
  if (const auto count = number_of(node)) return time_of_real(*count, unit);
  return failure(error_kind::invalid, "time_invalid",
                 "the time must be a string or a number, not " + std::string(schema::describe(node.of)));
}

}  // namespace bv::telemetry
