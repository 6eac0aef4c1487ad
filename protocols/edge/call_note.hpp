#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/edge/server_watch.hpp"

namespace bv::edge {

/// What is kept of a call until it is answered, for whoever watches the server.
struct call_note {
  std::string_view method;  ///< a literal
  std::string path;         ///< the entity, or the query's name
  std::string correlation = {};
  std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();

  template <class T>
  void tell(server_watch& watch, const result<T>& got) const {
    const bool failed = !got && (got.error().kind == error_kind::unavailable ||
                                 got.error().kind == error_kind::timeout || got.error().kind == error_kind::internal);
    watch.answered({.method = method,
                    .path = path,
                    .code = got ? std::string_view() : got.error().code,
                    .correlation = correlation,
                    .took = std::chrono::steady_clock::now() - begun,
                    .failed = failed});
  }
};

}  // namespace bv::edge
