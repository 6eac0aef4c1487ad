// Collects the spans of one node. It has no thread and does no I/O, so it also runs in the simulator.
//
//   start_request, start_child ──▶ finish ──┬──▶ export queue (drops the newest when full) ──▶ take
//                                           └──▶ recent spans (drops the oldest when full) ──▶ recent
//
// A request is sampled once, when it enters. The decision then travels in the flags of its traceparent, and code that
// meets an unsampled one only calls records().
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/tracing/sampler.hpp"
#include "runtime/tracing/span.hpp"

namespace bv::runtime {

struct tracer_options {
  /// False: nothing is recorded. Requests keep their caller's flags, and new traces have the sampled flag.
  bool enabled = false;
  sampler sampling = {};
  std::size_t queued_spans_max = 0;  ///< 0: there is no exporter
  std::size_t recent_spans_max = 16'384;
  std::uint64_t seed = 0;  ///< of the IDs; must differ between processes
};

struct tracer_metrics {
  std::uint64_t finished = 0;
  std::uint64_t dropped = 0;  ///< because the export queue was full
  std::size_t queued = 0;
};

/// A request that has entered the node.
struct request_trace {
  std::string traceparent;  ///< for caller::trace and the response; always valid
  open_span span;           ///< without a name yet; null if the request is not recorded
};

/// Threads: any.
class tracer {
 public:
  /// `time` must outlive it.
  explicit tracer(const clock& time, tracer_options options = {}) : time_(time), options_(options) {}

  [[nodiscard]] const tracer_options& options() const { return options_; }
  [[nodiscard]] timestamp now() const { return time_.now(); }
  /// Whether spans under this parent are recorded. Call it before building a name.
  [[nodiscard]] bool records(std::string_view trace) const { return options_.enabled && is_sampled(trace); }

  /// Continues the caller's trace in a new span, or starts a trace if `remote_traceparent` is empty or malformed.
  [[nodiscard]] request_trace start_request(std::string_view remote_traceparent, span_kind kind = span_kind::server);
  /// Null unless records(parent_trace). The span inherits the tracestate.
  [[nodiscard]] open_span start_child(std::string_view parent_trace, std::string name,
                                      span_kind kind = span_kind::internal);
  /// Starts a span whose ID the caller has derived.
  [[nodiscard]] open_span start_as(const trace_context& context, std::uint64_t parent_id, std::string name,
                                   span_kind kind = span_kind::internal) const;
  /// Ends the span now, unless its `end` is set. Call it once, and do not change the span afterwards. Ignores null.
  void finish(open_span ended);

  /// Whether new requests may store a tracestate, which nodes of version 0.3 cannot process. True without a condition.
  [[nodiscard]] bool keeps_tracestate() const;
  /// `condition` must not block or call the tracer. The previous one is not running when this returns.
  void keep_tracestate_if(std::function<bool()> condition);

  /// Removes the oldest spans from the export queue.
  [[nodiscard]] std::vector<finished_span> take(std::size_t count_max);
  /// Calls `notify` whenever the export queue grows to `count` spans. It must not block or call the tracer. An empty
  /// function removes it, and the previous one is not running when this returns.
  void notify_at(std::size_t count, std::function<void()> notify);

  /// The recent spans of one trace, in the order in which they were finished. After a failover, an ID can occur twice.
  [[nodiscard]] std::vector<finished_span> recent(const hash128_value& trace_id) const;
  /// The recent spans of all traces.
  [[nodiscard]] std::vector<finished_span> recent() const;
  [[nodiscard]] tracer_metrics metrics() const;

 private:
  /// Never 0.
  std::uint64_t next_id();

  const clock& time_;
  const tracer_options options_;
  std::atomic<std::uint64_t> ids_drawn_{0};

  mutable std::mutex mutex_;  ///< of everything below
  std::deque<finished_span> queue_;
  std::deque<finished_span> recent_;
  std::uint64_t finished_ = 0;
  std::uint64_t dropped_ = 0;
  std::size_t notify_count_ = 0;
  std::function<void()> notify_;
  std::function<bool()> tracestate_condition_;
};

}  // namespace bv::runtime
