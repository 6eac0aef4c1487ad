#include "protocols/mqtt/domain/sim/hosted_server.hpp"

#include "protocols/mqtt/domain/rules/stored_rows.hpp"

namespace bv::mqtt {
namespace {

tl::unexpected<error> not_serving() { return failure(error_kind::unavailable, "stopping", "the node does not serve"); }

}  // namespace

hosted_server::hosted_server(const sim::workload_environment& env, sim::sim_node& node, const server_options& options,
                             forwarding forward)
    : world_(env.in), node_(node), life_(node.life()), server_(environment(env, options, std::move(forward)), counts_) {
  tick();
}

hosted_server::~hosted_server() = default;

server_environment hosted_server::environment(const sim::workload_environment& env, const server_options& options,
                                              forwarding forward) {
  const auto note = [this, &log = env.log](std::string_view a, std::string_view b, std::string_view c) {
    log.add(world_.time().now(), sim::trace_kind::node, name(),
            "MQTT: " + std::string(a).append(" ").append(b).append(" ").append(c));
  };
  return {.entities = *this,
          .log = node_.actors().events(),
          .clock = node_.clock(),
          .rows = node_.actors().projection_of(rows_model),
          .uptime = [this] { return duration{world_.time().now().ns}; },
          .post =
              [this, alive = std::weak_ptr(alive_)](std::function<void()> job) {
                if (!alive.expired()) post({}, std::move(job));
              },
          .forward = std::move(forward),
          .authenticate =
              [](const connect_packet&, const peer&, const login_handler& done) {
                done({{},
                      std::string(entity_key::default_tenant),
                      "client",
                      false,
                      false,
                      std::make_shared<client_access>()});
              },
          .warn = note,
          .on_client_error = note,
          .serve_will = [](std::string_view, const broker::sequenced&, bool, const completion& done) { done({}); },
          .node = name(),
          .seed = runtime::derive_seed(env.what.seed, "mqtt/" + name() + "/" + std::to_string(life_)),
          .options = options};
}

void hosted_server::post(duration delay, std::function<void()> job) {
  world_.time().after(delay, [this, alive = std::weak_ptr(alive_), job = std::move(job)] {
    if (!alive.expired() && running()) job();
  });
}

void hosted_server::tick() {
  if (node_.stopping() && !server_.stopping()) server_.shut_down();
  server_.tick();
  post(server::tick_interval, [this] { tick(); });
}

std::uint64_t hosted_server::accept(std::function<void(bytes)> send) {
  const auto socket = ++last_socket_;
  sockets_[socket] = std::make_unique<connection>(server_, peer{"client"}, [this, socket, send = std::move(send)] {
    auto& client = *sockets_.at(socket);
    bytes output;
    client.take_output(output);
    if (!output.empty()) send(std::move(output));
    if (!client.closed()) return;
    send({});
    post({}, [this, socket] { sockets_.erase(socket); });
  });
  return socket;
}

void hosted_server::receive(std::uint64_t socket, bytes_view data) {
  const auto found = sockets_.find(socket);
  if (found != sockets_.end() && running()) data.empty() ? found->second->end_input() : found->second->receive(data);
}

void hosted_server::set_partitions(std::uint16_t count, std::function<void(bool)> done) {
  ask({.entity = entity_key::trusted(entity_key::default_tenant, broker_type, broker_id),
       .command = broker::encode(broker::command(broker::set_partitions{count})),
       .command_id = {},
       .from = {.principal = {}, .trace = {}, .correlation = {}, .source = runtime::origin::node},
       .deadline = {},
       .expected_version = {}},
      [done = std::move(done)](const result<runtime::receipt>& receipt) { done(receipt.has_value()); });
}

void hosted_server::ask(runtime::command_request request, runtime::receipt_handler answer) {
  node_.serving() ? node_.ask(std::move(request), std::move(answer)) : answer(not_serving());
}

void hosted_server::view(runtime::view_request request, runtime::view_handler answer) {
  node_.serving() ? node_.view(std::move(request), std::move(answer)) : answer(not_serving());
}

void hosted_server::when_current(timestamp deadline, std::function<void(result<void>)> done) {
  node_.serving() ? node_.actors().entities().when_current(deadline, std::move(done)) : done(not_serving());
}

}  // namespace bv::mqtt
