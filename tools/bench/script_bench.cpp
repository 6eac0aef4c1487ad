// What a developer's script costs (`bv repl`): a loop of awaited commands beside the same loop of the client
// library, and many at a time beside HTTP. Scripts, clients and node are in this process; between them is a socket.
#include "actors/shop/commerce/contracts/cart.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rpc/client/remote_client.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

constexpr std::uint32_t carts = 10'000;

/// A line that is there gets another quantity each time: every command is an event.
std::uint32_t quantity_of(std::uint64_t count) { return static_cast<std::uint32_t>(count % 10) + 1; }
std::string cart_of(std::uint32_t slot, std::uint64_t count) {
  return "s" + std::to_string((slot * 37 + count) % carts);
}

runtime::command_request natively(std::uint32_t slot, std::uint64_t count) {
  return request<cart::contract>("cart", cart_of(slot, count),
                                 cart::set_quantity{.sku = shop::sku(0), .quantity = quantity_of(count / carts)});
}

std::string over_http(std::uint32_t slot, std::uint64_t count) {
  return http_request("PUT /api/cart/items/" + shop::sku(0), cart_of(slot, count),
                      R"({"quantity":)" + std::to_string(quantity_of(count / carts)) + "}");
}

struct place {
  std::unique_ptr<shop> node;
  std::unique_ptr<rpc::remote_client> client;
};

result<place> open_place(const bench_options& options) {
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = config.of<rpc::settings>().enabled = true;
  config.of<http::settings>().listen.port = config.of<rpc::settings>().listen.port = 0;
  place made;
  BV_ASSIGN(made.node, shop::open(config));
  BV_TRY(made.node->stock(1, 1'000'000));
  BV_TRY(send_all(made.node->entities(), filling_in_flight, carts, [](std::uint64_t number) {
    return request<cart::contract>("cart", "s" + std::to_string(number),
                                   cart::add_item{.sku = shop::sku(0), .quantity = 1});
  }));
  BV_ASSIGN(made.client, rpc::remote_client::connect("127.0.0.1:" + std::to_string(made.node->rpc_port())));
  return made;
}

/// Runs a chunk of `commands` commands over and over; how many a second.
result<double> run_script(rpc::node_client& node, const std::string& chunk, std::uint32_t commands, double seconds) {
  repl::session lua(node, {});
  BV_TRY(lua.evaluate("n = 0"));
  const auto began = wall_seconds();
  double took = 0;
  std::uint64_t done = 0;
  for (; took < seconds; took = wall_seconds() - began) {
    BV_TRY(lua.evaluate(chunk));
    done += commands;
  }
  return static_cast<double>(done) / took;
}

constexpr auto one_command = R"(n = n + 1
  cart("s" .. n % 10000):set_quantity{sku = "SKU-0", quantity = n // 10000 % 10 + 1})";

}  // namespace

result<bench_result> run_script_latency(const bench_options& options) {
  constexpr std::uint32_t commands = 100;
  bench_result said{.name = "script-latency",
                    .reference = "the same commands by the client library, one at a time",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto in, open_place(options));
  const auto before = run_closed_loop(in.client->entities(), 1, options.seconds / 4, natively);
  BV_ASSIGN(const auto scripted,
            run_script(*in.client, "for i = 1, " + std::to_string(commands) + " do " + one_command + " end", commands,
                       options.seconds / 2));
  const auto after = run_closed_loop(in.client->entities(), 1, options.seconds / 4, natively);
  said.in_flight = 1;
  said.unit = "ms";
  said.value = 1e3 / scripted;
  said.reference_value = (1e3 / before.per_second() + 1e3 / after.per_second()) / 2;
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every command was accepted"};
  return said;
}

result<bench_result> run_script_throughput(const bench_options& options) {
  constexpr std::uint32_t in_flight = 256, commands = 10'000;
  bench_result said{.name = "script-throughput",
                    .reference = "the same commands over 256 HTTP connections",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto in, open_place(options));
  BV_ASSIGN(const auto before, run_http_load({in.node->http_port()}, in_flight, options.seconds / 4, over_http));
  const auto chunk = "local _, refused = parallel(" + std::to_string(commands) + ", function() " + one_command +
                     " end, " + std::to_string(in_flight) + ") expect(next(refused), nil)";
  BV_ASSIGN(said.value, run_script(*in.client, chunk, commands, options.seconds / 2));
  BV_ASSIGN(const auto after, run_http_load({in.node->http_port()}, in_flight, options.seconds / 4, over_http));
  if (before.failed + after.failed > 0) return check_failed("commands over HTTP were not accepted");
  said.in_flight = in_flight;
  said.unit = "commands/s";
  said.reference_value = static_cast<double>(before.accepted + after.accepted) / (before.seconds + after.seconds);
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every command was accepted"};
  return said;
}

}  // namespace bv::bench
