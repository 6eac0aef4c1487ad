#pragma once

#include <cstddef>
#include <memory>

#include "protocols/edge/sagas/run_access.hpp"
#include "protocols/http/core/handler.hpp"

namespace bv::rest {

/// Server-sent events with the run's summary: the current one, and then each that differs, until the run ends. A slow
/// client skips to the latest. Errors: as door::listen().
result<std::shared_ptr<http::stream>> open_run_stream(const edge::run_access& runs, const edge::run_reader& reader,
                                                      std::size_t buffer_bytes_max);

}  // namespace bv::rest
