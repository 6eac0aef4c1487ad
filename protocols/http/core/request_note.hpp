#pragma once

#include <chrono>
#include <string>

#include "protocols/edge/server_watch.hpp"
#include "protocols/http/core/counters.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::http {

/// What a connection keeps of the request that it answers, for those answers that the server makes itself and
/// for whoever watches it. One request after the other uses its memory.
class request_note {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// By which the client can ask about it: what it sent, or what the handler says (responder::known_as).
  std::string correlation;
  std::string trace;         ///< the traceparent that the handler has given it, or empty
  bool is_recorded = false;  ///< it has a span, so its trace can be an exemplar

  /// `probe`: that the node can't serve is what it asks, no failure.
  void begin(const request& asked, bool probe, time_point now);
  /// What is answered now never came whole.
  void clear();

  [[nodiscard]] response problem_of(const error& why) const;
  void tell(edge::server_watch& watch, const response& answer, time_point now) const;
  /// Records the request's latency and whether it failed.
  void measure(counters& counts, const response& answer, time_point now) const;

 private:
  std::string method_, path_;
  bool probe_ = false;
  time_point begun_;
};

/// What a connection answers by itself, whatever was asked.
error too_many_connections();
error answer_timeout();

}  // namespace bv::http
