#pragma once

#include <span>
#include <string>

#include "protocols/tracing/settings.hpp"
#include "runtime/tracing/span.hpp"

namespace bv::tracing {

/// The JSON body of Zipkin's `POST /api/v2/spans`. `resource` must have `service.name`.
std::string encode_zipkin(const text_map& resource, std::span<const runtime::finished_span> spans);

}  // namespace bv::tracing
