#include "base/trace_context.hpp"

#include <algorithm>
#include <cctype>
#include <utility>
#include <vector>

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

// https://www.w3.org/TR/trace-context-2/#tracestate-header
constexpr std::size_t tracestate_members_max = 32;
constexpr std::size_t tracestate_key_size_max = 256, tracestate_value_size_max = 256;
/// Longer members are the first to be removed from a list that is too long.
constexpr std::size_t tracestate_short_member_size_max = 128;

bool is_printable_ascii_text(std::string_view text) {
  return std::ranges::all_of(text, [](char symbol) { return symbol >= ' ' && symbol <= '~'; });
}

std::string_view without_optional_whitespace(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

std::string_view tracestate_key_of(std::string_view member) { return member.substr(0, member.find('=')); }

/// `member` has no comma and no whitespace at its ends.
bool is_tracestate_member(std::string_view member) {
  constexpr std::string_view key_symbols = "abcdefghijklmnopqrstuvwxyz0123456789_-*/@", inner_symbols = "_-*/@";
  const auto key = tracestate_key_of(member);
  if (key.empty() || key.size() > tracestate_key_size_max || key.size() + 1 >= member.size()) return false;
  if (key.find_first_not_of(key_symbols) != key.npos || inner_symbols.find(key.front()) != key.npos) return false;
  const auto value = member.substr(key.size() + 1);
  return value.size() <= tracestate_value_size_max && value.find('=') == value.npos && is_printable_ascii_text(value);
}

void truncate_tracestate(std::vector<std::string_view>& members) {
  std::size_t size_with_commas = 0;
  for (const auto member : members) size_with_commas += member.size() + 1;
  while (size_with_commas > tracestate_size_max + 1) {
    const auto last_long = std::find_if(members.rbegin(), members.rend(), [](std::string_view member) {
      return member.size() > tracestate_short_member_size_max;
    });
    const auto removed = (last_long == members.rend() ? members.end() : last_long.base()) - 1;
    size_with_commas -= removed->size() + 1;
    members.erase(removed);
  }
}

bool is_trace_header(std::string_view name, std::string_view expected) {
  const auto lower = [](unsigned char letter) { return std::tolower(letter); };
  return std::ranges::equal(name, expected, {}, lower, lower);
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

std::string_view tracestate_in(std::string_view trace) {
  if (traceparent_in(trace).size() == trace.size() || trace.size() > trace_size_max) return {};
  const auto list = trace.substr(traceparent_size + 1);
  return is_printable_ascii_text(list) ? list : std::string_view();
}

std::string make_trace(std::string traceparent, std::string_view tracestate) {
  if (!tracestate.empty()) traceparent.append(1, ' ').append(tracestate);
  return traceparent;
}

std::string normalize_tracestate(std::string_view list) {
  std::vector<std::string_view> members;
  for (std::size_t count = 0; !list.empty();) {
    const auto size = std::min(list.find(','), list.size());
    const auto member = without_optional_whitespace(list.substr(0, size));
    list.remove_prefix(std::min(size + 1, list.size()));
    if (member.empty()) continue;
    if (++count > tracestate_members_max || !is_tracestate_member(member)) return {};
    // The leftmost entry of a key is the newest.
    if (std::ranges::find(members, tracestate_key_of(member), tracestate_key_of) == members.end())
      members.push_back(member);
  }
  truncate_tracestate(members);
  std::string normalized;
  for (const auto member : members) normalized.append(normalized.empty() ? "" : ",").append(member);
  return normalized;
}

void remote_trace::add_header(std::string_view name, std::string_view value) {
  if (is_trace_header(name, "traceparent")) {
    const bool is_repeated = std::exchange(has_traceparent_header_, true);
    traceparent_ = is_repeated ? std::string_view() : without_optional_whitespace(value);
  } else if (is_trace_header(name, "tracestate")) {
    tracestate_.append(tracestate_.empty() ? "" : ",").append(value);
  }
}

std::optional<trace_context> remote_trace::parent() const {
  const auto text = traceparent_;
  if (text.size() < traceparent_size || text.starts_with("00")) return parse_traceparent(text);
  // A later version starts with the fields of version 00. A comma means that a proxy has joined repeated headers.
  if (text.starts_with("ff") || !read_hex_word(text.substr(0, 2)) || text.find(',') != text.npos) return std::nullopt;
  if (text.size() > traceparent_size && text[traceparent_size] != '-') return std::nullopt;
  auto context = parse_traceparent(std::string("00").append(text.substr(2, traceparent_size - 2)));
  if (context) context->flags &= sampled_flag;
  return context;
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

std::string_view request_prefix_of(std::string_view trace) {
  const auto traceparent = traceparent_in(trace);
  return traceparent.size() == traceparent_size ? traceparent.substr(0, span_id_start + request_digits) : traceparent;
}

}  // namespace bv
