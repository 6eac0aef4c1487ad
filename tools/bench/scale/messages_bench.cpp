// The messages and bytes that the busiest node sends, counted in the simulator for clusters that one machine cannot run.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

#include "actors/domains.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/run/run.hpp"
#include "tools/bench/scale/scale_bench.hpp"

namespace bv::bench {
namespace {

constexpr std::uint16_t simulated_products = 200;

struct simulated_load {
  std::uint16_t nodes = 0, shards = 0;
  std::uint64_t shoppers = 0;
  double seconds = 0;
};

/// The shoppers arrive evenly, at the nodes in turn, and use the commands of `scale-shoppers`.
std::string scenario_text(const simulated_load& load) {
  auto text = fmt::format(
      "name = \"scale\"\nabout = \"Shoppers at a fixed rate.\"\n"
      "[world]\nnodes = {}\nreplicas = 3\nshards = {}\npartial = true\n"
      "[network]\ndelay = \"100us..300us\"\n[phases]\nchaos = \"{:.0f}ms\"\n[processor]\napprove_percent = 100\n"
      "[[shelf]]\nsku = \"SKU\"\ncount = {}\nstock = 1000\n",
      load.nodes, load.shards, 1000 * (load.seconds + 1), simulated_products);
  for (std::uint64_t i = 0; i < load.shoppers; ++i)
    fmt::format_to(std::back_inserter(text), R"([[client]]
name = "s{0}"
node = "n{1}"
start = "{2:.0f}ms"
steps = [
  {{ ask = "cart/s{0}", command = "addItem", body = '{{"sku": "SKU-{3}", "quantity": 1}}' }},
  {{ ask = "cart/s{0}", command = "addItem", body = '{{"sku": "SKU-{4}", "quantity": 1}}' }},
  {{ ask = "cart/s{0}", command = "checkout", body = '{{"orderId": "o-{0}"}}' }},
]
[[expect]]
entity = "order/o-{0}"
path = "status"
in = ["paid"]
)",
                   i, 1 + i % load.nodes,
                   1000 * load.seconds * static_cast<double>(i) / static_cast<double>(load.shoppers),
                   1 + 2 * i % simulated_products, 1 + (2 * i + 1) % simulated_products);
  return text;
}

struct sent_per_second {
  double messages = 0, bytes = 0;
};

/// Of the busiest node.
result<sent_per_second> simulate(const simulated_load& load, std::uint64_t seed) {
  const auto hosted = all_domains();
  BV_ASSIGN(const auto scenario, sim::read_scenario(scenario_text(load), "scale.toml", hosted));
  auto plan = draw(scenario, seed);
  plan.steps_max = std::numeric_limits<decltype(plan.steps_max)>::max();
  BV_ASSIGN(const auto outcome, sim::run(plan, {}));
  if (!outcome.ok()) return check_failed(fmt::format("{} nodes: {}", load.nodes, outcome.violations.front().what));
  sent_per_second busiest;
  for (const auto& sent : outcome.sent) {
    busiest.messages = std::max(busiest.messages, static_cast<double>(sent.frames) / (load.seconds + 1));
    busiest.bytes = std::max(busiest.bytes, static_cast<double>(sent.size_bytes) / (load.seconds + 1));
  }
  return busiest;
}

}  // namespace

result<bench_result> run_scale_messages(const bench_options& options) {
  constexpr std::uint16_t default_shards = 27;
  constexpr double default_rate = 200;
  const auto shards = options.shards.empty() ? default_shards : options.shards.front();
  const auto shoppers = std::ceil((options.rate > 0 ? options.rate : default_rate) * options.seconds);
  const auto seconds_per_shopper = (options.seconds + 1) / shoppers;
  curve messages{"sent", "messages/shopper", "nodes", {}}, size{"sent", "bytes/shopper", "nodes", {}};
  curve idle_messages{"sent when idle", "messages/s", "nodes", {}}, idle_size{"sent when idle", "bytes/s", "nodes", {}};
  for (const auto nodes : options.nodes.empty() ? std::vector<std::uint16_t>{3, 9, 27} : options.nodes) {
    BV_ASSIGN(const auto idle, simulate({nodes, shards, 0, options.seconds}, options.seed));
    BV_ASSIGN(const auto busy,
              simulate({nodes, shards, static_cast<std::uint64_t>(shoppers), options.seconds}, options.seed));
    messages.points.emplace_back(nodes, (busy.messages - idle.messages) * seconds_per_shopper);
    size.points.emplace_back(nodes, (busy.bytes - idle.bytes) * seconds_per_shopper);
    idle_messages.points.emplace_back(nodes, idle.messages);
    idle_size.points.emplace_back(nodes, idle.bytes);
  }
  return bench_result{.name = "scale-messages",
                      .value = messages.points.back().second,
                      .unit = messages.unit,
                      .reference = "the same with the first cluster size",
                      .reference_value = messages.points.front().second,
                      .ratio = messages.points.back().second / messages.points.front().second,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"every order was paid, and all invariants held"},
                      .curves = {messages, size, idle_messages, idle_size}};
}

}  // namespace bv::bench
