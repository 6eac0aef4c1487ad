// Carts are filled while an endpoint is paused; then it is resumed, and the time is taken until the receiver has all. The
// reference is what the same receiver takes from a client that has nothing to do but send one of those requests.
#include "tools/bench/webhooks/webhooks_bench.hpp"

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/webhooks/quick_receiver.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t webhook_connections = 32;  ///< as many as one endpoint gets

result<void> tell_endpoint(bench_nodes& world, const std::string& command, std::string_view fields = "{}") {
  return ask_once(world.ports().front(), http_request("POST /api/actors/bv_webhook/bench/" + command, "bench", fields));
}

result<quick_receiver::seen> wait_for_deliveries(const quick_receiver& far, std::uint64_t count) {
  constexpr double patience_s = 30;
  for (const auto began = wall_seconds();; let_pass(between_looks)) {
    auto seen = far.so_far();
    if (seen.requests >= count) return seen;
    if (wall_seconds() > std::max(began, seen.last_at) + patience_s)
      return check_failed(std::to_string(seen.requests) + " of " + std::to_string(count) + " events have arrived");
  }
}

}  // namespace

result<bench_result> run_webhooks(const bench_options& options) {
  bench_result said{.name = "webhooks",
                    .unit = "deliveries/s",
                    .reference = "a bare client that sends one such request to the same receiver",
                    .in_flight = webhook_connections,
                    .durability = "fsync",
                    .seed = options.seed};
  const quick_receiver far;
  BV_ASSIGN(const auto world,
            bench_nodes::start(options.folder + "/node", 1, 16, {{"BV_OUTBOUND_ALLOWED_NETWORKS", "127.0.0.1"}}));
  BV_TRY(tell_endpoint(*world, "create",
                       R"({"url":"http://127.0.0.1:)" + std::to_string(far.port()) +
                           R"(","events":["cart"],"secret":"whsec_)" + std::string(32, 'A') + "\"}"));
  BV_TRY(tell_endpoint(*world, "pause"));
  BV_ASSIGN(const auto filled,
            run_http_load(world->ports(), 64, options.seconds / 2, [&](std::uint32_t connection, std::uint64_t count) {
              return cart_request(world->skus(), connection, count);
            }));
  if (filled.failed > 0) return check_failed("a command did not return 2xx");

  const auto early = far.so_far().requests;
  BV_ASSIGN(const auto cpu_before, world->cpu_seconds());
  const auto began = wall_seconds();
  BV_TRY(tell_endpoint(*world, "resume"));
  BV_ASSIGN(const auto seen, wait_for_deliveries(far, filled.accepted));
  BV_ASSIGN(const auto cpu_after, world->cpu_seconds());
  BV_TRY(world->stop());
  if (far.so_far().requests != filled.accepted || seen.out_of_order > 0)
    return check_failed("an event has come twice, or out of its order");
  const auto count = static_cast<double>(seen.requests - early);
  said.value = count / (seen.last_at - began);
  said.cpu_us_per_op = (cpu_after[0] - cpu_before[0]) * 1e6 / count;

  BV_ASSIGN(const auto bare, run_http_load({far.port()}, webhook_connections, options.seconds / 4,
                                           [&](std::uint32_t, std::uint64_t) { return seen.first; }));
  said.reference_value = bare.per_second();
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every event has arrived once", "the events of each cart arrived in order"};
  return said;
}

}  // namespace bv::bench
