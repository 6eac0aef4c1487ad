#pragma once

#include <memory>

#include "protocols/edge/door/door.hpp"
#include "protocols/rest/log_endpoints.hpp"

namespace bv::rest {

/// Live streams as server-sent events.
class event_feed {
 public:
  /// `in` must outlive it.
  event_feed(edge::door& in, std::size_t stream_buffer_bytes_max)
      : door_(in), buffer_bytes_max_(stream_buffer_bytes_max) {}

  /// A new stream for an answer. Its client gets events once the answer is sent, and until his token expires. Errors: as
  /// door::listen().
  result<std::shared_ptr<http::stream>> open(const edge::caller& who, const edge::clearance& cleared,
                                             const log_question& question);

 private:
  edge::door& door_;
  const std::size_t buffer_bytes_max_;
};

}  // namespace bv::rest
