#include "protocols/kafka/client.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <thread>

#include "protocols/kafka/properties.hpp"

namespace bv::kafka {
namespace {

using error_text = std::array<char, 512>;

/// Producers and consumers share `[kafka.properties]`, and each would warn about the properties of the other. The
/// experimental property is not the operator's choice.
bool is_needless_warning(std::string_view text) {
  return text.find("property and will be ignored by this") != std::string_view::npos ||
         text.find("enable.gapless.guarantee is experimental") != std::string_view::npos;
}

/// Exit handlers would free OpenSSL's state under the threads of a consumer that is still closing. So if there is one,
/// the process ends without the handlers that were registered before this call.
void skip_exit_handlers_while_closing(const std::shared_future<void>& closed) {
  const auto at_exit = [](int status, void* argument) {
    const std::unique_ptr<std::shared_future<void>> closing(static_cast<std::shared_future<void>*>(argument));
    if (closing->wait_for(std::chrono::seconds{0}) == std::future_status::ready) return;
    std::fflush(nullptr);
    std::_Exit(status);
  };
  ::on_exit(at_exit, new std::shared_future<void>(closed));
}

}  // namespace

error problem_of(rd_kafka_resp_err_t code, std::string text) {
  switch (code) {
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE:
    case RD_KAFKA_RESP_ERR__WAIT_COORD: return {error_kind::unavailable, "kafka_unreachable", std::move(text)};
    case RD_KAFKA_RESP_ERR__AUTHENTICATION:
    case RD_KAFKA_RESP_ERR_SASL_AUTHENTICATION_FAILED:
      return {error_kind::unavailable, "kafka_authentication_failed", std::move(text)};
    case RD_KAFKA_RESP_ERR__SSL: return {error_kind::unavailable, "kafka_tls_failed", std::move(text)};
    case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
    case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART:
      return {error_kind::unavailable, "kafka_topic_missing", std::move(text)};
    case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
      return {error_kind::unavailable, "kafka_not_authorized", std::move(text)};
    case RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE:
      return {error_kind::unavailable, "kafka_batch_too_large", std::move(text)};
    default: return {error_kind::unavailable, "kafka_error", std::move(text)};
  }
}

std::optional<error> failure_in(rd_kafka_event_t* event) {
  auto problem = problem_of(rd_kafka_event_error(event), rd_kafka_event_error_string(event));
  if (problem.code == "kafka_unreachable" && rd_kafka_event_error_is_fatal(event) == 0) return std::nullopt;
  return problem;
}

result<configuration_ptr> make_configuration(const property_map& properties) {
  configuration_ptr configuration(rd_kafka_conf_new());
  error_text reason{};
  for (const auto& [name, value] : properties)
    if (rd_kafka_conf_set(configuration.get(), name.c_str(), value.c_str(), reason.data(), reason.size()) !=
        RD_KAFKA_CONF_OK)
      return failure(error_kind::invalid, "kafka_error", reason.data());
  return configuration;
}

result<std::unique_ptr<client>> client::make(rd_kafka_type_t type, property_map properties, client_options options) {
  for (auto& [name, value] : properties) {
    if (!options.read_secret || !is_secret_property(name)) continue;
    BV_ASSIGN(value, options.read_secret(value));
  }
  BV_ASSIGN(auto configuration, make_configuration(properties));
  std::unique_ptr<client> made(new client(std::move(options)));
  rd_kafka_conf_set_opaque(configuration.get(), made.get());
  rd_kafka_conf_set_log_cb(configuration.get(), on_log);
  rd_kafka_conf_set_events(
      configuration.get(),
      RD_KAFKA_EVENT_ERROR | (type == RD_KAFKA_PRODUCER ? RD_KAFKA_EVENT_DR : RD_KAFKA_EVENT_REBALANCE));
  error_text reason{};
  made->handle_.reset(rd_kafka_new(type, configuration.get(), reason.data(), reason.size()));
  if (!made->handle_) return failure(error_kind::invalid, "kafka_error", reason.data());
  [[maybe_unused]] const auto* const owned_by_handle = configuration.release();
  const bool is_in_group = rd_kafka_poll_set_consumer(made->handle()) == RD_KAFKA_RESP_ERR_NO_ERROR;
  made->events_.reset(is_in_group ? rd_kafka_queue_get_consumer(made->handle())
                                  : rd_kafka_queue_get_main(made->handle()));
  rd_kafka_queue_cb_event_enable(made->events(), on_event, made.get());
  return made;
}

void client::close_consumer(std::unique_ptr<client> consumer, std::chrono::milliseconds patience) {
  {
    const std::lock_guard lock(consumer->options_guard_);
    consumer->options_ = {};
  }
  std::packaged_task<void()> closing([consumer = std::move(consumer)]() mutable {
    rd_kafka_consumer_close(consumer->handle());
    consumer.reset();
  });
  const auto closed = closing.get_future().share();
  std::thread(std::move(closing)).detach();
  if (closed.wait_for(patience) != std::future_status::ready) skip_exit_handlers_while_closing(closed);
}

queue_ptr client::make_queue() {
  queue_ptr queue(rd_kafka_queue_new(handle()));
  rd_kafka_queue_cb_event_enable(queue.get(), on_event, this);
  return queue;
}

void client::on_log(const rd_kafka_t* handle, int level, const char* facility, const char* text) {
  constexpr int syslog_warning = 4;
  if (!handle || is_needless_warning(text)) return;
  auto& self = *static_cast<client*>(rd_kafka_opaque(handle));
  const std::lock_guard lock(self.options_guard_);
  if (self.options_.log) self.options_.log(level <= syslog_warning, facility, text);
}

void client::on_event(rd_kafka_t*, void* self) {
  auto& woken = *static_cast<client*>(self);
  const std::lock_guard lock(woken.options_guard_);
  if (woken.options_.wake) woken.options_.wake();
}

}  // namespace bv::kafka
