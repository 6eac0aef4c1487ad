// A WebSocket lives on an HTTP thread and its MQTT connection on the server's. Each posts jobs to the other.
#include "protocols/mqtt/websocket_endpoint.hpp"

#include "protocols/edge/door/throttle.hpp"
#include "protocols/mqtt/authenticator.hpp"
#include "protocols/websocket/opening.hpp"

namespace bv::mqtt {
namespace {

/// Received, and not yet taken by the connection.
constexpr std::size_t waiting_bytes_max = std::size_t{256} << 10U;

class websocket_transport final : public transport, public std::enable_shared_from_this<websocket_transport> {
 public:
  websocket_transport(server_thread& home, std::shared_ptr<websocket::outlet> out)
      : home_(home), out_(std::move(out)) {}

  /// Threads: any.
  std::atomic<std::size_t> waiting_bytes{0};

  void start(websocket::visitor visitor) {
    auto place = home_.admit(visitor.address);
    if (!place) return close_socket(websocket::close_code::try_again_later);
    home_.add(shared_from_this(), *std::move(place));
    client_.emplace(
        home_.host(),
        peer{visitor.address, transport_proof{{}, std::move(visitor.who)}, edge::throttle::party_at(visitor.address)},
        [this] { advance(); });
  }

  void receive(const bytes& data) {
    received_bytes_ += data.size();
    if (client_) client_->receive(data);
  }

  void end_input() {
    socket_closed_ = true;
    if (client_) client_->end_input();
  }

  void shut_down() {
    if (client_) client_->close(reason::server_shutting_down, "the node is stopping");
  }

  void advance() {
    if (!client_) return;
    write();
    if (client_->closed()) home_.poster()([self = shared_from_this()] { self->abort(); });
    if (!client_->wants_input() || received_bytes_ == 0) return;
    // An empty job makes the WebSocket look at busy() again.
    if (waiting_bytes.fetch_sub(std::exchange(received_bytes_, 0)) >= waiting_bytes_max) out_->post([] {});
  }

  void abort() override {
    if (!client_) return;
    client_.reset();
    close_socket(websocket::close_code::normal);
    home_.remove(shared_from_this());
  }

 private:
  void write() {
    using urgency = websocket::outlet::urgency;
    while (true) {
      if (sending_.empty()) client_->take_output(sending_);
      if (sending_.empty()) return;
      std::atomic<bool> over{false};
      const auto how = client_->closed() ? urgency::last_word : urgency::can_wait;
      if (!out_->offer(sending_, {}, false, how, over, websocket::opcode::binary) && !socket_closed_) return;
      sending_.clear();
    }
  }

  void close_socket(websocket::close_code code) {
    out_->post([out = out_.get(), code] { out->close(code, {}); });
  }

  server_thread& home_;
  const std::shared_ptr<websocket::outlet> out_;
  std::optional<connection> client_;
  bytes sending_;
  std::size_t received_bytes_ = 0;  ///< of `waiting_bytes`, those that the connection has
  bool socket_closed_ = false;
};

class mqtt_conversation final : public websocket::conversation {
 public:
  mqtt_conversation(server_thread& home, std::shared_ptr<websocket::outlet> out, websocket::visitor visitor)
      : post_(home.poster()), out_(out), peer_(std::make_shared<websocket_transport>(home, std::move(out))) {
    post_([peer = peer_, visitor = std::move(visitor)] { peer->start(visitor); });
  }
  ~mqtt_conversation() override {
    post_([peer = peer_] { peer->end_input(); });
  }

  void on_message(std::string_view message, websocket::opcode of) override {
    if (of != websocket::opcode::binary)
      return out_->close(websocket::close_code::unsupported_data, "MQTT needs binary messages");
    peer_->waiting_bytes += message.size();
    post_([peer = peer_, data = bytes(message)] { peer->receive(data); });
  }
  bool busy() const override { return peer_->waiting_bytes >= waiting_bytes_max; }
  void on_room() override {
    post_([peer = peer_] { peer->advance(); });
  }
  void leave() override {
    if (!post_([peer = peer_] { peer->shut_down(); }))
      out_->close(websocket::close_code::going_away, "the node is stopping");
  }

 private:
  const std::function<bool(server_thread::job)> post_;
  const std::shared_ptr<websocket::outlet> out_;
  const std::shared_ptr<websocket_transport> peer_;
};

class websocket_endpoint final : public http::endpoint {
 public:
  websocket_endpoint(server_thread& home, const edge::credentials& callers)
      : home_(home),
        callers_(callers),
        message_size_bytes_max_(
            std::max<std::size_t>(std::size_t{2} << 20U, home.host().env().options.packet_size_bytes_max)) {}

  std::string_view media_type() const override { return {}; }
  std::string_view wire() const override { return wire_name; }

  void serve(const http::call& call) const override {
    const websocket::settings limits{.message_size_bytes_max = message_size_bytes_max_};
    const bool is_v3_1 = call.asked.headers.get("Sec-WebSocket-Protocol") == "mqttv3.1";
    websocket::open(call, callers_, limits, {is_v3_1 ? "mqttv3.1" : "mqtt", wire_name},
                    [&home = home_](std::shared_ptr<websocket::outlet> out, websocket::visitor visitor) {
                      return std::make_unique<mqtt_conversation>(home, std::move(out), std::move(visitor));
                    });
  }

 private:
  server_thread& home_;
  const edge::credentials& callers_;
  const std::size_t message_size_bytes_max_;
};

}  // namespace

std::unique_ptr<http::endpoint> make_websocket_endpoint(server_thread& home, const edge::credentials& callers) {
  return std::make_unique<websocket_endpoint>(home, callers);
}

}  // namespace bv::mqtt
