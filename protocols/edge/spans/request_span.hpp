// The span of a request or message that enters the node. Names and attributes follow OpenTelemetry's semantic
// conventions for HTTP, RPC and messaging (https://opentelemetry.io/docs/specs/semconv/).
#pragma once

#include <string_view>

#include "base/result.hpp"
#include "runtime/gateway.hpp"
#include "runtime/tracing/span.hpp"

namespace bv::runtime {
class tracer;
}

namespace bv::edge {

class caller;

/// Empty unless the request is recorded; all calls then do nothing. Copies refer to the same span.
/// Threads: one at a time.
class request_span {
 public:
  request_span() = default;
  /// Continues the remote trace with its tracestate, or starts one if it has no valid traceparent. Sets `from.trace`,
  /// and makes the trace ID the correlation ID if `from` has none. `tracer` must outlive the call of end().
  request_span(runtime::tracer& tracer, const remote_trace& remote, runtime::caller& from,
               runtime::span_kind kind = runtime::span_kind::server);
  request_span(runtime::tracer& tracer, std::string_view remote_traceparent, runtime::caller& from,
               runtime::span_kind kind = runtime::span_kind::server)
      : request_span(tracer, remote_trace(remote_traceparent), from, kind) {}

  /// Null if the request is not recorded, or if the span has ended.
  [[nodiscard]] runtime::span* get() const { return span_ && span_->end == timestamp{} ? span_.get() : nullptr; }

  /// Names the span "SERVICE/METHOD". No argument may be a client's text.
  void describe_call(std::string_view system, std::string_view service, std::string_view method) const;
  /// Names the span "process DESTINATION". `destination` may be empty, and must not contain IDs.
  void describe_message(std::string_view system, std::string_view destination) const;
  void set_caller(const caller& who) const;

  /// `cause` is null after a success. Only the first call counts.
  void end(const error* cause = nullptr) const;
  template <class T>
  void end(const result<T>& outcome) const {
    end(outcome ? nullptr : &outcome.error());
  }

 private:
  runtime::tracer* tracer_ = nullptr;
  runtime::open_span span_;
};

/// Names a producer's or consumer's span "OPERATION DESTINATION". `operation` is "send" or "process".
void describe_messaging(runtime::span& span, std::string_view system, std::string_view operation,
                        std::string_view destination);

}  // namespace bv::edge
