#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/clock.hpp"
#include "runtime/metrics.hpp"
#include "sagas/engine/resilience/bulkhead.hpp"
#include "sagas/engine/resilience/circuit_breaker.hpp"
#include "sagas/engine/resilience/guarded.hpp"
#include "sagas/engine/resilience/timer.hpp"

namespace bv::runtime {
class tracer;
}

namespace bv::sagas {

struct service_request {
  bytes body;
  /// The same for every repetition of a call: the service must act on it once and answer the same each time.
  std::string idempotency_key;
  std::string trace;           ///< W3C traceparent and tracestate (base/trace_context.hpp), or empty
  timestamp deadline;          ///< after it nobody listens
  std::string tenant = {};     ///< of the saga: ids and keys are unique within it only
  duration attempt_timeout{};  ///< if not 0, it replaces backpressure_policy::call_timeout
  /// The service may still be working on an earlier attempt: one ended with an error of kind `timeout`, or the saga was
  /// recovered during this step.
  bool earlier_outcome_unknown = false;
  /// The node's tracer, for spans below `trace`. Null unless the trace is recorded.
  runtime::tracer* tracing = nullptr;
};

using service_handler = std::function<void(result<bytes>)>;

/// Something outside that sagas call: a payment processor, a mail sender.
class external_service {
 public:
  virtual ~external_service() = default;
  /// Answers at most once, from any thread, or never. Must not block. A refusal that will stand is an error
  /// of kind conflict; what may go better the next time is unavailable.
  virtual void call(const service_request& request, service_handler answer) = 0;
};

/// For a service that paces its own requests, so that slow and `overloaded` responses are backpressure, not an outage.
/// The two limits replace the caller's attempt timeout, and only errors and timeouts count against the breaker.
struct backpressure_policy {
  duration queue_timeout = std::chrono::minutes{10};  ///< in the bulkhead's queue
  duration call_timeout = std::chrono::minutes{1};    ///< from the end of queueing to the response
};

struct downstream_policy {
  breaker_policy breaker;
  bulkhead_policy bulkhead;
  std::optional<backpressure_policy> backpressure = {};
  /// Calls start evenly spaced at this rate, and wait for their turn in the bulkhead. 0: no limit.
  double calls_per_second = 0;
};

/// Answers in the place of a service that can't; sees why. An error again is what the caller then gets.
using service_fallback = std::function<result<bytes>(const service_request&, const error& why)>;

/// An external service behind its circuit breaker and bulkhead. Always answers, once: at the deadline with
/// `timeout` if the service has not (it may have acted all the same). Threads: any.
class downstream : public std::enable_shared_from_this<downstream> {
 public:
  struct metrics {
    runtime::counter calls, failures, timeouts, refused_by_breaker, refused_by_bulkhead, fallbacks;
    runtime::histogram answer_us;
  };

  /// `time` and `later` must outlive it.
  downstream(std::string name, std::unique_ptr<external_service> service, downstream_policy policy,
             const runtime::clock& time, timer& later, service_fallback fallback = {});

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const downstream_policy& policy() const { return policy_; }
  [[nodiscard]] const service_fallback& fallback() const { return fallback_; }
  void call(service_request request, service_handler answer);

  [[nodiscard]] const metrics& measured() const { return measured_; }
  [[nodiscard]] const circuit_breaker& breaker() const { return breaker_; }
  [[nodiscard]] const class bulkhead& bulkhead() const { return bulkhead_; }

 private:
  struct conversation;
  void wait_for_turn(const std::shared_ptr<conversation>& with);
  void begin(const std::shared_ptr<conversation>& with);
  void end(const std::shared_ptr<conversation>& with, result<bytes> answer, bool asked);

  const std::string name_;
  const std::unique_ptr<external_service> service_;
  const runtime::clock& time_;
  timer& later_;
  const downstream_policy policy_;
  const service_fallback fallback_;
  circuit_breaker breaker_;
  class bulkhead bulkhead_;
  guarded<timestamp> next_turn_;  ///< under the rate limit
  metrics measured_;
};

}  // namespace bv::sagas
