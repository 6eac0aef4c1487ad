// What WebSockets cost a node, which is a process of its own: commands, one event for very many, and being there at all.
#include <openssl/ssl.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <ctime>

#include "protocols/cluster/certificates/certificates.hpp"
#include "runtime/clock.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/shopper.hpp"
#include "tools/bench/harness/web_socket.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t commanding_connections = 64;

/// As cart_request().
std::string cart_message(const std::vector<std::string>& skus, std::uint32_t connection, std::uint64_t count) {
  constexpr std::uint64_t carts_each = 10;
  const auto command =
      empties_cart(count / carts_each)
          ? R"({"clear":{}})"
          : R"({"addItem":{"sku":")" + skus[(connection + count * 7) % skus.size()] + R"(","quantity":1}})";
  return client_frame(R"({"type":"command","id":1,"entity":"cart/socket-)" +
                      std::to_string(connection * carts_each + count % carts_each) + R"(","command":)" + command + "}");
}

double thread_cpu_seconds() {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

/// Microseconds of CPU that it takes to hand so many bytes to each of so many connections of the loopback.
result<double> bare_write_us(std::size_t connections, std::size_t size_bytes) try {
  using boost::asio::ip::tcp;
  constexpr int rounds = 10;
  boost::asio::io_context io;
  tcp::acceptor door(io, {boost::asio::ip::address_v4::loopback(), 0});
  std::vector<std::pair<tcp::socket, tcp::socket>> lines;
  while (lines.size() < connections) {
    tcp::socket client(io);
    client.connect(door.local_endpoint());
    lines.emplace_back(door.accept(), std::move(client)).first.set_option(tcp::no_delay(true));
  }
  std::string message(size_bytes, 'x');
  double spent = 0;
  for (int round = 0; round < rounds; ++round) {
    const auto before = thread_cpu_seconds();
    for (auto& line : lines) line.first.write_some(boost::asio::buffer(message));
    spent += thread_cpu_seconds() - before;
    for (auto& line : lines) line.second.read_some(boost::asio::buffer(message));
  }
  return spent * 1e6 / static_cast<double>(rounds * connections);
} catch (const boost::system::system_error& fault) {
  return failure(error_kind::unavailable, "http_load_failed", fault.what());
}

/// Until the node lets a listener in. With TLS nobody else here could ask it whether it is ready.
result<web_socket_listener> first_listener(processes::node_process& node, ssl_ctx_st* secured) {
  constexpr double patience_s = 60;
  for (const auto until = wall_seconds() + patience_s;; let_pass(between_looks)) {
    BV_TRY(node.still_runs());
    auto opened = web_socket_listener::open(node.place().http_port, "cart/first", secured);
    if (opened || wall_seconds() > until) return opened;
  }
}

result<bench_result> measure_memory(const bench_options& options, std::string name, bool with_tls) {
  const auto count = listeners_of(options);
  processes::cluster_options wanted{
      .folder = options.folder + "/node", .names = {"a"}, .replicas = 1, .variables = room_for(count)};
  const openssl::context secured(with_tls ? SSL_CTX_new(TLS_client_method()) : nullptr);
  if (with_tls) {
    const auto now = runtime::system_clock().now();
    BV_TRY(cluster::make_authority({.folder = options.folder + "/ca"}, now));
    BV_ASSIGN(const auto shown, cluster::issue_certificate({options.folder + "/ca", "a", {}, options.folder}, now));
    wanted.variables.insert(wanted.variables.end(),
                            {{"BV_TLS_CERTIFICATE", shown.certificate_file}, {"BV_TLS_KEY", shown.key_file}});
  }
  BV_ASSIGN(auto nodes, processes::process_cluster::make(wanted));
  BV_TRY(nodes[0].start());
  BV_ASSIGN(const auto first, first_listener(nodes[0], secured.get()));
  const auto before = resident_bytes(nodes[0].pid());
  std::vector<web_socket_listener> listeners;
  for (std::uint64_t i = 0; i < count; ++i) {
    BV_ASSIGN(auto one,
              web_socket_listener::open(nodes[0].place().http_port, "cart/" + std::to_string(i), secured.get()));
    listeners.push_back(std::move(one));
  }
  return bench_result{.name = std::move(name),
                      .value = std::max(1.0, resident_bytes(nodes[0].pid()) - before) / static_cast<double>(count),
                      .unit = "bytes a listener",
                      .in_flight = count,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"each subscription was confirmed"}};
}

}  // namespace

result<bench_result> run_websocket_commands(const bench_options& options) {
  bench_result said{.name = "websocket-commands",
                    .reference = "the same commands over 64 HTTP connections",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/node", 1, cluster_shards));
  const auto by_http = [&](std::uint32_t first) {
    return run_http_load(world->ports(), commanding_connections, options.seconds / 4, [&](auto connection, auto count) {
      return cart_request(world->skus(), first + connection, count);
    });
  };
  // Before and after, for the machine's mood.
  BV_ASSIGN(const auto before, by_http(0));
  BV_ASSIGN(const auto seen,
            run_http_load(
                world->ports(), commanding_connections, options.seconds / 2,
                [&](auto connection, auto count) { return cart_message(world->skus(), connection, count); },
                web_socket_form("shopper")));
  BV_ASSIGN(const auto after, by_http(commanding_connections));
  if (seen.failed + before.failed + after.failed > 0) return check_failed("a command was not accepted");
  fill_in(said, seen, commanding_connections);
  said.cpu_us_per_op.reset();  // that was the clients'
  said.reference_value = (before.per_second() + after.per_second()) / 2;
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every command was accepted"};
  BV_TRY(world->stop());
  return said;
}

result<bench_result> run_websocket_fan_out(const bench_options& options) {
  const auto count = listeners_of(options);
  bench_result said{.name = "websocket-fan-out",
                    .unit = "us of the node's CPU a listener and event",
                    .reference = "a bare write of as many bytes to a socket",
                    .in_flight = count,
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/node", 1, cluster_shards, room_for(count)));
  std::vector<web_socket_listener> listeners;
  while (listeners.size() < count) {
    BV_ASSIGN(auto one, web_socket_listener::open(world->ports().front(), "cart/watched"));
    listeners.push_back(std::move(one));
  }
  std::vector<float> delays_ms;
  std::size_t size_bytes = 0;
  BV_ASSIGN(const auto cpu_before, world->cpu_seconds());
  const auto add = http_request("POST /api/cart/items", "watched", R"({"sku":")" + world->skus().front() + "\"}");
  for (const auto until = wall_seconds() + options.seconds; delays_ms.empty() || wall_seconds() < until;) {
    const bool adds = delays_ms.size() / count % 2 == 0;
    const auto asked_at = wall_seconds();
    BV_TRY(ask_once(world->ports().front(), adds ? add : http_request("DELETE /api/cart", "watched")));
    for (auto& one : listeners) {
      BV_ASSIGN(size_bytes, one.hear(adds ? "item_added" : "cleared"));
      delays_ms.push_back(static_cast<float>((wall_seconds() - asked_at) * 1e3));
    }
  }
  BV_ASSIGN(const auto cpu_after, world->cpu_seconds());
  listeners.clear();
  BV_TRY(world->stop());
  // The kernel counts in hundredths of a second: less than one is not nothing.
  said.value = std::max(0.01, cpu_after[0] - cpu_before[0]) * 1e6 / static_cast<double>(delays_ms.size());
  said.p50_ms = quantile(delays_ms, 0.5);
  said.p99_ms = quantile(delays_ms, 0.99);
  BV_ASSIGN(said.reference_value, bare_write_us(count / 2 + 1, size_bytes));  // both ends are here, and files are few
  said.ratio = said.value / *said.reference_value;
  said.checks = {"each listener received each event, in order"};
  return said;
}

result<bench_result> run_websocket_memory(const bench_options& options) {
  return measure_memory(options, "websocket-memory", false);
}

result<bench_result> run_websocket_tls_memory(const bench_options& options) {
  return measure_memory(options, "websocket-tls-memory", true);
}

}  // namespace bv::bench
