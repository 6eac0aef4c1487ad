#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/edge/server_watch.hpp"

namespace bv::edge {

/// Whether it is for the node's reasons, or for want of time: not because of what was asked.
inline bool is_failure(const error& why) {
  return why.kind == error_kind::unavailable || why.kind == error_kind::timeout || why.kind == error_kind::internal;
}

/// What is kept of a call until it is answered, for whoever watches the server.
struct call_note {
  std::string_view method;  ///< a literal
  std::string path;         ///< the entity, or the query's name
  std::string correlation = {};
  std::string trace = {};  ///< W3C traceparent, or empty
  std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();

  template <class T>
  void tell(server_watch& watch, const result<T>& got) const {
    watch.answered({.method = method,
                    .path = path,
                    .code = got ? std::string_view() : got.error().code,
                    .correlation = correlation,
                    .took = std::chrono::steady_clock::now() - begun,
                    .failed = !got && is_failure(got.error()),
                    .trace = trace});
  }
};

}  // namespace bv::edge
