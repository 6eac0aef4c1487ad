#include "actors/devices/adapters/telemetry/formats/payload.hpp"

#include <bitvelocity/toolkit/csv.hpp>
#include <string>

#include "actors/devices/adapters/telemetry/formats/json_records.hpp"
#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/line_protocol.hpp"
#include "actors/devices/adapters/telemetry/formats/senml.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"

namespace bv::telemetry {
namespace {

/// Python and Arduino libraries print a failed reading as NaN.
error with_advice(error reason, std::string_view text) {
  const auto contains = [text](std::string_view word) { return text.find(word) != std::string_view::npos; };
  if (reason.code == "malformed_json" &&
      (contains("NaN") || contains("Infinity") || contains(":nan") || contains(": nan")))
    reason.message += "; JSON has no NaN or Infinity, so send null instead";
  return reason;
}

}  // namespace

result<duration> parse_precision(std::string_view text) {
  using namespace std::chrono_literals;
  if (text == "ns" || text == "n") return 1ns;
  if (text == "us" || text == "u") return 1us;
  if (text == "ms") return 1ms;
  if (text == "s") return 1s;
  if (text == "m") return 1min;
  if (text == "h") return 1h;
  return failure(error_kind::invalid, "precision_invalid",
                 "'" + excerpt(text) + "' is not a precision; use ns, us, ms, s, m or h", "precision");
}

result<std::string_view> payload_text(std::string_view payload) {
  if (payload.size() > payload_size_bytes_max)
    return failure(error_kind::too_large, "payload_too_large",
                   "a payload may have at most " + std::to_string(payload_size_bytes_max) + " bytes; split the batch");
  const bool utf16_without_mark =
      payload.size() > 3 && ((payload[1] == '\0' && payload[3] == '\0' && payload[2] != '\0') ||
                             (payload[0] == '\0' && payload[2] == '\0' && payload[1] != '\0'));
  if (is_utf16(payload) || utf16_without_mark)
    return failure(error_kind::invalid, "not_utf8", "the text is UTF-16; save it as UTF-8");
  if (payload.starts_with("\x1f\x8b"))
    return failure(error_kind::invalid, "payload_invalid", "the payload is compressed with gzip; send it uncompressed");
  payload = without_mark(payload);
  // Leading blank lines stay, so that line numbers are those of the file.
  const auto content = trim(payload);
  return content.empty() ? content : payload.substr(0, static_cast<std::size_t>(content.end() - payload.begin()));
}

result<void> parse_payload(std::optional<payload_format> format, std::string_view payload,
                           const payload_context& context, point_sink& sink) {
  BV_ASSIGN(const auto text, payload_text(payload));
  if (text.empty()) return {};
  const char first = trim(text).front();
  if (format ? format == payload_format::line_protocol : first != '{' && first != '[') {
    parse_line_protocol(text, context, sink);
    return {};
  }
  const auto tape = schema::json_tape::parse(text);
  if (!tape) {
    if (format == payload_format::senml || !is_json_lines(text)) return failure(with_advice(tape.error(), text));
    parse_json_lines(text, context, sink);
    return {};
  }
  if (format ? format == payload_format::senml : resembles_senml(tape->root()))
    return parse_senml(tape->root(), context, sink);
  return parse_json_records(tape->root(), context, sink);
}

}  // namespace bv::telemetry
