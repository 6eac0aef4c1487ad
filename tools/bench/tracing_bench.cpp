// What tracing costs: the load of `http` on a node that exports its spans by OTLP, in turns with a node that records none.
// The clients and the collector run in the same process, and their CPU is counted.
#include <array>
#include <chrono>
#include <cstdlib>

#include "protocols/http/settings.hpp"
#include "protocols/http_client/client.hpp"
#include "protocols/tracing/settings.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"
#include "tools/bench/webhooks/quick_receiver.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t tracing_connections = 64, tracing_skus = 200, tracing_turns = 8;

/// A node and the position of each of its connections in the load.
struct loaded_shop {
  std::unique_ptr<shop> node;
  std::array<std::uint64_t, tracing_connections> sent{};
  loop_outcome total{};  ///< of the measured turns; its CPU is a sum

  result<loop_outcome> load(const std::vector<std::string>& skus, double seconds) {
    BV_ASSIGN(auto outcome, run_http_load({node->http_port()}, tracing_connections, seconds,
                                          [&](std::uint32_t connection, std::uint64_t) {
                                            return cart_request(skus, connection, sent.at(connection)++);
                                          }));
    if (outcome.failed > 0) return check_failed(std::to_string(outcome.failed) + " requests did not return 2xx");
    return outcome;
  }

  void add(const loop_outcome& turn) {
    total.accepted += turn.accepted;
    total.seconds += turn.seconds;
    total.cpu_us_per_op += turn.cpu_us_per_op * static_cast<double>(turn.accepted);
    total.latencies_ms.insert(total.latencies_ms.end(), turn.latencies_ms.begin(), turn.latencies_ms.end());
  }
};

result<loaded_shop> open_loaded_shop(const std::string& folder, const tracing::settings& chosen) {
  auto config = quiet_config(folder);
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  config.of<tracing::settings>() = chosen;
  BV_ASSIGN(auto node, shop::open(config));
  BV_TRY(node->stock(tracing_skus, 1'000'000));
  return loaded_shop{.node = std::move(node)};
}

/// A node that drops spans does less work, so its figure would not count.
result<void> check_all_spans_exported(shop& traced, double expected_traces) {
  constexpr std::string_view sample = "\nbv_tracing_spans_exported_total{format=\"otlp\"} ";
  constexpr double patience_s = 30, sampling_slack = 20;
  const auto spans = traced.node().tracing().metrics();
  if (spans.dropped > 0) return check_failed(std::to_string(spans.dropped) + " spans were dropped");
  if (static_cast<double>(spans.finished) + sampling_slack < expected_traces)
    return check_failed("too few spans were recorded");
  for (const auto deadline = wall_seconds() + patience_s; wall_seconds() < deadline; let_pass(between_looks)) {
    BV_ASSIGN(const auto page, http_client::get({"127.0.0.1", std::to_string(traced.http_port())}, "/metrics"));
    const auto start = page.body.find(sample);
    if (start != std::string::npos &&
        std::strtod(page.body.c_str() + start + sample.size(), nullptr) >= static_cast<double>(spans.finished))
      return {};
  }
  return check_failed("the collector did not get every span");
}

result<bench_result> run_with_sample_ratio(const bench_options& options, std::string name, double sample_ratio) {
  const quick_receiver collector;
  tracing::settings exported;
  exported.sample_ratio = sample_ratio;
  exported.otlp.endpoint = "http://127.0.0.1:" + std::to_string(collector.port());
  BV_ASSIGN(auto traced, open_loaded_shop(options.folder + "/traced", exported));
  BV_ASSIGN(auto untraced, open_loaded_shop(options.folder + "/untraced", {}));
  std::vector<std::string> skus;
  for (std::uint32_t number = 0; number < tracing_skus; ++number) skus.push_back(shop::sku(number));

  const double turn_s = options.seconds / tracing_turns;
  for (auto* const side : {&untraced, &traced}) BV_TRY(side->load(skus, turn_s));  // warm-up
  // The order ABBA cancels a steady drift in the machine's speed.
  for (std::uint32_t turn = 0; turn < 2 * tracing_turns; ++turn) {
    auto& side = (turn + turn / 2) % 2 == 1 ? traced : untraced;
    BV_ASSIGN(const auto outcome, side.load(skus, turn_s));
    side.add(outcome);
  }
  auto& total = traced.total;
  BV_TRY(check_all_spans_exported(*traced.node, sample_ratio * static_cast<double>(total.accepted)));
  if (untraced.node->node().tracing().metrics().finished > 0) return check_failed("the baseline recorded spans");

  total.cpu_us_per_op /= static_cast<double>(total.accepted);
  total.p50_ms = quantile(total.latencies_ms, 0.5);
  total.p99_ms = quantile(total.latencies_ms, 0.99);
  bench_result figures{
      .name = std::move(name), .reference = "the same without tracing", .durability = "fsync", .seed = options.seed};
  fill_in(figures, total, tracing_connections);
  figures.unit = "requests/s";
  figures.reference_value = untraced.total.per_second();
  figures.ratio = figures.value / *figures.reference_value;
  figures.checks = {"every request returned 2xx", "the collector accepted every span", "the baseline recorded no span"};
  return figures;
}

}  // namespace

result<bench_result> run_tracing_sampled(const bench_options& options) {
  return run_with_sample_ratio(options, "tracing-sampled", 0.01);
}

result<bench_result> run_tracing_all(const bench_options& options) {
  return run_with_sample_ratio(options, "tracing-all", 1);
}

}  // namespace bv::bench
