#pragma once

#include <memory>

#include "protocols/edge/live/hub.hpp"
#include "protocols/rest/log_endpoints.hpp"

namespace bv::rest {

/// Live streams as server-sent events.
class event_feed {
 public:
  /// `live` must outlive it.
  event_feed(edge::hub& live, std::size_t stream_buffer_bytes_max)
      : live_(live), buffer_bytes_max_(stream_buffer_bytes_max) {}

  /// A new stream for an answer, or null if there are as many as may be. Its client gets events once the
  /// answer is sent.
  std::shared_ptr<http::stream> open(const log_question& question);

 private:
  edge::hub& live_;
  const std::size_t buffer_bytes_max_;
};

}  // namespace bv::rest
