#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "actors/devices/adapters/telemetry/formats/point_sink.hpp"

/// Parsers of telemetry payloads (docs/reference/telemetry-formats.md). They do no I/O and no authorization, and their
/// cost is linear in the size of the payload.
namespace bv::telemetry {

enum class payload_format { json, senml, line_protocol };

struct payload_context {
  /// The device of the route, topic or credential. If it is empty, each record names its own.
  std::string_view device;
  /// The time of points that have none.
  timestamp arrival;
  /// The unit of numeric times in JSON and line protocol. By default, each time's magnitude selects it.
  std::optional<duration> precision = {};
  /// Line protocol: the first of these tags that a line has names its device. Empty stands for `device`.
  std::span<const std::string> device_tags = {};
  /// JSON and line protocol: the device of a record that names none. If it is empty, the record is rejected.
  std::string_view default_device = {};
  /// Line protocol: if it is not empty, it becomes the first tag of each series.
  std::string_view bucket = {};
};

/// Parses `ns`, `us`, `ms` or `s`, and InfluxDB 1's `n`, `u`, `m` and `h`. Error: `precision_invalid`.
result<duration> parse_precision(std::string_view text);

/// Writes the payload's points to `sink`. An invalid point is rejected there, and parsing continues.
///
/// Without a `format`, the content selects it. Media types are not reliable enough: curl sends a form's type by
/// default, and many SenML senders use application/json.
///
/// After an error, nothing was written: `payload_too_large`, `payload_invalid`, `not_utf8` and the errors of json_tape.
result<void> parse_payload(std::optional<payload_format> format, std::string_view payload,
                           const payload_context& context, point_sink& sink);

/// The payload without a byte-order mark and trailing white space. Errors: `payload_too_large`, `not_utf8`,
/// `payload_invalid`.
result<std::string_view> payload_text(std::string_view payload);

}  // namespace bv::telemetry
