// What tracing costs: the load of `http` on a node that exports its spans by OTLP, in turns with a node that records none.
// The clients and the collector run in the same process, and their CPU is counted.
//
// The cost of sampling 1% is below the variation between two runs. So the nodes alternate in short turns, in the order ABBA,
// which cancels a drift in the machine's speed. A stall of the disk or a compaction affects one side of a round, so the
// throughput is that of the middle half of the rounds, sorted by their ratio.
#include <algorithm>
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

constexpr std::uint32_t tracing_connections = 64, tracing_skus = 200;
constexpr double tracing_turn_s = 0.1, export_patience_s = 30;

/// A node and the position of each of its connections in the load.
struct loaded_shop {
  std::unique_ptr<shop> node;
  std::array<std::uint64_t, tracing_connections> sent{};

  /// The turn lasts until no full batch is queued. Otherwise the export would use the other node's time.
  result<loop_outcome> take_turn(double seconds) {
    std::vector<std::string> skus(tracing_skus);
    for (std::uint32_t number = 0; number < tracing_skus; ++number) skus[number] = shop::sku(number);
    BV_ASSIGN(auto turn, run_http_load({node->http_port()}, tracing_connections, seconds,
                                       [&](std::uint32_t connection, std::uint64_t) {
                                         return cart_request(skus, connection, sent.at(connection)++);
                                       }));
    if (turn.failed > 0) return check_failed(std::to_string(turn.failed) + " requests did not return 2xx");
    const auto load_end = wall_seconds();
    while (node->node().tracing().metrics().queued >= tracing::settings{}.batch_spans_max) {
      if (wall_seconds() > load_end + export_patience_s) return check_failed("the export has stopped");
      let_pass(std::chrono::microseconds{100});
    }
    turn.seconds += wall_seconds() - load_end;
    return turn;
  }
};

/// Adds all but the latencies.
void add_turn(loop_outcome& total, const loop_outcome& turn) {
  total.accepted += turn.accepted;
  total.seconds += turn.seconds;
  total.cpu_us_per_op += (turn.cpu_us_per_op - total.cpu_us_per_op) * static_cast<double>(turn.accepted) /
                         static_cast<double>(total.accepted);
}

struct tracing_round {
  loop_outcome traced, untraced;

  [[nodiscard]] double ratio() const { return traced.per_second() / untraced.per_second(); }
};

tracing_round sum_of_middle_half(std::vector<tracing_round> rounds) {
  std::ranges::sort(rounds, {}, &tracing_round::ratio);
  tracing_round total;
  for (auto i = rounds.size() / 4; i < rounds.size() - rounds.size() / 4; ++i) {
    add_turn(total.traced, rounds[i].traced);
    add_turn(total.untraced, rounds[i].untraced);
  }
  return total;
}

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
  constexpr double sampling_slack = 20;
  const auto spans = traced.node().tracing().metrics();
  if (spans.dropped > 0) return check_failed(std::to_string(spans.dropped) + " spans were dropped");
  if (static_cast<double>(spans.finished) + sampling_slack < expected_traces)
    return check_failed("too few spans were recorded");
  for (const auto deadline = wall_seconds() + export_patience_s; wall_seconds() < deadline; let_pass(between_looks)) {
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

  for (auto* const side : {&untraced, &traced}) BV_TRY(side->take_turn(options.seconds / 10));  // warm-up
  std::vector<tracing_round> rounds(static_cast<std::size_t>(std::max(options.seconds / (2 * tracing_turn_s), 1.0)));
  const double turn_s = options.seconds / static_cast<double>(2 * rounds.size());
  std::vector<float> latencies_ms;  // of all traced requests
  for (auto& round : rounds) {
    for (const bool is_traced : {false, true, true, false}) {
      BV_ASSIGN(const auto turn, (is_traced ? traced : untraced).take_turn(turn_s));
      add_turn(is_traced ? round.traced : round.untraced, turn);
      if (is_traced) latencies_ms.insert(latencies_ms.end(), turn.latencies_ms.begin(), turn.latencies_ms.end());
    }
  }
  BV_TRY(check_all_spans_exported(*traced.node, sample_ratio * static_cast<double>(latencies_ms.size())));
  if (untraced.node->node().tracing().metrics().finished > 0) return check_failed("the baseline recorded spans");

  auto total = sum_of_middle_half(std::move(rounds));
  total.traced.p50_ms = quantile(latencies_ms, 0.5);
  total.traced.p99_ms = quantile(latencies_ms, 0.99);
  bench_result figures{
      .name = std::move(name), .reference = "the same without tracing", .durability = "fsync", .seed = options.seed};
  fill_in(figures, total.traced, tracing_connections);
  figures.unit = "requests/s";
  figures.reference_value = total.untraced.per_second();
  figures.ratio = total.ratio();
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
