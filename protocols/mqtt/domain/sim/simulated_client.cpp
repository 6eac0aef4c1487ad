#include "protocols/mqtt/domain/sim/simulated_client.hpp"

#include "protocols/mqtt/domain/packets/client_packets.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;

constexpr std::uint16_t keep_alive_s = 4;
constexpr duration silence_max = 10s;
const std::string clients_end = "clients";

}  // namespace

/// One direction of a TCP connection. Nothing arrives after a piece that a cut has lost.
struct byte_stream {
  timestamp last_arrival;
  std::uint64_t sent = 0, received = 0;

  void send(sim::network& net, const std::string& from, const std::string& to, std::function<void()> arrive) {
    net.stream(from, to, last_arrival, [this, number = sent++, arrive = std::move(arrive)] {
      if (number != received) return;
      ++received;
      arrive();
    });
  }
};

struct simulated_client::socket {
  std::weak_ptr<hosted_server> host;
  std::string node;
  timestamp heard_at;
  std::uint64_t number = 0;
  byte_stream up = {}, down = {};
  bytes input = {};
};

simulated_client::simulated_client(const sim::workload_environment& env, script plan, callbacks with)
    : env_(env),
      script_(std::move(plan)),
      with_(std::move(with)),
      random_(runtime::derive_seed(env.what.seed, "mqtt client/" + script_.name)) {}

void simulated_client::connect() {
  if (stopped_) return;
  ++attempts_;
  const auto host = with_.server_of(random_.below(env_.what.where.nodes));
  if (!host) return env_.in.time().after(200ms, [this] { connect(); });
  const auto opened = socket_ = std::make_shared<socket>(socket{host, host->name(), env_.in.time().now()});
  opened->number = host->accept([this, opened](bytes data) {
    opened->down.send(env_.in.net(), opened->node, clients_end, [this, opened, data = std::move(data)] {
      if (opened == socket_) data.empty() ? disconnect("the server has closed") : on_data(data);
    });
  });
  const auto payload = will_payload();
  connect_packet packet{.client_id = script_.name,
                        .clean_start = false,
                        .keep_alive_s = keep_alive_s,
                        .session_expiry_s = 24 * 3600,
                        .receive_max = static_cast<std::uint16_t>(1 + random_.below(20))};
  if (script_.has_will) packet.will = message_view{.topic = "sim/wills", .payload = payload, .qos = script_.qos};
  send(encode_connect(packet));
  keep_alive(opened);
}

void simulated_client::send(bytes data) {
  socket_->up.send(env_.in.net(), clients_end, socket_->node, [open = socket_, data = std::move(data)] {
    if (const auto host = open->host.lock()) host->receive(open->number, data);
  });
}

void simulated_client::keep_alive(const std::shared_ptr<socket>& watched) {
  env_.in.time().after(std::chrono::seconds{keep_alive_s / 2}, [this, watched] {
    if (watched != socket_) return;
    const auto host = watched->host.lock();
    if (!host || !host->running()) return disconnect("the connection was reset");
    if (env_.in.time().now() - watched->heard_at > silence_max) return disconnect("the server is silent");
    bytes ping;
    append_packet(ping, packet_type::pingreq, {});
    send(std::move(ping));
    keep_alive(watched);
  });
}

void simulated_client::disconnect(std::string_view why) {
  env_.log.add(env_.in.time().now(), sim::trace_kind::client, "client " + script_.name,
               "disconnected: " + std::string(why));
  // Often the server does not notice, and the next connection takes the session over.
  if (random_.below(2) == 0) send({});
  socket_.reset();
  connected_ = false;
  const sim::span pause = random_.below(8) == 0 ? sim::span{1s, 20s} : sim::span{1ms, 300ms};
  env_.in.time().after(sim::draw(pause, random_), [this] { connect(); });
}

void simulated_client::stop() {
  stopped_ = true;
  if (socket_) disconnect("it has finished");
}

void simulated_client::on_data(bytes_view data) {
  const auto open = socket_;
  open->heard_at = env_.in.time().now();
  open->input += data;
  while (open == socket_) {
    const auto size = packet_size(open->input).value();
    if (size == 0 || size > open->input.size()) return;
    if (random_.below(1000) < script_.drop_per_mille) return disconnect("it lost its connection");
    on_packet(bytes_view(open->input).substr(0, size));
    open->input.erase(0, size);
  }
}

void simulated_client::on_packet(bytes_view packet) {
  const auto type = static_cast<packet_type>(static_cast<unsigned char>(packet[0]) >> 4U);
  if (type == packet_type::connack) return on_connack(packet);
  if (type == packet_type::suback && !std::exchange(subscribed_, true)) with_.on_subscribed();
  if (type > packet_type::pubcomp) return;
  auto protocol = version::v5;
  bytes scratch;
  const auto decoded = decode(packet, protocol, scratch).value();
  type == packet_type::publish ? on_publish(std::get<publish_packet>(decoded)) : on_ack(std::get<ack_packet>(decoded));
}

void simulated_client::on_connack(bytes_view packet) {
  wire_reader fields(packet.substr(1));
  fields.variable_integer();
  const bool session_present = fields.byte() == 1;
  if (is_failure(static_cast<reason>(fields.byte()))) return disconnect("the server rejected it");
  if (std::exchange(had_session_, true) && !session_present) with_.on_session_lost();
  connected_ = true;
  if (script_.has_will) with_.on_acknowledged(will_payload());
  if (script_.announces) {
    bytes data;
    append_publish(data, {{"sim/wills", "birth " + script_.name + " " + std::to_string(attempts_)}}, version::v5);
    send(std::move(data));
  }
  if (!subscribed_ && !script_.filter.empty()) send(encode_subscribe(1, script_.filter, script_.qos));
  for (auto& [packet_id, message] : outgoing_) send_outgoing(packet_id, message);
}

void simulated_client::publish(std::string payload) {
  auto& message = outgoing_[++last_packet_id_] = {std::move(payload)};
  if (connected_) send_outgoing(last_packet_id_, message);
}

void simulated_client::send_outgoing(std::uint16_t packet_id, outgoing& message) {
  if (message.released) return send_ack(packet_type::pubrel, packet_id);
  const auto topic = "sim/" + script_.name + (script_.retains ? "/" + std::to_string(packet_id) : "");
  bytes data;
  append_publish(
      data, {{topic, message.payload, {}, script_.qos, script_.retains}, packet_id, std::exchange(message.sent, true)},
      version::v5);
  send(std::move(data));
}

void simulated_client::send_ack(packet_type type, std::uint16_t packet_id) {
  bytes data;
  append_ack(data, {type, packet_id}, version::v5);
  send(std::move(data));
}

void simulated_client::on_ack(const ack_packet& ack) {
  if (ack.type == packet_type::pubrel) {
    unreleased_.erase(ack.packet_id);
    return send_ack(packet_type::pubcomp, ack.packet_id);
  }
  auto& message = outgoing_.at(ack.packet_id);
  if (ack.type != packet_type::pubcomp) with_.on_acknowledged(message.payload);
  if (ack.type != packet_type::pubrec) return void(outgoing_.erase(ack.packet_id));
  message.released = true;
  send_ack(packet_type::pubrel, ack.packet_id);
}

void simulated_client::on_publish(const publish_packet& packet) {
  const auto qos = packet.message.qos;
  if (qos < 2 || unreleased_.insert(packet.packet_id).second) with_.on_message(packet.message);
  if (qos > 0) send_ack(qos == 1 ? packet_type::puback : packet_type::pubrec, packet.packet_id);
}

}  // namespace bv::mqtt
