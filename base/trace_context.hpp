// The `traceparent` of W3C Trace Context, version 00 (https://www.w3.org/TR/trace-context/#traceparent-header):
//
//   00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
//      trace ID                         span ID          flags
//
// A trace can have several requests. All spans that one request causes here share the first 24 bits of their span ID,
// so that stored records can be attributed to their request (request_prefix_of).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/hash.hpp"

namespace bv {

inline constexpr std::size_t traceparent_size = 55;
inline constexpr std::uint8_t sampled_flag = 1;

/// Identifies one span of one trace.
struct trace_context {
  hash128_value trace_id;  ///< to_hex() gives its text
  std::uint64_t span_id = 0;
  std::uint8_t flags = 0;

  [[nodiscard]] bool sampled() const { return (flags & sampled_flag) != 0; }
  friend bool operator==(const trace_context&, const trace_context&) = default;
};

/// Nothing if the text is malformed, has another version, or has an ID that is zero.
std::optional<trace_context> parse_traceparent(std::string_view text);
std::string to_traceparent(const trace_context& context);

/// Reads 32 lower-case hexadecimal digits that are not all zero.
std::optional<hash128_value> parse_trace_id(std::string_view text);
/// 16 lower-case hexadecimal digits.
std::string span_id_text(std::uint64_t span_id);

/// Reads the sampled flag without validating the rest.
inline bool is_sampled(std::string_view traceparent) {
  if (traceparent.size() != traceparent_size) return false;
  const char digit = traceparent.back();
  return ((digit <= '9' ? digit - '0' : digit - 'a' + 10) & sampled_flag) != 0;
}

/// A span of the same request as `parent`. The low 40 bits of its ID come from `entropy` and are not all zero.
trace_context child_context(const trace_context& parent, std::uint64_t entropy);
/// The child that every node computes from the same parent and `key`.
trace_context derived_context(const trace_context& parent, std::string_view key);

/// The start of a traceparent that all spans of one request share. Other texts are returned whole.
std::string_view request_prefix_of(std::string_view traceparent);

}  // namespace bv
