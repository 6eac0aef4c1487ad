// Connects the MQTT server to a running node: its port, its links to other nodes, its topic services and its metrics.
#include "protocols/mqtt/service.hpp"

#include <list>
#include <random>

#include "protocols/http/places.hpp"
#include "protocols/mqtt/authenticator.hpp"
#include "protocols/mqtt/client_query.hpp"
#include "protocols/mqtt/contract_topics.hpp"
#include "protocols/mqtt/domain/rules/stored_rows.hpp"
#include "protocols/mqtt/settings.hpp"
#include "protocols/mqtt/tcp_listener.hpp"
#include "protocols/mqtt/websocket_endpoint.hpp"
#include "runtime/cluster/ephemeral_channel.hpp"

namespace bv::mqtt {
namespace {

/// The first service that claims a topic gets it.
std::vector<std::unique_ptr<topic_service>> make_topic_services(edge::door& door, const edge::environment& env,
                                                                const extensions& added) {
  std::vector<std::unique_ptr<topic_service>> services;
  services.push_back(make_request_topics(door, env.watch));
  services.push_back(make_event_topics(door));
  for (const auto& make : added.topic_services)
    if (auto made = make(door)) services.push_back(std::move(made));
  return services;
}

server_options options_of(const settings& own) {
  return {.packet_size_bytes_max = own.packet_size_bytes_max,
          .session_expiry_s_max = own.session_expiry_s_max,
          .keep_alive_s_max = own.keep_alive_s_max,
          .queue_age_max = std::chrono::seconds{own.queue_age_s_max},
          .queue_bytes_max = own.queue_bytes_max,
          .all_queues_bytes_max = own.all_queues_bytes_max,
          .partitions = own.partitions};
}

/// Clients decide how often they fail, so only some of their failures are logged.
class log_budget {
 public:
  bool take() {
    constexpr unsigned lines_per_minute = 60;
    const auto now = std::chrono::steady_clock::now();
    if (now - since_ > std::chrono::minutes{1}) std::tie(since_, used_) = std::pair(now, 0U);
    return ++used_ <= lines_per_minute;
  }

 private:
  std::chrono::steady_clock::time_point since_;
  unsigned used_ = 0;
};

class service final : public edge::service {
 public:
  explicit service(edge::environment env) : env_(std::move(env)) {}
  // NOLINTNEXTLINE(bugprone-exception-escape): only if memory runs out
  ~service() override { service::drain(); }

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    node.mqtt_extensions = &extensions_;
    rows_ = node.find_view(rows_model);
    const auto clients = make_client_query(thread_, rows_);
    std::ranges::replace(node.queries, &clients->contract(), clients,
                         [](const auto& query) { return &query->contract(); });
    node_.emplace(node);
    return {};
  }

  result<void> serve(edge::door& door) override {
    const auto& own = env_.config.of<settings>();
    BV_ASSIGN(auto opened, tls::open_port(env_, own, "mqtt", "\4mqtt"));
    port_ = opened.socket.port();
    access_.emplace(door, make_topic_services(door, env_, extensions_), extensions_.client_kinds);
    thread_.emplace(server_environment_of(own), counts_, own.connections_max, env_.config.of<edge::shares>());
    const auto on_forwarded = [this, post = thread_->poster()](std::string_view, bytes_view data) {
      post([this, data = bytes(data)] { thread_->host().on_forwarded(data); });
    };
    BV_ASSIGN(forwarded_, node_->ephemeral->subscribe("mqtt/" + node_->name, on_forwarded));
    env_.log("serving MQTT", {{"address", opened.address}, {"tls", opened.certificate ? "true" : "false"}});
    thread_->run([&, loops = start_loops(own)] {
      listener_.emplace(*thread_, loops, std::move(opened.socket), std::move(opened.certificate), env_.watch);
    });
    if (!env_.http || !own.websocket) return {};
    return env_.http->routes.add(http::method::get, "/mqtt", make_websocket_endpoint(*thread_, door.callers()));
  }

  [[nodiscard]] std::uint16_t port() const override { return port_; }

  void drain() override {
    if (listener_) thread_->run([this] { listener_.reset(); });
    forwarded_.reset();
    if (thread_) thread_->stop();
    loops_.clear();
    if (access_) access_->stop_services();
  }

  void measure(edge::metrics& page) const override {
    const auto gauge = [&](const char* name, const counter& of, const char* help) {
      page.gauge(name, help, static_cast<double>(of.value()));
    };
    const auto total = [&](const char* name, const counter& of, const char* help) {
      page.counter(name, help, static_cast<double>(of.value()));
    };
    if (access_) access_->measure(page);
    gauge("mqtt_connections_open", counts_.connections_open, "Open connections.");
    gauge("mqtt_sessions", counts_.sessions, "Sessions in the cluster, of the tenants that this node has served.");
    gauge("mqtt_retained_messages", counts_.retained, "Retained messages of those tenants.");
    gauge("mqtt_state_bytes", counts_.state_bytes, "The sessions in memory of the fullest partition.");
    gauge("mqtt_queue_bytes", counts_.queue_bytes, "Memory of queued messages.");
    gauge("mqtt_stored_queue_bytes", counts_.stored_queue_bytes, "Queued messages on disk.");
    total("mqtt_connections_total", counts_.connects, "Connections accepted.");
    total("mqtt_connections_rejected_total", counts_.connects_rejected, "Connections rejected before the CONNACK.");
    total("mqtt_connections_failed_total", counts_.connections_failed, "Connections that the node closed.");
    total("mqtt_client_id_conflicts_total", counts_.client_id_conflicts,
          "Connections rejected for a contested client ID.");
    total("mqtt_messages_received_total", counts_.received, "Messages received from clients.");
    total("mqtt_messages_rejected_total", counts_.rejected, "Received messages that were rejected.");
    total("mqtt_messages_sent_total", counts_.sent, "Messages sent to clients.");
    total("mqtt_messages_dropped_total", counts_.dropped,
          "QoS 0 messages for slow clients, and messages too large for a client.");
    total("mqtt_messages_expired_total", counts_.expired, "Messages that expired before they were sent.");
    total("mqtt_sessions_discarded_total", counts_.sessions_discarded,
          "Sessions ended because their queue exceeded a limit.");
    total("mqtt_queue_drops_total", counts_.queue_drops, "Messages that a queue dropped at its size or age limit.");
    total("mqtt_messages_not_retained_total", counts_.not_retained,
          "Messages that exceeded their publisher's quota for retained messages.");
    total("mqtt_partition_full_total", counts_.state_full, "Connections rejected because their partition was full.");
  }

 private:
  /// With more than two threads, the broker needs all of its own.
  std::vector<socket_loop*> start_loops(const settings& own) {
    const std::size_t threads =
        own.threads > 0 ? own.threads : std::clamp(std::thread::hardware_concurrency(), 1U, 16U);
    std::vector<socket_loop*> loops(threads <= 2 ? 1 : 0, nullptr);
    while (loops_.size() + 1 < threads) loops.push_back(&loops_.emplace_back(*thread_));
    return loops;
  }

  server_environment server_environment_of(const settings& own) {
    std::random_device entropy;
    return {.entities = node_->entities,
            .log = node_->events,
            .clock = clock_,
            .rows = rows_,
            .forward = [channel = node_->ephemeral](
                           std::string_view node,
                           bytes_view data) { static_cast<void>(channel->publish("mqtt/" + std::string(node), data)); },
            .authenticate = std::bind_front(&authenticator::authenticate, &*access_),
            .warn =
                [this](std::string_view message, std::string_view name, std::string_view why) {
                  if (warnings_.take()) env_.warn(message, {{"client", std::string(name)}, {"why", std::string(why)}});
                },
            .on_client_error =
                [this](std::string_view client_id, std::string_view address, std::string_view why) {
                  if (!client_errors_.take()) return;
                  env_.log("a client was rejected or disconnected", {{"client", std::string(client_id)},
                                                                     {"address", std::string(address)},
                                                                     {"why", std::string(why)}});
                },
            .serve_will = std::bind_front(&authenticator::serve_will, &*access_),
            .node = node_->name,
            .seed = std::uint64_t{entropy()} << 32U | entropy(),
            .options = options_of(own)};
  }

  const edge::environment env_;
  const runtime::system_clock clock_;
  std::optional<edge::node_behind> node_;
  std::shared_ptr<const runtime::projection_view> rows_;
  server_counters counts_;
  log_budget warnings_, client_errors_;
  std::uint16_t port_ = 0;
  extensions extensions_;
  std::optional<authenticator> access_;
  std::optional<server_thread> thread_;
  std::list<socket_loop> loops_;
  std::optional<tcp_listener> listener_;
  runtime::ephemeral_channel::subscription forwarded_;
};

}  // namespace

std::unique_ptr<edge::service> make_service(const edge::environment& env) { return std::make_unique<service>(env); }

}  // namespace bv::mqtt
