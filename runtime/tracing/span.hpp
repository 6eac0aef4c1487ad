#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "base/trace_context.hpp"

namespace bv::runtime {

/// The values are those of OTLP's `SpanKind`.
enum class span_kind : std::uint8_t { internal = 1, server = 2, client = 3, producer = 4, consumer = 5 };
std::string_view to_string(span_kind kind);

struct span_attribute {
  std::string_view key;  ///< a string literal
  std::variant<std::string, std::int64_t, bool> value;
};

/// One timed operation of a trace. It names things by their IDs, and never holds payloads, credentials or error
/// messages, which can contain personal data. Threads: one at a time.
struct span {
  static constexpr std::size_t attributes_max = 24;
  static constexpr std::size_t text_characters_max = 256;

  trace_context context;
  std::uint64_t parent_id = 0;  ///< 0: the root of its trace
  span_kind kind = span_kind::internal;
  bool failed = false;  ///< OpenTelemetry's status `Error`; otherwise `Unset`
  std::string name;     ///< of low cardinality: it has no IDs
  timestamp start;
  timestamp end;
  std::vector<span_attribute> attributes;
  std::string tracestate = {};  ///< of its request; usually empty

  /// `key` must be a string literal. A later value replaces an earlier one. Empty texts and attributes beyond the limit
  /// are ignored, long texts are truncated, and bytes that are not UTF-8 become `?`.
  void set_text(std::string_view key, std::string_view value);
  void set_number(std::string_view key, std::int64_t value);
  void set_flag(std::string_view key, bool value);
  /// Sets the tenant, type and ID of the entity that the span is about.
  void set_entity(const entity_key& entity);
  /// Sets the status and `error.type`.
  void fail(std::string_view error_type);
  /// An overload, outage, timeout or internal error fails the span. A rejection only sets `bv.rejection`.
  void set_error(const error& cause);

  /// Null if there is no such attribute.
  [[nodiscard]] const span_attribute* find(std::string_view key) const;
  /// Empty if there is no such attribute, or if it is not a text.
  [[nodiscard]] std::string_view text(std::string_view key) const;
  [[nodiscard]] std::string traceparent() const { return to_traceparent(context); }
  /// The traceparent with the tracestate. Makes this span the parent of whatever receives the result.
  [[nodiscard]] std::string trace() const { return make_trace(traceparent(), tracestate); }
};

/// A span that has started; null if its trace is not recorded. One that is never finished is not reported.
using open_span = std::shared_ptr<span>;
using finished_span = std::shared_ptr<const span>;

/// Attribute keys that several layers use. Those without `bv.` are OpenTelemetry's semantic conventions.
namespace span_key {
inline constexpr std::string_view error_type = "error.type";
inline constexpr std::string_view user_id = "enduser.id";
inline constexpr std::string_view rejection = "bv.rejection";
inline constexpr std::string_view tenant = "bv.tenant";
inline constexpr std::string_view entity_type = "bv.entity.type";
inline constexpr std::string_view entity_id = "bv.entity.id";
inline constexpr std::string_view command = "bv.command";
inline constexpr std::string_view saga_name = "bv.saga.name";
inline constexpr std::string_view saga_id = "bv.saga.id";
inline constexpr std::string_view saga_step = "bv.saga.step";
inline constexpr std::string_view saga_step_index = "bv.saga.step_index";
inline constexpr std::string_view saga_iteration = "bv.saga.iteration";
}  // namespace span_key

}  // namespace bv::runtime
