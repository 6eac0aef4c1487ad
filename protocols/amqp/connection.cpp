#include "protocols/amqp/connection.hpp"

#include <algorithm>
#include <utility>

#include "base/config/texts.hpp"

namespace bv::amqp {
namespace {

/// At least a TLS record, so that OpenSSL keeps no data that poll() would not report.
constexpr std::size_t read_size_bytes = std::size_t{64} << 10;
constexpr int reads_per_transfer_max = 16;
constexpr std::chrono::seconds close_time_max{1};
/// From this major version on, quorum queues limit deliveries by default, and -1 means no limit.
constexpr std::uint32_t delivery_limit_version = 4;
constexpr std::string_view delivery_limit_argument = "x-delivery-limit";

error close_error(const broker_method& close) {
  error reason{error_kind::unavailable, "amqp_connection_lost", config::printable(close.text)};
  if (close.number == AMQP_ACCESS_REFUSED || close.number == AMQP_NOT_ALLOWED) reason.code = "amqp_access_refused";
  if (close.number == AMQP_NOT_FOUND) reason.code = "amqp_not_found";
  if (close.number == AMQP_PRECONDITION_FAILED) reason.code = "amqp_precondition_failed";
  return reason;
}

tl::unexpected<error> method_too_large(amqp_method_number_t method) {
  return failure(error_kind::invalid, "amqp_protocol_error", std::string(amqp_method_name(method)) + " is too large");
}

error with_address(error problem, const std::string& address) {
  problem.message = address + ": " + problem.message;
  return problem;
}

}  // namespace

result<std::unique_ptr<connection>> connection::open(broker& target, const std::string& name, const poller& waiter) {
  BV_ASSIGN(const auto password, target.secrets.read(target.config.password));
  const auto& addresses = target.config.brokers;
  const std::size_t first = target.working_address;
  error problem{error_kind::unavailable, "amqp_unreachable", "the connector is stopping"};
  for (std::size_t attempt = 0; attempt < addresses.size() && !waiter.stopping(); ++attempt) {
    const auto index = (first + attempt) % addresses.size();
    const auto& address = addresses[index];
    // The response of one broker says more than the silence of another.
    const auto keep = [&](error cause) {
      if (problem.code == "amqp_unreachable") problem = std::move(cause);
    };
    auto socket = broker_socket::open(target.config, address, waiter);
    if (!socket) {
      keep(with_address(socket.error(), to_text(address)));
      continue;
    }
    auto opened = std::make_unique<connection>(target, to_text(address), std::move(*socket), waiter);
    const auto logged_in = opened->log_in(name, password);
    if (logged_in) {
      target.working_address = index;
      return opened;
    }
    keep(logged_in.error());
  }
  return failure(std::move(problem));
}

connection::connection(broker& target, std::string address, std::unique_ptr<broker_socket> socket, const poller& waiter)
    : broker_(target),
      config_(target.config),
      address_(std::move(address)),
      socket_(std::move(socket)),
      waiter_(waiter),
      read_buffer_(read_size_bytes) {}

connection::~connection() {
  amqp_connection_close_t fields{.reply_code = AMQP_REPLY_SUCCESS};
  if (!open_ || blocked_ || !output_.unsent().empty() || !output_.method(AMQP_CONNECTION_CLOSE_METHOD, &fields)) return;
  set_reading(true);
  const auto deadline = steady_now() + close_time_max;
  // The response ends the loop as an error.
  while (pump() && steady_now() < deadline) {
    received_.clear();
    waiter_.wait({interest()}, deadline);
  }
}

template <class Fields>
result<broker_method> connection::call(amqp_method_number_t method, Fields fields, amqp_method_number_t response) {
  if (!output_.method(method, &fields)) return method_too_large(method);
  return await(response);
}

result<broker_method> connection::await(amqp_method_number_t response) {
  const auto deadline = steady_now() + config_.timeout;
  for (;;) {
    BV_TRY(pump());
    if (const auto found = std::ranges::find(received_, response, &broker_method::id); found != received_.end()) {
      auto method = std::move(*found);
      received_.erase(found);
      return method;
    }
    if (waiter_.stopping() || steady_now() >= deadline) {
      open_ = false;
      return failure(error_kind::unavailable, "amqp_unreachable", address_ + ": the broker did not respond in time");
    }
    waiter_.wait({interest()}, std::min(deadline, due()));
  }
}

result<void> connection::log_in(const std::string& name, const std::string& password) {
  output_.protocol_header();
  BV_ASSIGN(const auto greeting, await(AMQP_CONNECTION_START_METHOD));
  major_version_ = greeting.number;

  // RabbitMQ sends these notifications only to clients that ask for them.
  field_table capabilities, client;
  capabilities.flag("authentication_failure_close").flag("connection.blocked").flag("consumer_cancel_notify");
  client.text("product", "BitVelocity").text("connection_name", name).nested("capabilities", capabilities);
  const auto credentials = '\0' + config_.username + '\0' + password;
  const amqp_connection_start_ok_t start{client.view(), as_amqp("PLAIN"), as_amqp(credentials), as_amqp("en_US")};
  BV_ASSIGN(const auto tune, call(AMQP_CONNECTION_START_OK_METHOD, start, AMQP_CONNECTION_TUNE_METHOD));

  const auto frame_size =
      tune.number == 0 ? frame_size_bytes_max : std::min<std::size_t>(tune.number, frame_size_bytes_max);
  output_.limit_frames(frame_size);
  amqp_connection_tune_ok_t tuned{channel_number, static_cast<std::uint32_t>(frame_size),
                                  static_cast<std::uint16_t>(config_.heartbeat.count())};
  std::ignore = output_.method(AMQP_CONNECTION_TUNE_OK_METHOD, &tuned);
  next_heartbeat_ = steady_now() + duration{config_.heartbeat} / 2;

  BV_TRY(call(AMQP_CONNECTION_OPEN_METHOD, amqp_connection_open_t{.virtual_host = as_amqp(config_.vhost)},
              AMQP_CONNECTION_OPEN_OK_METHOD));
  open_ = true;
  BV_TRY(call(AMQP_CHANNEL_OPEN_METHOD, amqp_channel_open_t{}, AMQP_CHANNEL_OPEN_OK_METHOD));
  return {};
}

template <class Fields>
result<void> connection::send_declaration(amqp_method_number_t method, Fields fields, amqp_method_number_t response) {
  if (fields.nowait == 0) return call(method, fields, response).map([](const auto&) {});
  if (!output_.method(method, &fields)) return method_too_large(method);
  return {};
}

result<void> connection::create(const topology& wanted, bool nowait) {
  for (const auto& exchange : wanted.exchanges) {
    field_table arguments;
    if (!exchange.alternate.empty()) arguments.text("alternate-exchange", exchange.alternate);
    const amqp_exchange_declare_t fields{.exchange = as_amqp(exchange.name),
                                         .type = as_amqp(exchange.type),
                                         .passive = exchange.type.empty(),
                                         .durable = 1,
                                         .nowait = nowait,
                                         .arguments = arguments.view()};
    BV_TRY(send_declaration(AMQP_EXCHANGE_DECLARE_METHOD, fields, AMQP_EXCHANGE_DECLARE_OK_METHOD));
  }
  for (const auto& queue : wanted.queues) BV_TRY(declare_queue(queue, nowait));
  for (const auto& [exchange, key, queue] : wanted.bindings) {
    const amqp_queue_bind_t fields{0, as_amqp(queue), as_amqp(exchange), as_amqp(key), nowait};
    BV_TRY(send_declaration(AMQP_QUEUE_BIND_METHOD, fields, AMQP_QUEUE_BIND_OK_METHOD));
  }
  return {};
}

result<void> connection::redeclare(const topology& wanted) { return create(wanted, /*nowait=*/true); }

result<void> connection::declare(const topology& wanted) {
  BV_TRY(create(wanted, /*nowait=*/false));
  // RabbitMQ accepts this also if the binding or its queue does not exist.
  for (const auto& [exchange, key, queue] : wanted.stale_bindings) {
    const amqp_queue_unbind_t fields{0, as_amqp(queue), as_amqp(exchange), as_amqp(key)};
    BV_TRY(call(AMQP_QUEUE_UNBIND_METHOD, fields, AMQP_QUEUE_UNBIND_OK_METHOD));
  }
  return {};
}

/// A queue's arguments cannot change. One that was declared by version 0.3, or on RabbitMQ 3, is used as it is.
result<void> connection::declare_queue(const queue_declaration& queue, bool nowait) {
  if (limited_queues_.contains(queue.name)) {
    // If it has been deleted, this fails, and the next connection creates it without a limit.
    const amqp_queue_declare_t fields{.queue = as_amqp(queue.name), .passive = 1, .nowait = nowait};
    return send_declaration(AMQP_QUEUE_DECLARE_METHOD, fields, AMQP_QUEUE_DECLARE_OK_METHOD);
  }
  const bool lifts_delivery_limit = queue.unlimited_deliveries && major_version_ >= delivery_limit_version;
  auto declared = send_queue_declaration(queue, lifts_delivery_limit, nowait);
  if (declared || !lifts_delivery_limit || declared.error().code != "amqp_precondition_failed" ||
      declared.error().message.find(delivery_limit_argument) == std::string::npos)
    return declared;
  // The broker has closed only the channel.
  open_ = true;
  amqp_channel_close_ok_t closed{};
  std::ignore = output_.method(AMQP_CHANNEL_CLOSE_OK_METHOD, &closed);
  BV_TRY(call(AMQP_CHANNEL_OPEN_METHOD, amqp_channel_open_t{}, AMQP_CHANNEL_OPEN_OK_METHOD));
  BV_TRY(send_queue_declaration(queue, /*lifts_delivery_limit=*/false, nowait));
  limited_queues_.insert(queue.name);
  broker_.warn_of_delivery_limit(queue.name);
  return {};
}

result<void> connection::send_queue_declaration(const queue_declaration& queue, bool lifts_delivery_limit,
                                                bool nowait) {
  field_table arguments;
  arguments.text("x-queue-type", "quorum");
  if (lifts_delivery_limit) arguments.number(delivery_limit_argument, -1);
  // With the default overflow behaviour, RabbitMQ silently falls back to at-most-once.
  if (!queue.dead_letter_exchange.empty())
    arguments.text("x-dead-letter-exchange", queue.dead_letter_exchange)
        .text("x-dead-letter-strategy", "at-least-once")
        .text("x-overflow", "reject-publish");
  if (!queue.dead_letter_key.empty()) arguments.text("x-dead-letter-routing-key", queue.dead_letter_key);
  if (queue.message_ttl_ms != 0) arguments.number("x-message-ttl", queue.message_ttl_ms);
  if (queue.single_active_consumer) arguments.flag("x-single-active-consumer");
  const amqp_queue_declare_t fields{
      .queue = as_amqp(queue.name), .durable = 1, .nowait = nowait, .arguments = arguments.view()};
  return send_declaration(AMQP_QUEUE_DECLARE_METHOD, fields, AMQP_QUEUE_DECLARE_OK_METHOD);
}

result<void> connection::enable_confirms() {
  BV_TRY(call(AMQP_CONFIRM_SELECT_METHOD, amqp_confirm_select_t{}, AMQP_CONFIRM_SELECT_OK_METHOD));
  return {};
}

result<void> connection::consume(const std::string& queue, std::uint16_t prefetch) {
  BV_TRY(call(AMQP_BASIC_QOS_METHOD, amqp_basic_qos_t{.prefetch_count = prefetch}, AMQP_BASIC_QOS_OK_METHOD));
  BV_TRY(call(AMQP_BASIC_CONSUME_METHOD, amqp_basic_consume_t{.queue = as_amqp(queue)}, AMQP_BASIC_CONSUME_OK_METHOD));
  return {};
}

result<void> connection::transfer(std::vector<broker_method>& received) {
  auto outcome = pump();
  received.clear();
  received.swap(received_);
  return outcome;
}

result<void> connection::pump() {
  // The process was suspended. Nothing is read, because the broker may have given the same messages to another node.
  if (steady_now() - 2 * config_.heartbeat > next_heartbeat_) {
    open_ = false;
    return failure(error_kind::unavailable, "amqp_connection_lost", address_ + ": this node has missed two heartbeats");
  }
  auto outcome = send();
  // The broker's reason for closing says more than the write that failed because of it.
  if (reading_ || !outcome)
    if (auto read = receive(); !read) outcome = std::move(read);
  if (!outcome) return failure(with_address(outcome.error(), address_));
  return {};
}

result<void> connection::send() {
  if (const auto now = steady_now(); now >= next_heartbeat_) {
    if (output_.unsent().empty()) output_.heartbeat();
    next_heartbeat_ = now + duration{config_.heartbeat} / 2;
  }
  while (!output_.unsent().empty()) {
    const auto written = socket_->write(output_.unsent());
    open_ = open_ && written.has_value();
    if (!written) return failure(written.error());
    if (*written == 0) break;
    output_.mark_sent(*written);
  }
  return {};
}

result<void> connection::receive() {
  const bool was_open = std::exchange(open_, false);  // stays false after an error
  std::vector<broker_method> methods;
  for (int reads = 0; reads < reads_per_transfer_max; ++reads) {
    BV_ASSIGN(const auto size, socket_->read(read_buffer_));
    if (size == 0) break;
    last_received_ = steady_now();
    methods.clear();
    BV_TRY(input_.read({read_buffer_.data(), size}, methods));
    for (auto& method : methods) BV_TRY(handle(std::move(method)));
  }
  if (next_heartbeat_ != instant::max() && steady_now() - last_received_ > 2 * config_.heartbeat)
    return failure(error_kind::unavailable, "amqp_connection_lost", "the broker has missed two heartbeats");
  open_ = was_open;
  return {};
}

result<void> connection::handle(broker_method method) {
  switch (method.id) {
    case AMQP_CONNECTION_CLOSE_METHOD:
    case AMQP_CONNECTION_CLOSE_OK_METHOD:
    case AMQP_CHANNEL_CLOSE_METHOD: return failure(close_error(method));
    case AMQP_BASIC_CANCEL_METHOD:
      return failure(error_kind::unavailable, "amqp_not_found", "the queue was deleted or has become unavailable");
    case AMQP_CONNECTION_BLOCKED_METHOD:
      blocked_ = error{error_kind::unavailable, "amqp_blocked",
                       address_ + ": the broker blocks publishers: " + config::printable(method.text)};
      break;
    case AMQP_CONNECTION_UNBLOCKED_METHOD: blocked_.reset(); break;
    default: received_.push_back(std::move(method));
  }
  return {};
}

void connection::set_reading(bool reading) {
  if (reading && !reading_) last_received_ = steady_now();
  reading_ = reading;
}

pollfd connection::interest() const {
  const auto events = static_cast<short>((reading_ ? POLLIN : 0) | (output_.unsent().empty() ? 0 : POLLOUT));
  return {events == 0 ? -1 : socket_->descriptor(), events, 0};
}

instant connection::due() const { return next_heartbeat_; }

error publish_error(const broker_method& method, const std::string& exchange) {
  if (method.id == AMQP_BASIC_RETURN_METHOD)
    return {error_kind::unavailable, "amqp_unroutable",
            "no queue is bound to the exchange " + config::quoted(exchange) + " for the routing key " +
                config::quoted(method.routing_key) + "; bind one"};
  return {error_kind::unavailable, "amqp_publish_rejected",
          "a queue of the exchange " + config::quoted(exchange) +
              " has rejected a message, because it is full or unavailable; consume its messages, or raise its limit"};
}

}  // namespace bv::amqp
