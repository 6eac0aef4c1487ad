#include "base/trace_context.hpp"

#include <algorithm>

#include "base/hex.hpp"

namespace bv {
namespace {

constexpr std::size_t trace_id_start = 3, span_id_start = 36, trace_flags_start = 53;
constexpr std::size_t digits_per_word = 16, trace_flags_digits = 2, request_digits = 6;
constexpr std::uint64_t own_bits_mask = ~std::uint64_t{0} >> (4 * request_digits);

std::optional<std::uint64_t> read_hex_word(std::string_view digits) {
  std::uint64_t word = 0;
  for (const char digit : digits) {
    const bool is_decimal = digit >= '0' && digit <= '9';
    if (!is_decimal && (digit < 'a' || digit > 'f')) return std::nullopt;
    word = (word << 4) | static_cast<std::uint64_t>(is_decimal ? digit - '0' : digit - 'a' + 10);
  }
  return word;
}

}  // namespace

std::optional<hash128_value> parse_trace_id(std::string_view text) {
  if (text.size() != 2 * digits_per_word) return std::nullopt;
  const auto high = read_hex_word(text.substr(0, digits_per_word));
  const auto low = read_hex_word(text.substr(digits_per_word));
  if (!high || !low || (*high | *low) == 0) return std::nullopt;
  return hash128_value{*high, *low};
}

std::optional<trace_context> parse_traceparent(std::string_view text) {
  if (text.size() != traceparent_size || !text.starts_with("00-") || text[span_id_start - 1] != '-' ||
      text[trace_flags_start - 1] != '-')
    return std::nullopt;
  const auto trace_id = parse_trace_id(text.substr(trace_id_start, 2 * digits_per_word));
  const auto span_id = read_hex_word(text.substr(span_id_start, digits_per_word));
  const auto flags = read_hex_word(text.substr(trace_flags_start));
  if (!trace_id || !span_id || *span_id == 0 || !flags) return std::nullopt;
  return trace_context{*trace_id, *span_id, static_cast<std::uint8_t>(*flags)};
}

std::string to_traceparent(const trace_context& context) {
  std::string text(traceparent_size, '-');
  text[0] = text[1] = '0';
  write_hex({&text[trace_id_start], digits_per_word}, context.trace_id.high);
  write_hex({&text[trace_id_start + digits_per_word], digits_per_word}, context.trace_id.low);
  write_hex({&text[span_id_start], digits_per_word}, context.span_id);
  write_hex({&text[trace_flags_start], trace_flags_digits}, context.flags);
  return text;
}

std::string span_id_text(std::uint64_t span_id) {
  std::string text(digits_per_word, '0');
  write_hex(text, span_id);
  return text;
}

trace_context child_context(const trace_context& parent, std::uint64_t entropy) {
  const auto own_bits = std::max<std::uint64_t>(entropy & own_bits_mask, 1);
  return {parent.trace_id, (parent.span_id & ~own_bits_mask) | own_bits, parent.flags};
}

trace_context derived_context(const trace_context& parent, std::string_view key) {
  // Nodes of different releases must agree on this. The multiplication makes a chain of keys depend on their order.
  const auto mixed = (parent.span_id ^ hash64(key)) * 0x9e3779b97f4a7c15ULL;
  return child_context(parent, mixed >> (4 * request_digits));
}

std::string_view request_prefix_of(std::string_view traceparent) {
  return traceparent.size() == traceparent_size ? traceparent.substr(0, span_id_start + request_digits) : traceparent;
}

}  // namespace bv
