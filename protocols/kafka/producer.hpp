#pragma once

#include <condition_variable>
#include <functional>
#include <span>
#include <thread>
#include <vector>

#include "protocols/connector/headers.hpp"
#include "protocols/connector/sink.hpp"
#include "protocols/kafka/client.hpp"

namespace bv::kafka {

/// A producer for one topic that knows whether its brokers and topics are available.
///
/// librdkafka reports a missing topic only through records that have waited for 30 s, and never reports a recovery. So
/// a thread asks for the topics' metadata every few seconds, with the blocking call that is the only one for this.
/// Threads: one at a time.
class producer {
 public:
  /// `tag` is that of send().
  using report_handler = std::function<void(const void* tag, rd_kafka_resp_err_t outcome)>;

  /// It sends to the first of `topics`, and is ready while all of them exist. Errors: as client::make's.
  static result<std::unique_ptr<producer>> make(const property_map& properties, const std::vector<std::string>& topics,
                                                const client_options& options);
  /// Drops the records that have no report yet.
  ~producer();

  /// `body` is not copied: it must stay valid until its report, or the end of the producer. After an error, no report
  /// follows. An empty key is sent as null.
  rd_kafka_resp_err_t send(std::string_view key, std::string_view body, std::span<const connector::header> headers,
                           const void* tag);
  /// Passes on the delivery reports that have arrived.
  connector::sink_status poll(const report_handler& on_report);
  /// Makes the state `failed` for good, with the error of a record.
  void fail(rd_kafka_resp_err_t code);
  [[nodiscard]] bool has_failed() const { return failure_.has_value(); }
  /// For queries, on any thread.
  [[nodiscard]] const client& connection() const { return *client_; }

 private:
  producer(std::unique_ptr<client> made, std::function<void()> wake)
      : client_(std::move(made)), wake_(std::move(wake)) {}
  void handle_error(rd_kafka_event_t* event);
  void monitor_topics();
  [[nodiscard]] std::optional<error> probe_topics(std::chrono::milliseconds timeout);

  const std::unique_ptr<client> client_;
  const std::function<void()> wake_;
  std::vector<topic_ptr> topics_;
  std::optional<error> failure_;
  std::string connection_error_;  ///< the latest, which says more than a probe's timeout

  std::mutex guard_;
  std::condition_variable stop_signal_;
  bool stopping_ = false;
  connector::sink_status probed_{connector::sink_state::connecting};
  std::thread monitor_;
};

}  // namespace bv::kafka
