// Retries follow the OTLP specification, "OTLP/HTTP Response", for both formats: a request is repeated after a connection
// failure, a timeout, or the status 429, 502, 503 or 504, with exponential backoff and not before `Retry-After`. Spans that
// an accepted request reports as rejected are not sent again.
#include "protocols/tracing/exporter.hpp"

#include <algorithm>
#include <utility>

#include "protocols/http/packing/gzip.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/tracing/otlp.hpp"
#include "protocols/tracing/zipkin.hpp"
#include "sagas/engine/resilience/retry.hpp"

namespace bv::tracing {
namespace {

constexpr auto export_retries =
    sagas::exponential_with_jitter(std::chrono::milliseconds{250}, 8, std::chrono::seconds{10});
constexpr std::chrono::seconds retry_after_max{60}, flush_time_max{2}, between_export_warnings{60};
/// Below the usual idle timeouts of servers.
constexpr std::chrono::seconds collector_idle_max{4};
constexpr std::size_t collector_response_size_bytes_max = std::size_t{64} * 1024, reason_size_bytes_max = 256;

http_client::options collector_options_of(const settings& chosen) {
  return {.within = chosen.timeout,
          .body_size_bytes_max = collector_response_size_bytes_max,
          .begins_within = chosen.timeout,
          .authority = chosen.authority,
          .needs_body = false};
}

/// A login proxy or another server on that port responds with 200 too.
result<http_client::answer> reject_web_page(http_client::answer response) {
  const auto start = response.body.find_first_not_of(" \t\r\n");
  const auto text = std::string_view(response.body).substr(std::min(start, response.body.size()));
  if (response.status / 100 != 2 || (!text.starts_with("<!") && !text.starts_with("<html"))) return response;
  return failure(error_kind::invalid, "bad_answer",
                 "the response is a web page; check the endpoint and its credentials");
}

bool is_retryable_export(const result<http_client::answer>& response) {
  if (!response) return response.error().kind != error_kind::invalid;
  return response->status == 429 || (response->status >= 502 && response->status <= 504);
}

}  // namespace

exporter::exporter(const edge::environment& environment, text_map resource)
    : environment_(environment),
      settings_(environment.config.of<settings>()),
      tracer_(*environment.tracer),
      resource_(std::move(resource)),
      batch_spans_max_(std::min(settings_.batch_spans_max, settings_.queue_spans_max)),
      secrets_(environment.config.of<access::vault_settings>(), environment.config.of<access::settings>().authority,
               [](const error&) {}),  // deliver() logs a secret that it cannot read
      client_(collector_options_of(settings_), 1, collector_idle_max) {
  add_collector("otlp", settings_.otlp, "/v1/traces");
  add_collector("zipkin", settings_.zipkin, "/api/v2/spans");
  tracer_.notify_at(batch_spans_max_, [this] {
    const std::lock_guard lock(mutex_);
    has_full_batch_ = true;
    changed_.notify_all();
  });
  thread_ = std::thread([this] { run(); });
}

exporter::~exporter() { stop(); }

void exporter::add_collector(const char* format, const collector_settings& chosen, std::string_view default_path) {
  auto url = http_client::parse_foreign_url(chosen.endpoint);
  if (!url) return;  // it is empty: the config's reader has rejected other invalid ones
  if (url->target == "/" && !chosen.endpoint.ends_with('/')) url->target = default_path;
  auto& added = collectors_.emplace_back();
  added.format = format;
  added.url = *std::move(url);
  added.headers = chosen.headers;
  // The path and the query may contain a token.
  environment_.log("exporting spans",
                   {{"format", format}, {"host", added.url.server.host}, {"port", added.url.server.port}});
}

void exporter::stop() {
  if (!thread_.joinable()) return;
  tracer_.notify_at(0, {});
  {
    const std::lock_guard lock(mutex_);
    stop_deadline_ = clock::now() + flush_time_max;
    changed_.notify_all();
  }
  thread_.join();
}

void exporter::run() {
  for (bool is_last_round = false; !is_last_round;) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, settings_.interval, [this] { return has_full_batch_ || stop_deadline_.has_value(); });
      has_full_batch_ = false;
      is_last_round = stop_deadline_.has_value();
    }
    while (!is_past_stop_deadline()) {
      const auto spans = tracer_.take(batch_spans_max_);
      if (spans.empty()) break;
      for (auto& target : collectors_) deliver(target, spans);
      // A smaller remainder waits for the next round, which keeps requests large.
      if (!is_last_round && tracer_.metrics().queued < batch_spans_max_) break;
    }
  }
}

void exporter::deliver(collector& target, batch spans) {
  auto body = target.format == "otlp" ? encode_otlp(resource_, spans) : encode_zipkin(resource_, spans);
  if (settings_.uses_gzip) body = http::gzip(body);
  for (std::uint32_t attempt = 1; !is_past_stop_deadline(); ++attempt) {
    const auto response = post(target, body).and_then(reject_web_page);
    if (response && response->status / 100 == 2) return record_success(target, spans.size(), response->body);
    target.failing.set(1);
    const auto reason = response ? "the collector responded with status " + std::to_string(response->status)
                                 : response.error().code + ": " + response.error().message;
    if (warn(target, "cannot export spans", reason)) target.has_warned = true;
    if (attempt == export_retries.attempts_max || !is_retryable_export(response)) break;
    auto pause = export_retries.pause_after(attempt, hash64(body) + attempt);
    if (const auto wanted = response ? response->pause_wanted(tracer_.now()) : std::nullopt)
      pause = std::max<duration>(pause, std::min(*wanted, retry_after_max));
    if (!wait_before_retry(pause)) break;
  }
  target.failed.add(spans.size());
}

result<http_client::answer> exporter::post(const collector& target, const std::string& body) {
  http_client::request request{.method = "POST",
                               .target = target.url.target,
                               .json = body,
                               .media_type = target.format == "otlp" ? "application/x-protobuf" : "application/json"};
  if (!target.headers.empty()) {
    BV_ASSIGN(const auto text, secrets_.read(target.headers));
    const auto headers = parse_headers(text);
    if (!headers) return config::refused("the headers in " + target.headers + ": " + headers.error().message);
    request.headers.assign(headers->begin(), headers->end());
  }
  if (settings_.uses_gzip) request.headers.emplace_back("Content-Encoding", "gzip");
  client_.send(target.url.server, std::move(request), [this](result<http_client::answer> response) {
    const std::lock_guard lock(mutex_);
    response_ = std::move(response);
    changed_.notify_all();
  });
  const auto sent_at = clock::now();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return response_.has_value() || stop_deadline_.has_value(); });
  // A collector that has already been silent for the whole flush time does not delay the stop.
  if (response_ || changed_.wait_until(lock, std::min(*stop_deadline_, sent_at + flush_time_max),
                                       [this] { return response_.has_value(); }))
    return *std::exchange(response_, std::nullopt);
  // Nothing more is posted, so a late response cannot be taken for that of another request.
  stop_deadline_ = clock::now();
  return failure(error_kind::timeout, "timeout", "the node stopped before the collector responded");
}

void exporter::record_success(collector& target, std::size_t span_count, const std::string& response_body) {
  const auto rejection = target.format == "otlp" ? decode_otlp_response(response_body) : otlp_rejection{};
  const auto rejected_count = std::min<std::uint64_t>(rejection.spans, span_count);
  target.exported.add(span_count - rejected_count);
  target.failed.add(rejected_count);
  target.failing.set(0);
  if (std::exchange(target.has_warned, false))
    environment_.log("the collector accepts spans again", {{"format", target.format}});
  if (rejected_count > 0) warn(target, "the collector rejected some spans", rejection.message);
}

bool exporter::warn(collector& target, std::string_view message, std::string_view reason) {
  if (clock::now() < target.next_warning) return false;
  target.next_warning = clock::now() + between_export_warnings;
  // The collector chooses the text, so it may be long or not UTF-8.
  std::string shown(reason.substr(0, reason_size_bytes_max));
  std::ranges::replace_if(
      shown, [](unsigned char c) { return c >= 0x80; }, '?');
  environment_.warn(message, {{"format", target.format}, {"reason", shown}});
  return true;
}

bool exporter::wait_before_retry(duration pause) {
  std::unique_lock lock(mutex_);
  return !changed_.wait_for(lock, pause, [this] { return stop_deadline_.has_value(); });
}

bool exporter::is_past_stop_deadline() {
  const std::lock_guard lock(mutex_);
  return stop_deadline_ && clock::now() >= *stop_deadline_;
}

void exporter::measure(edge::metrics& page) const {
  edge::metrics::labelled exported, failed, failing;
  for (const auto& target : collectors_) {
    exported.emplace_back(target.format, static_cast<double>(target.exported.value()));
    failed.emplace_back(target.format, static_cast<double>(target.failed.value()));
    failing.emplace_back(target.format, static_cast<double>(target.failing.value()));
  }
  const auto queue = tracer_.metrics();
  page.counters("tracing_spans_exported_total", "Spans that the collector has accepted.", "format", exported);
  page.counters("tracing_spans_failed_total", "Spans that were rejected or ran out of attempts.", "format", failed);
  page.gauges("tracing_export_failing", "1 if the last request to the collector failed.", "format", failing);
  page.counter("tracing_spans_dropped_total", "Spans dropped because the export queue was full.",
               static_cast<double>(queue.dropped));
  page.gauge("tracing_queue_spans", "Spans in the export queue.", static_cast<double>(queue.queued));
}

}  // namespace bv::tracing
