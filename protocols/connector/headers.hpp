#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/connector/settings.hpp"
#include "protocols/connector/sink.hpp"

namespace bv::connector {

struct header {
  std::string_view name, value;
};

/// The media type of the bodies.
std::string_view content_type(envelope_format format);

/// The headers of messages: `traceparent`, `tracestate` and `correlation-id` if the event has them, and the attributes
/// of CloudEvents in binary mode. The content type is not among them, because brokers carry it in different ways.
class header_builder {
 public:
  /// `attribute_prefix` is that of the protocol's CloudEvents binding, such as "ce_".
  header_builder(const outgoing_settings& settings, std::string_view attribute_prefix);

  /// Valid until the next call, and no longer than the message.
  std::span<const header> headers_of(const message& event);

 private:
  std::vector<std::string> attribute_names_;  ///< empty unless the mode is binary
  std::string source_, time_, version_;
  std::vector<header> headers_;
};

}  // namespace bv::connector
