#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>

#include "protocols/access/config/secrets.hpp"
#include "protocols/edge/environment.hpp"
#include "protocols/edge/metrics.hpp"
#include "protocols/http_client/dispatcher.hpp"
#include "protocols/tracing/settings.hpp"
#include "runtime/metrics.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::tracing {

/// Takes batches from the tracer's queue and posts them to the collectors of `[tracing]`, on a thread of its own. It has
/// one request in flight, so a slow collector fills the tracer's queue and delays nothing else.
class exporter {
 public:
  /// `environment` must have a tracer, and both must outlive the exporter.
  exporter(const edge::environment& environment, text_map resource);
  ~exporter();

  /// Threads: any.
  void measure(edge::metrics& page) const;
  /// Sends what is queued, without retries and for two seconds at most, and ends the thread. Idempotent.
  void stop();

 private:
  using clock = std::chrono::steady_clock;
  using batch = std::span<const runtime::finished_span>;

  struct collector {
    std::string format;  ///< "otlp" or "zipkin"
    http_client::url url;
    std::string headers;  ///< a secret reference, or empty
    runtime::counter exported, failed;
    runtime::gauge failing;
    clock::time_point next_warning;
    bool has_warned = false;  ///< of a failure, and has not logged the recovery yet
  };

  void add_collector(const char* format, const collector_settings& chosen, std::string_view default_path);
  void run();
  void deliver(collector& target, batch spans);
  result<http_client::answer> post(const collector& target, const std::string& body);
  void record_success(collector& target, std::size_t span_count, const std::string& response_body);
  /// Logs at most one line a minute for each collector. Returns whether it did.
  bool warn(collector& target, std::string_view message, std::string_view reason);
  /// Returns false at once if the exporter is stopping.
  bool wait_before_retry(duration pause);
  bool is_past_stop_deadline();

  const edge::environment& environment_;
  const settings& settings_;
  runtime::tracer& tracer_;
  const text_map resource_;
  const std::size_t batch_spans_max_;
  access::secrets secrets_;
  std::deque<collector> collectors_;

  std::mutex mutex_;  ///< of the next four members. The tracer must not be called while it is held
  std::condition_variable changed_;
  bool has_full_batch_ = false;
  std::optional<clock::time_point> stop_deadline_;
  std::optional<result<http_client::answer>> response_;

  http_client::dispatcher client_;  ///< its handlers use the members above
  std::thread thread_;
};

}  // namespace bv::tracing
