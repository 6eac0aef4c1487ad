// What listeners cost a node while nothing that happens is for them: each follows a cart of its own as server-sent
// events, and other carts are filled. The reference is the same node under the same commands before they came.
#include <poll.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

using live_socket = boost::asio::ip::tcp::socket;

constexpr double events_per_s = 100;

result<void> hear(live_socket& from, std::string_view words) {
  constexpr int patience_ms = 30'000;
  std::string heard;
  std::array<char, 4096> piece;
  for (boost::system::error_code why; heard.find(words) == heard.npos;) {
    if (pollfd ready{from.native_handle(), POLLIN, 0}; why || ::poll(&ready, 1, patience_ms) != 1)
      return check_failed("a listener did not receive '" + std::string(words) + "' but: " + heard);
    heard.append(piece.data(), from.read_some(boost::asio::buffer(piece), why));
  }
  return {};
}

result<void> follow_cart(live_socket& by, std::uint16_t port, const std::string& owner) {
  boost::system::error_code why;
  by.connect({boost::asio::ip::address_v4::loopback(), port}, why);
  const auto asked = http_request("GET /api/events/stream?entity=cart/" + owner, owner);
  if (!why) boost::asio::write(by, boost::asio::buffer(asked), why);
  if (why) return failure(error_kind::unavailable, "http_load_failed", "a listener can't connect: " + why.message());
  return hear(by, "retry:");
}

/// Per cent of a core that the node takes while `shopper` fills carts at an even pace.
result<double> load_at_even_pace(bench_nodes& world, std::uint32_t shopper, double seconds) {
  const auto began = wall_seconds();
  BV_ASSIGN(const auto before, world.cpu_seconds());
  BV_ASSIGN(
      const auto outcome, run_http_load(world.ports(), 1, seconds, [&](std::uint32_t, std::uint64_t count) {
        let_pass(std::chrono::duration<double>(began + static_cast<double>(count) / events_per_s - wall_seconds()));
        return cart_request(world.skus(), shopper, count);
      }));
  BV_ASSIGN(const auto after, world.cpu_seconds());
  if (outcome.failed > 0) return check_failed("a command did not return 2xx");
  // The kernel counts in hundredths of a second: less than one is not nothing.
  return std::max(1.0, (after[0] - before[0]) * 100) / (wall_seconds() - began);
}

}  // namespace

result<bench_result> run_live(const bench_options& options) {
  const auto count = listeners_of(options);
  bench_result said{.name = "live",
                    .unit = "% of a core",
                    .reference = "the same node and commands without listeners",
                    .in_flight = count,
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/node", 1, 64, room_for(count)));
  BV_ASSIGN(said.reference_value, load_at_even_pace(*world, 0, options.seconds));

  boost::asio::io_context io;
  std::vector<live_socket> listeners;
  for (std::uint64_t i = 0; i < count; ++i)
    BV_TRY(follow_cart(listeners.emplace_back(io), world->ports().front(), "listener-" + std::to_string(i)));
  BV_ASSIGN(said.value, load_at_even_pace(*world, 1, options.seconds));
  said.ratio = said.value / *said.reference_value;

  BV_TRY(ask_once(world->ports().front(),
                  http_request("POST /api/cart/items", "listener-0", R"({"sku":")" + world->skus().front() + "\"}")));
  BV_TRY(hear(listeners.front(), "item_added"));
  listeners.clear();
  BV_TRY(world->stop());
  said.checks = {"every command returned 2xx", "the first listener received its own cart's event afterwards"};
  return said;
}

}  // namespace bv::bench
