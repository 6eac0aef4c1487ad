#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "protocols/connector/sink.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::connector {

/// A span for each attempt to send a recorded event, from send() to its outcome. The sink's window bounds their number.
/// Threads: one at a time.
class producer_spans {
 public:
  /// `tracer` may be null, and must outlive it.
  producer_spans(runtime::tracer* tracer, std::string system, std::string destination);

  /// Replaces each recorded message with a copy whose traceparent names its span.
  void start(std::span<const message*> batch);
  /// Returns the message that start() was given.
  const message* finish(const message* sent, verdict result);
  /// Fails all spans. Call it after the sink has been destroyed.
  void abandon();

 private:
  struct attempt {
    message copy;
    const message* original;
    std::string traceparent;
    runtime::open_span span;
  };

  runtime::tracer* const tracer_;
  const std::string system_, destination_;
  std::map<const message*, std::unique_ptr<attempt>> attempts_;  ///< by the address of the copy
};

}  // namespace bv::connector
