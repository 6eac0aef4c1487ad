// The baseline is librabbitmq's own connection, which publishes the connector's messages to the same quorum queue.
#include "tools/bench/brokers/amqp_bench.hpp"

#if __has_include(<rabbitmq-c/tcp_socket.h>)
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp_tcp_socket.h>
#endif

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>

#include "protocols/amqp/confirms.hpp"
#include "protocols/amqp/frames.hpp"
#include "protocols/amqp/sink.hpp"
#include "protocols/edge/ids.hpp"
#include "tools/bench/brokers/connector_bench.hpp"

namespace bv::bench {
namespace {

using amqp::as_amqp;
using amqp::channel_number;
using rabbitmq_connection = std::unique_ptr<amqp_connection_state_t_, int (*)(amqp_connection_state_t)>;

constexpr std::uint16_t amqp_sample_size = 2000;
constexpr timeval amqp_timeout{30, 0};

struct rabbitmq_login {
  config::listen_address address;
  std::string username, password;
};

result<void> check_amqp_reply(const rabbitmq_connection& link, const std::string& action) {
  if (amqp_get_rpc_reply(link.get()).reply_type == AMQP_RESPONSE_NORMAL) return {};
  return check_failed("the broker did not " + action);
}

result<rabbitmq_connection> connect_to_rabbitmq(const rabbitmq_login& login) {
  rabbitmq_connection link(amqp_new_connection(), amqp_destroy_connection);
  auto* const socket = amqp_tcp_socket_new(link.get());
  if (amqp_socket_open_noblock(socket, login.address.host.c_str(), login.address.port, &amqp_timeout) != 0 ||
      amqp_login(link.get(), "/", 0, static_cast<int>(amqp::frame_size_bytes_max), 0, AMQP_SASL_METHOD_PLAIN,
                 login.username.c_str(), login.password.c_str())
              .reply_type != AMQP_RESPONSE_NORMAL)
    return check_failed("cannot log in to the broker at " + to_text(login.address));
  amqp_set_rpc_timeout(link.get(), &amqp_timeout);
  amqp_channel_open(link.get(), channel_number);
  BV_TRY(check_amqp_reply(link, "open a channel"));
  return link;
}

/// What follows `name` in a JSON text, up to the next comma.
std::string_view envelope_field(std::string_view json, std::string_view name) {
  const auto start = json.find(name);
  if (start == json.npos) return {};
  json.remove_prefix(start + name.size());
  return json.substr(0, json.find(','));
}

void remove_queue_header(amqp_table_t& headers) {
  const auto* const end =
      std::remove_if(headers.entries, headers.entries + headers.num_entries,
                     [](const amqp_table_entry_t& header) { return amqp::as_view(header.key) == "x-delivery-count"; });
  headers.num_entries = static_cast<int>(end - headers.entries);
}

/// An exchange and a queue with the same random name, which it deletes at the end.
class rabbitmq_broker final : public bench_broker {
 public:
  rabbitmq_broker(rabbitmq_login login, std::string password_file, rabbitmq_connection control)
      : login_(std::move(login)), password_file_(std::move(password_file)), control_(std::move(control)) {}

  ~rabbitmq_broker() override {
    for (auto& message : sample_) amqp_destroy_envelope(&message);
    amqp_queue_delete(control_.get(), channel_number, as_amqp(name_), 0, 0);
    amqp_exchange_delete(control_.get(), channel_number, as_amqp(name_), 0);
    amqp_connection_close(control_.get(), AMQP_REPLY_SUCCESS);
  }

  result<void> declare() {
    amqp::field_table arguments;
    arguments.text("x-queue-type", "quorum");
    const auto name = as_amqp(name_);
    amqp_exchange_declare(control_.get(), channel_number, name, as_amqp("topic"), 0, 1, 0, 0, amqp_empty_table);
    BV_TRY(check_amqp_reply(control_, "declare an exchange"));
    amqp_queue_declare(control_.get(), channel_number, name, 0, 1, 0, 0, arguments.view());
    BV_TRY(check_amqp_reply(control_, "declare a queue"));
    amqp_queue_bind(control_.get(), channel_number, name, name, as_amqp("#"), amqp_empty_table);
    return check_amqp_reply(control_, "bind the queue");
  }

  [[nodiscard]] std::string node_config() const override {
    return "[amqp]\nbrokers = ['" + to_text(login_.address) + "']\ninsecure = true\nusername = '" + login_.username +
           "'\npassword = 'file:" + password_file_ + "'\n[amqp.out.bench]\nevents = ['cart']\nexchange = '" + name_ +
           "'\n";
  }

  result<std::uint64_t> message_count() override {
    amqp_maybe_release_buffers(control_.get());
    const auto* const queue =
        amqp_queue_declare(control_.get(), channel_number, as_amqp(name_), 1, 0, 0, 0, amqp_empty_table);
    BV_TRY(check_amqp_reply(control_, "count the messages"));
    return queue->message_count;
  }

  result<void> read_sample() override {
    BV_ASSIGN(const auto available, message_count());
    amqp_basic_qos(control_.get(), channel_number, 0, amqp_sample_size, 0);
    amqp_basic_consume(control_.get(), channel_number, as_amqp(name_), as_amqp("sample"), 0, 0, 0, amqp_empty_table);
    BV_TRY(check_amqp_reply(control_, "start a consumer"));
    std::map<std::string, std::uint64_t> versions;
    while (sample_.size() < std::min<std::uint64_t>(available, amqp_sample_size)) {
      amqp_envelope_t message;
      if (amqp_consume_message(control_.get(), &message, &amqp_timeout, 0).reply_type != AMQP_RESPONSE_NORMAL)
        return check_failed("the broker did not deliver a message");
      remove_queue_header(message.message.properties.headers);
      sample_.push_back(message);
      const auto body = amqp::as_view(message.message.body), digits = envelope_field(body, "\"version\":");
      std::uint64_t version = 0;
      std::from_chars(digits.data(), digits.data() + digits.size(), version);
      auto& previous = versions[std::string(envelope_field(body, "\"partitionKey\":"))];
      if (version != previous + 1) return check_failed("the events of a cart are out of order");
      previous = version;
    }
    if (sample_.empty()) return check_failed("the queue is empty");
    return {};
  }

  result<void> prepare_measurement() override {
    amqp_queue_delete(control_.get(), channel_number, as_amqp(name_), 0, 0);
    BV_TRY(check_amqp_reply(control_, "delete the queue"));
    return declare();
  }

  result<void> produce(std::uint64_t count) override {
    BV_ASSIGN(const auto link, connect_to_rabbitmq(login_));
    amqp_confirm_select(link.get(), channel_number);
    BV_TRY(check_amqp_reply(link, "enable confirms"));
    amqp::confirm_window<bool> window;
    for (std::uint64_t sent = 0, confirmed = 0; confirmed < count;) {
      for (; sent < count && sent - confirmed < amqp::unconfirmed_messages_max; ++sent) {
        const auto& original = sample_[sent % sample_.size()];
        if (amqp_basic_publish(link.get(), channel_number, as_amqp(name_), original.routing_key, 1, 0,
                               &original.message.properties, original.message.body) != AMQP_STATUS_OK)
          return check_failed("the baseline could not publish");
        window.add(true);
      }
      amqp_frame_t frame;
      amqp_maybe_release_buffers(link.get());
      if (amqp_simple_wait_frame_noblock(link.get(), &frame, &amqp_timeout) != AMQP_STATUS_OK ||
          frame.frame_type != AMQP_FRAME_METHOD || frame.payload.method.id != AMQP_BASIC_ACK_METHOD)
        return check_failed("the broker did not confirm a message of the baseline");
      const auto& ack = *static_cast<const amqp_basic_ack_t*>(frame.payload.method.decoded);
      window.confirm(ack.delivery_tag, ack.multiple != 0, [&](bool) { ++confirmed; });
    }
    amqp_connection_close(link.get(), AMQP_REPLY_SUCCESS);
    return {};
  }

 private:
  const rabbitmq_login login_;
  const std::string password_file_;
  const std::string name_ = "bitvelocity.bench." + edge::random_hex(8);
  const rabbitmq_connection control_;
  std::vector<amqp_envelope_t> sample_;
};

}  // namespace

result<bench_result> run_amqp(const bench_options& options) {
  const char* const address = std::getenv("BV_BENCH_AMQP_BROKER");
  const char* const username = std::getenv("BV_BENCH_AMQP_USERNAME");
  const char* const password = std::getenv("BV_BENCH_AMQP_PASSWORD");
  if (!address || !username || !password)
    return check_failed(
        "this benchmark needs RabbitMQ: set BV_BENCH_AMQP_BROKER (HOST:PORT), BV_BENCH_AMQP_USERNAME and "
        "BV_BENCH_AMQP_PASSWORD");
  rabbitmq_login login{.username = username, .password = password};
  BV_ASSIGN(login.address, config::parse_address(address));
  BV_ASSIGN(auto control, connect_to_rabbitmq(login));
  const auto password_file = std::filesystem::absolute(options.folder + "/password");
  std::ofstream file(password_file);
  std::error_code unwritable;
  std::filesystem::permissions(password_file, std::filesystem::perms::owner_read, unwritable);
  if (unwritable || !(file << password << std::flush)) return check_failed("cannot write " + password_file.string());
  rabbitmq_broker broker(login, password_file, std::move(control));
  BV_TRY(broker.declare());
  return run_connector_bench(options, "amqp", "a bare librabbitmq producer", broker, /*round_count=*/3);
}

}  // namespace bv::bench
