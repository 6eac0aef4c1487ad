#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "protocols/tracing/settings.hpp"
#include "runtime/tracing/span.hpp"

namespace bv::tracing {

/// An `ExportTraceServiceRequest` in protobuf's binary encoding.
std::string encode_otlp(const text_map& resource, std::span<const runtime::finished_span> spans);

/// The part of an accepted request that the collector has rejected.
struct otlp_rejection {
  std::uint64_t spans = 0;
  std::string message = {};
};
/// Reads an `ExportTraceServiceResponse`. A malformed one rejects nothing.
otlp_rejection decode_otlp_response(std::string_view body);

}  // namespace bv::tracing
