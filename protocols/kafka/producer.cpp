#include "protocols/kafka/producer.hpp"

#include <algorithm>

namespace bv::kafka {
namespace {

constexpr std::chrono::milliseconds probe_interval{2000}, probe_retry_delay{100};
/// The destructor waits for the running probe, so the timeout grows only while probes fail.
constexpr std::chrono::milliseconds probe_timeout_min{250}, probe_timeout_max{2000};
/// Shorter interruptions, such as a broker's restart, are not reported.
constexpr std::chrono::seconds unreachable_after{3};

error topic_problem(rd_kafka_resp_err_t code, const topic_ptr& topic) {
  return problem_of(code, std::string("topic ") + rd_kafka_topic_name(topic.get()) + ": " + rd_kafka_err2str(code));
}

}  // namespace

result<std::unique_ptr<producer>> producer::make(const property_map& properties, const std::vector<std::string>& topics,
                                                 const client_options& options) {
  BV_ASSIGN(auto connected, client::make(RD_KAFKA_PRODUCER, properties, options));
  std::unique_ptr<producer> made(new producer(std::move(connected), options.wake));
  for (const auto& name : topics)
    if (!made->topics_.emplace_back(rd_kafka_topic_new(made->client_->handle(), name.c_str(), nullptr)))
      return failure(problem_of(rd_kafka_last_error(), rd_kafka_err2str(rd_kafka_last_error())));
  made->monitor_ = std::thread(&producer::monitor_topics, made.get());
  return made;
}

producer::~producer() {
  {
    const std::lock_guard lock(guard_);
    stopping_ = true;
  }
  stop_signal_.notify_one();
  rd_kafka_purge(client_->handle(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  if (monitor_.joinable()) monitor_.join();
  poll([](const void*, rd_kafka_resp_err_t) {});
}

rd_kafka_resp_err_t producer::send(std::string_view key, std::string_view body,
                                   std::span<const connector::header> headers, const void* tag) {
  auto* const list = rd_kafka_headers_new(headers.size());
  for (const auto& [name, value] : headers)
    rd_kafka_header_add(list, name.data(), static_cast<ssize_t>(name.size()), value.data(),
                        static_cast<ssize_t>(value.size()));
  const auto code =
      rd_kafka_producev(client_->handle(), RD_KAFKA_VTYPE_RKT, topics_.front().get(), RD_KAFKA_VTYPE_KEY,
                        key.empty() ? nullptr : key.data(), key.size(), RD_KAFKA_VTYPE_VALUE, body.data(), body.size(),
                        RD_KAFKA_VTYPE_HEADERS, list, RD_KAFKA_VTYPE_OPAQUE, tag, RD_KAFKA_VTYPE_END);
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) rd_kafka_headers_destroy(list);
  return code;
}

connector::sink_status producer::poll(const report_handler& on_report) {
  while (const event_ptr event{rd_kafka_queue_poll(client_->events(), 0)}) {
    if (rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_DR) {
      while (const auto* const report = rd_kafka_event_message_next(event.get()))
        on_report(report->_private, report->err);
    } else if (rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_ERROR) {
      handle_error(event.get());
    }
  }
  if (failure_) return {connector::sink_state::failed, failure_->code, failure_->message};
  const std::lock_guard lock(guard_);
  auto status = probed_;
  if (status.code == "kafka_unreachable" && !connection_error_.empty()) status.detail = connection_error_;
  return status;
}

void producer::handle_error(rd_kafka_event_t* event) {
  const auto code = rd_kafka_event_error(event);
  // The first is followed by the report of the rejected batch, which has the cause. The second only counts brokers.
  if (code == RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE || code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) return;
  if (auto problem = client_->failure_in(event); !problem)
    connection_error_ = rd_kafka_event_error_string(event);
  else if (!failure_)
    failure_ = std::move(problem);
}

void producer::fail(rd_kafka_resp_err_t code) {
  // A fatal error purges the queued records and rejects new ones. Its cause arrives as an event of its own.
  const bool is_consequence = code == RD_KAFKA_RESP_ERR__PURGE_QUEUE || code == RD_KAFKA_RESP_ERR__FATAL;
  if (!failure_ && !is_consequence) failure_ = topic_problem(code, topics_.front());
}

std::optional<error> producer::probe_topics(std::chrono::milliseconds timeout) {
  for (const auto& topic : topics_) {
    const rd_kafka_metadata_t* metadata = nullptr;
    auto code = rd_kafka_metadata(client_->handle(), 0, topic.get(), &metadata, static_cast<int>(timeout.count()));
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return problem_of(RD_KAFKA_RESP_ERR__TRANSPORT, "no broker responds");
    code = metadata->topic_cnt == 1 ? metadata->topics[0].err : RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
    rd_kafka_metadata_destroy(metadata);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return topic_problem(code, topic);
    if (const std::lock_guard lock(guard_); stopping_) break;
  }
  return std::nullopt;
}

void producer::monitor_topics() {
  auto timeout = probe_timeout_min;
  for (auto unreachable_at = std::chrono::steady_clock::now() + unreachable_after;;) {
    const auto problem = probe_topics(timeout);
    const auto now = std::chrono::steady_clock::now();
    const bool responded = !problem || problem->code != "kafka_unreachable";
    timeout = responded ? probe_timeout_min : std::min(2 * timeout, probe_timeout_max);
    if (responded) unreachable_at = now + probe_interval + unreachable_after;
    if (responded || now >= unreachable_at) {
      {
        const std::lock_guard lock(guard_);
        probed_ = problem ? connector::sink_status{connector::sink_state::unavailable, problem->code, problem->message}
                          : connector::sink_status{};
      }
      if (wake_) wake_();
    }
    std::unique_lock lock(guard_);
    if (stop_signal_.wait_for(lock, responded ? probe_interval : probe_retry_delay, [this] { return stopping_; }))
      return;
  }
}

}  // namespace bv::kafka
