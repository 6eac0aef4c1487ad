// The `traceparent` of W3C Trace Context, version 00 (https://www.w3.org/TR/trace-context/#traceparent-header):
//
//   00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
//      trace ID                         span ID          flags
//
// A trace can have several requests. All spans that one request causes here share the first 24 bits of their span ID,
// so that stored records can be attributed to their request (request_prefix_of).
//
// Commands, records, frames and sagas carry a "trace": a traceparent and, only if the request had a `tracestate`, a
// space and that list. Take it apart with traceparent_in() and tracestate_in() before it leaves the node.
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
/// The size that the specification asks to propagate. Each record of a trace stores the list.
inline constexpr std::size_t tracestate_size_max = 512;
inline constexpr std::size_t trace_size_max = traceparent_size + 1 + tracestate_size_max;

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

/// Validates nothing. A text without a tracestate is returned whole.
inline std::string_view traceparent_in(std::string_view trace) {
  return trace.size() > traceparent_size && trace[traceparent_size] == ' ' ? trace.substr(0, traceparent_size) : trace;
}
/// Empty if the trace has none, or if it is too long or not printable ASCII: operators can store any text.
std::string_view tracestate_in(std::string_view trace);
/// `tracestate` may be empty.
std::string make_trace(std::string traceparent, std::string_view tracestate);

/// The list without whitespace, empty members and repeated keys, truncated to tracestate_size_max by removing whole
/// members. Empty if a member is malformed, or if there are more than 32.
std::string normalize_tracestate(std::string_view list);

/// The trace context that a request or message has, not yet validated. The traceparent is borrowed.
class remote_trace {
 public:
  remote_trace() = default;
  explicit remote_trace(std::string_view traceparent, std::string_view tracestate = {})
      : traceparent_(traceparent), tracestate_(tracestate) {}
  /// Of a request that inherits a trace which this node has accepted earlier.
  static remote_trace inherited(std::string_view trace) {
    return remote_trace(traceparent_in(trace), tracestate_in(trace));
  }

  /// Call it for each header, in order. Names are compared without regard to case, and other headers are ignored.
  void add_header(std::string_view name, std::string_view value);

  /// Empty if the header is absent or repeated.
  [[nodiscard]] std::string_view traceparent() const { return traceparent_; }
  /// The values of all headers, separated by commas.
  [[nodiscard]] std::string_view tracestate() const { return tracestate_; }
  /// Nothing unless the traceparent is valid. Of a later version, it has the IDs and the sampled flag.
  [[nodiscard]] std::optional<trace_context> parent() const;

 private:
  std::string_view traceparent_;
  std::string tracestate_;
  bool has_traceparent_header_ = false;
};

/// Reads the sampled flag without validating the rest.
inline bool is_sampled(std::string_view trace) {
  const auto traceparent = traceparent_in(trace);
  if (traceparent.size() != traceparent_size) return false;
  const char digit = traceparent.back();
  return ((digit <= '9' ? digit - '0' : digit - 'a' + 10) & sampled_flag) != 0;
}

/// A span of the same request as `parent`. The low 40 bits of its ID come from `entropy` and are not all zero.
trace_context child_context(const trace_context& parent, std::uint64_t entropy);
/// The child that every node computes from the same parent and `key`.
trace_context derived_context(const trace_context& parent, std::string_view key);

/// The start of a trace that all spans of one request share. Other texts are returned whole.
std::string_view request_prefix_of(std::string_view trace);

}  // namespace bv
