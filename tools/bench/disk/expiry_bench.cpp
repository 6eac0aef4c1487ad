// What remains on the disk after retention.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <fstream>

#include "tools/bench/disk/disk_bench.hpp"
#include "tools/bench/disk/disk_node.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/checked_shop.hpp"

namespace bv::bench {
namespace {

constexpr std::string_view steady_script = R"(
aggregate("counter", {
  state = {total = "integer"},
  commands = {add = {amount = "integer"}},
  events = {added = {amount = "integer"}},
  decide = function(state, command) return {"added", amount = command.amount} end,
  evolve = function(state, event) state.total = state.total + event.amount end,
})

saga("pair", {
  input = {first = "integer"},
  run = function(run, input)
    for step = 0, 1 do run:call(to("counter", "c" .. (input.first + step), {"add", amount = 1})) end
    return {}
  end,
})
)";

/// Waits until the item with that number is due, at a rate that started at `began`.
void await_turn(double began, std::uint64_t number, double per_second) {
  let_pass(std::chrono::duration<double>(began + static_cast<double>(number) / per_second - wall_seconds()));
}

/// Waits until retention has dropped the event with that version. `entity` is `type/id`.
result<void> await_expiry(disk_node& node, const std::string& entity, std::uint64_t version) {
  const auto request = http_request(fmt::format("GET /api/actors/{}/events?after={}", entity, version - 1), "boss");
  return node.poll(request, [](std::string_view response) { return response.find("offset_dropped") != response.npos; });
}

}  // namespace

result<bench_result> run_disk_expired(const bench_options& options) {
  constexpr std::uint64_t carts = 64, cycle = 2 * carts;  // fills each cart, and empties it again
  constexpr double commands_per_second = 125;             // slow enough for what a node stores per second to count
  constexpr std::chrono::seconds remaining_rounds{3};
  const auto cycles = std::max<std::uint64_t>(1, options.scale / 250'000);
  BV_ASSIGN(auto node, disk_node::start(options.folder,
                                        "[auth]\noperators = [\"boss\"]\n"
                                        "[retention]\nkeep = [\"cart 1s\"]\nway_back = \"1s\"\n",
                                        true));
  BV_TRY(node.poll(http_request("GET /api/inventory?limit=200", "boss"),
                   [](std::string_view response) { return response.find(R"("sku":"MUG-1")") != response.npos; }));
  curve sizes{"data directory", "bytes", "expired commands", {}};
  std::uint64_t commands = 0;
  for (const auto added : {cycles * cycle, 8 * cycles * cycle}) {
    if (commands > 0) BV_TRY(node.restart());
    const auto began = wall_seconds();
    BV_TRY(node.send(added, 1, [&](std::uint64_t number) {
      await_turn(began, number, commands_per_second);
      const auto shopper = fmt::format("shopper-{}", number % carts);
      return number % cycle < carts ? http_request("POST /api/cart/items", shopper, R"({"sku":"MUG-1"})")
                                    : http_request("DELETE /api/cart", shopper);
    }));
    commands += added;
    for (std::uint64_t cart = 0; cart < carts; ++cart)
      BV_TRY(await_expiry(node, fmt::format("cart/shopper-{}", cart), commands / carts));
    let_pass(remaining_rounds);
    BV_ASSIGN(const auto size_bytes, node.stop_and_compact());
    sizes.points.emplace_back(commands, size_bytes);
  }
  const auto &first = sizes.points.front(), &last = sizes.points.back();
  bench_result report{.name = "disk-expired",
                      .value = (last.second - first.second) / (last.first - first.first),
                      .unit = "bytes/command",
                      .in_flight = 1,
                      .durability = "fsync",
                      .seed = options.seed};
  report.checks = {fmt::format("the events of all {} commands have expired", commands),
                   fmt::format("after a full compaction, {:.0f} commands left {:.0f} bytes, and {:.0f} left {:.0f}",
                               first.first, first.second, last.first, last.second)};
  return report;
}

result<bench_result> run_disk_steady(const bench_options& options) {
  constexpr std::uint64_t counters = 1000, bursts_per_second = 10, runs_per_burst = 20;
  const auto period_s = std::max<std::uint64_t>(2, static_cast<std::uint64_t>(std::llround(0.3 * options.seconds)));
  const auto script = std::filesystem::absolute(options.folder + "/steady.lua").string();
  std::ofstream(script) << steady_script;
  BV_ASSIGN(auto node, disk_node::start(options.folder,
                                        fmt::format("[auth]\noperators = [\"boss\"]\n[lua]\nfiles = [\"{1}\"]\n"
                                                    "[runtime]\nremember_for_s = {0}\n[retention]\n"
                                                    "keep = [\"saga {0}s\", \"counter {0}s\"]\nway_back = \"1s\"\n",
                                                    period_s, script)));
  runtime::random_source random(options.seed);
  std::uint64_t runs = 0;
  const auto start_run = [&](std::uint64_t) {
    return request_with("X-User-Id: boss\r\nPrefer: wait=30",
                        "POST /api/bv/sagas/pair-" + random_uuid(random) + "/start",
                        fmt::format(R"({{"definition":"pair","input":"{{\"first\":{}}}"}})", 2 * runs++ % counters));
  };
  std::vector<double> sizes;
  for (const std::uint64_t periods : {3U, 7U}) {
    if (runs > 0) BV_TRY(node.restart());
    const auto began = wall_seconds();
    for (std::uint64_t burst = 1; burst <= periods * period_s * bursts_per_second; ++burst) {
      BV_TRY(node.send(runs_per_burst, 4, start_run));
      await_turn(began, burst, bursts_per_second);
    }
    // Otherwise the size would depend on how long ago the last round of retention was.
    const auto last_counter = (2 * runs - 1) % counters;
    BV_TRY(await_expiry(node, fmt::format("counter/c{}", last_counter), (2 * runs - 1) / counters + 1));
    let_pass(std::chrono::seconds(2 * period_s));
    BV_ASSIGN(const auto size_bytes, node.stop_and_compact());
    sizes.push_back(static_cast<double>(size_bytes));
  }
  bench_result report{.name = "disk-steady",
                      .value = sizes.back(),
                      .unit = "bytes",
                      .reference = "the size after three retention periods",
                      .reference_value = sizes.front(),
                      .ratio = sizes.back() / sizes.front(),
                      .durability = "fsync",
                      .seed = options.seed};
  report.checks = {fmt::format("{} workflows called {} counters in ten periods of {} s, and the last call has expired",
                               runs, counters, period_s),
                   "both sizes are those after a full compaction"};
  return report;
}

}  // namespace bv::bench
