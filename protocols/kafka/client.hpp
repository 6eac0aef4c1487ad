#pragma once

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "protocols/kafka/client_options.hpp"
#include "protocols/kafka/settings.hpp"

namespace bv::kafka {

template <auto Destroy>
struct deleter {
  void operator()(auto* object) const { Destroy(object); }
};
using configuration_ptr = std::unique_ptr<rd_kafka_conf_t, deleter<rd_kafka_conf_destroy>>;
using event_ptr = std::unique_ptr<rd_kafka_event_t, deleter<rd_kafka_event_destroy>>;
using queue_ptr = std::unique_ptr<rd_kafka_queue_t, deleter<rd_kafka_queue_destroy>>;
using topic_ptr = std::unique_ptr<rd_kafka_topic_t, deleter<rd_kafka_topic_destroy>>;
using partition_list_ptr =
    std::unique_ptr<rd_kafka_topic_partition_list_t, deleter<rd_kafka_topic_partition_list_destroy>>;

/// Error `kafka_error`, with librdkafka's explanation.
result<configuration_ptr> make_configuration(const property_map& properties);

/// The problem that operators see for one of librdkafka's errors.
error problem_of(rd_kafka_resp_err_t code, std::string text);
result<void> require_success(rd_kafka_resp_err_t code);

class token_source;

/// A librdkafka producer or consumer that reports through events. Its topics, queues and events must be destroyed
/// before it.
class client {
 public:
  /// Errors: `kafka_error`, and those of `read_secret`.
  static result<std::unique_ptr<client>> make(rd_kafka_type_t type, property_map properties, client_options options);
  /// Leaves the consumer group and destroys the client. Without a coordinator, librdkafka waits for a whole session
  /// timeout, so a thread of its own finishes the work if it takes longer than `patience`. The options are not used
  /// after the call.
  static void close_consumer(std::unique_ptr<client> consumer, std::chrono::milliseconds patience);

  ~client();

  /// Of an event of type ERROR. Nothing for a connection error, from which librdkafka recovers by itself.
  [[nodiscard]] std::optional<error> failure_in(rd_kafka_event_t* event) const;

  [[nodiscard]] rd_kafka_t* handle() const { return handle_.get(); }
  /// Delivery reports, rebalances, results of commits, and errors.
  [[nodiscard]] rd_kafka_queue_t* events() const { return events_.get(); }
  /// Another queue that calls `wake`.
  queue_ptr make_queue();

 private:
  client(client_options options, const property_map& properties);
  void log(bool is_warning, std::string_view facility, std::string_view text);
  static void on_token_refresh(rd_kafka_t* handle, const char*, void* self);
  static void on_log(const rd_kafka_t* handle, int level, const char* facility, const char* text);
  static void on_event(rd_kafka_t*, void* self);

  std::mutex options_guard_;
  client_options options_;
  std::string login_hint_;
  std::unique_ptr<token_source> tokens_;  ///< null without a token endpoint; librdkafka's background thread uses it
  std::unique_ptr<rd_kafka_t, deleter<rd_kafka_destroy>> handle_;
  queue_ptr events_;
};

}  // namespace bv::kafka
