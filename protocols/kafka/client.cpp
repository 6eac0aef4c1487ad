#include "protocols/kafka/client.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <thread>

#include "protocols/kafka/properties.hpp"
#include "protocols/kafka/token_source.hpp"

namespace bv::kafka {
namespace {

using error_text = std::array<char, 512>;

/// Producers and consumers share `[kafka.properties]`, and each would warn about the properties of the other. The
/// experimental property is not the operator's choice.
bool is_needless_warning(std::string_view text) {
  return text.find("property and will be ignored by this") != std::string_view::npos ||
         text.find("enable.gapless.guarantee is experimental") != std::string_view::npos;
}

/// Without it, these failures look like wrong credentials.
std::string login_hint_for(const std::string& mechanism) {
  constexpr int scram_fixed_in = 0x02060100, gssapi_fixed_in = 0x020b0000;
  const auto library = std::string("; this node has ") + rd_kafka_version_str();
  if (mechanism.starts_with("SCRAM") && rd_kafka_version() < scram_fixed_in)
    return "SCRAM with Kafka 4 needs librdkafka 2.6.1" + library;
  if (mechanism != "GSSAPI") return {};
  return "GSSAPI needs the packages libsasl2-modules-gssapi-mit and krb5-user" +
         (rd_kafka_version() < gssapi_fixed_in ? ", and with Kafka 4.0 also librdkafka 2.11" + library : "");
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

result<void> require_success(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  return failure(problem_of(code, rd_kafka_err2str(code)));
}

std::optional<error> client::failure_in(rd_kafka_event_t* event) const {
  auto problem = problem_of(rd_kafka_event_error(event), rd_kafka_event_error_string(event));
  if (problem.code == "kafka_unreachable" && rd_kafka_event_error_is_fatal(event) == 0) return std::nullopt;
  if (problem.code == "kafka_authentication_failed" && !login_hint_.empty())
    problem.message.append(" (").append(login_hint_).append(")");
  return problem;
}

result<configuration_ptr> make_configuration(const property_map& properties) {
  configuration_ptr configuration(rd_kafka_conf_new());
  error_text reason{};
  for (const auto& [name, value] : properties)
    if (!is_token_property(name) && rd_kafka_conf_set(configuration.get(), name.c_str(), value.c_str(), reason.data(),
                                                      reason.size()) != RD_KAFKA_CONF_OK)
      return failure(error_kind::invalid, "kafka_error", reason.data());
  return configuration;
}

client::client(client_options options, const property_map& properties) : options_(std::move(options)) {
  if (const auto mechanism = properties.find("sasl.mechanisms"); mechanism != properties.end())
    login_hint_ = login_hint_for(mechanism->second);
  if (properties.contains(token_endpoint_property))
    tokens_ = std::make_unique<token_source>(properties, options_.token_requests,
                                             [this](const std::string& text) { log(true, "OAUTH", text); });
}

client::~client() {
  if (tokens_) tokens_->stop();
}

result<std::unique_ptr<client>> client::make(rd_kafka_type_t type, property_map properties, client_options options) {
  for (auto& [name, value] : properties) {
    if (!options.read_secret || !is_secret_property(name)) continue;
    BV_ASSIGN(value, options.read_secret(value));
  }
  BV_ASSIGN(auto configuration, make_configuration(properties));
  std::unique_ptr<client> made(new client(std::move(options), properties));
  rd_kafka_conf_set_opaque(configuration.get(), made.get());
  rd_kafka_conf_set_log_cb(configuration.get(), on_log);
  rd_kafka_conf_set_events(
      configuration.get(),
      RD_KAFKA_EVENT_ERROR | (type == RD_KAFKA_PRODUCER ? RD_KAFKA_EVENT_DR : RD_KAFKA_EVENT_REBALANCE));
  if (made->tokens_) {
    rd_kafka_conf_set_oauthbearer_token_refresh_cb(configuration.get(), on_token_refresh);
    rd_kafka_conf_enable_sasl_queue(configuration.get(), 1);
  }
  error_text reason{};
  made->handle_.reset(rd_kafka_new(type, configuration.get(), reason.data(), reason.size()));
  if (!made->handle_) return failure(error_kind::invalid, "kafka_error", reason.data());
  [[maybe_unused]] const auto* const owned_by_handle = configuration.release();
  if (made->tokens_) {
    const std::unique_ptr<rd_kafka_error_t, deleter<rd_kafka_error_destroy>> failed(
        rd_kafka_sasl_background_callbacks_enable(made->handle()));
    if (failed) return failure(error_kind::unavailable, "kafka_error", rd_kafka_error_string(failed.get()));
  }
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
  static_cast<client*>(rd_kafka_opaque(handle))->log(level <= syslog_warning, facility, text);
}

void client::log(bool is_warning, std::string_view facility, std::string_view text) {
  const std::lock_guard lock(options_guard_);
  if (options_.log) options_.log(is_warning, facility, text);
}

void client::on_token_refresh(rd_kafka_t* handle, const char*, void* self) {
  static_cast<client*>(self)->tokens_->refresh(handle);
}

void client::on_event(rd_kafka_t*, void* self) {
  auto& woken = *static_cast<client*>(self);
  const std::lock_guard lock(woken.options_guard_);
  if (woken.options_.wake) woken.options_.wake();
}

}  // namespace bv::kafka
