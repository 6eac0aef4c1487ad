// What people notice while a node that has lost its folder is given everything
// anew: p99 of three nodes' answers without, and while a leader feeds a gibibyte to
// the third. It serves nobody meanwhile; the load goes to the other two both times.
// A busy machine causes elections, so each request has an idempotency key and is retried.
#include <filesystem>
#include <future>
#include <random>

#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

/// With the default scale of a million: 1 GiB.
constexpr double bytes_of_log_per_scale = 1073.741824;
constexpr std::size_t description_size = 4000;  // the contract's limit
constexpr std::uint32_t filling_connections = 64, measured_connections = 8;
constexpr double fill_slice_seconds = 2, load_slice_seconds = 1, fill_seconds_max = 900, transfer_seconds_max = 900;
constexpr milliseconds waits_within{60'000}, whole_within{120'000};

double bytes_of_log(const processes::node_process& node) {
  double sum = 0;
  std::error_code gone;  // RocksDB removes files as we look
  for (fs::directory_iterator at(node.data_dir() + "/log", gone), end; !gone && at != end; at.increment(gone)) {
    const auto size = at->file_size(gone);
    sum += gone ? 0 : static_cast<double>(size);
    gone.clear();
  }
  return sum;
}

/// The log compresses repeated text to almost nothing, so it would not grow.
std::string random_description(std::uint64_t seed) {
  std::mt19937_64 generator(seed);
  std::uniform_int_distribution<int> letter('a', 'z');
  std::string text(description_size, ' ');
  for (auto& one : text) one = static_cast<char>(letter(generator));
  return text;
}

/// Puts goods with long descriptions into the catalogue until the log of each node has that size.
result<void> fill(bench_nodes& world, double bytes_wanted) {
  const auto product = [&](std::uint32_t connection, std::uint64_t count) {
    const auto sku = "FILL-" + std::to_string(connection) + "-" + std::to_string(count);
    const auto description = random_description(count * filling_connections + connection);
    auto request = http_request("POST /api/catalog/products", "keeper",
                                R"({"sku":")" + sku + R"(","name":"Filling","category":"filling","description":")" +
                                    description + R"(","price":{"minor":1250,"currency":"USD"},"initialStock":1})");
    return with_idempotency_key(std::move(request), sku);
  };
  std::uint64_t sent = 0;
  const auto until = wall_seconds() + fill_seconds_max;
  while (bytes_of_log(world.nodes()[0]) < bytes_wanted) {
    if (wall_seconds() > until)
      return failure(error_kind::timeout, "not_filled", "the log did not grow to its size in time");
    const auto first = sent;
    BV_ASSIGN(const auto done,
              run_http_load(
                  world.ports(), filling_connections, fill_slice_seconds,
                  [&](auto connection, auto count) { return product(connection, first + count); }, retrying_http()));
    BV_TRY(check_responses(done));
    sent += done.accepted;
  }
  return {};
}

/// An operator's command at the first node.
result<void> operate(bench_nodes& world, std::vector<std::string> words) {
  std::vector<std::string> all{"admin", "--data-dir", world.nodes()[0].data_dir()};
  all.insert(all.end(), words.begin(), words.end());
  return processes::run_program({.arguments = std::move(all)}).map([](const std::string&) {});
}

struct measured {
  std::vector<float> latencies_ms;
  double seconds = 0;
  std::uint64_t retries = 0;
};

result<void> add_load(bench_nodes& world, const std::vector<std::uint16_t>& ports, double seconds, std::uint64_t& count,
                      measured& to) {
  const auto next = [&](std::uint32_t connection, std::uint64_t number) {
    return with_idempotency_key(cart_request(world.skus(), connection, count + number), std::to_string(count + number));
  };
  BV_ASSIGN(auto seen, run_http_load(ports, measured_connections, seconds, next, retrying_http()));
  count += seen.accepted;
  BV_TRY(check_responses(seen));
  to.retries += seen.retries;
  to.latencies_ms.insert(to.latencies_ms.end(), seen.latencies_ms.begin(), seen.latencies_ms.end());
  to.seconds += seen.seconds;
  return {};
}

/// Again, until it does: a node that has just started is not heard of at once.
result<void> replace(bench_nodes& world, const std::string& name) {
  const auto until = wall_seconds() + std::chrono::duration<double>(waits_within).count();
  for (;;) {
    auto done = operate(world, {"replace", name, "--json"});
    if (done || wall_seconds() > until || done.error().message.find("not_waiting") == std::string::npos) return done;
    let_pass(between_looks);
  }
}

}  // namespace

result<bench_result> run_cluster_transfer(const bench_options& options) {
  bench_result said{.name = "cluster-transfer",
                    .unit = "ms",
                    .reference = "p99 without a transfer",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/nodes", cluster_size, cluster_shards));
  BV_TRY(fill(*world, static_cast<double>(options.scale) * bytes_of_log_per_scale));
  BV_TRY(world->events_at_rest());
  auto& lost = world->nodes()[cluster_size - 1];
  auto ports = world->ports();
  ports.pop_back();
  lost.kill();
  fs::remove_all(lost.data_dir());
  BV_TRY(world->leaders());
  const auto moved_bytes = bytes_of_log(world->nodes()[0]);

  std::uint64_t count = 0;
  measured warm, normal, during;
  BV_TRY(add_load(*world, ports, std::max(load_slice_seconds, options.seconds / 5), count, warm));
  BV_TRY(add_load(*world, ports, options.seconds, count, normal));
  BV_TRY(lost.start());
  auto replaced = std::async(std::launch::async, [&] { return replace(*world, lost.name()); });
  const auto began = wall_seconds();
  while (replaced.wait_for(milliseconds{0}) != std::future_status::ready &&
         wall_seconds() < began + transfer_seconds_max)
    BV_TRY(add_load(*world, ports, load_slice_seconds, count, during));
  const auto transfer_took = wall_seconds() - began;
  BV_TRY(replaced.get());
  BV_TRY(lost.wait_until_ready(whole_within));
  BV_TRY(world->events_at_rest());
  if (bytes_of_log(lost) < moved_bytes / 2)
    return check_failed("the replaced node's log is much smaller than the others'");

  said.p50_ms = quantile(during.latencies_ms, 0.5);
  said.p99_ms = quantile(during.latencies_ms, 0.99);
  said.value = *said.p99_ms;
  said.reference_value = quantile(normal.latencies_ms, 0.99);
  said.ratio = said.value / *said.reference_value;
  said.in_flight = measured_connections;
  said.checks = {std::to_string(static_cast<std::uint64_t>(moved_bytes / 1e6)) + " MB of log came back within " +
                     std::to_string(static_cast<std::uint64_t>(transfer_took + 0.5)) +
                     " s, and all nodes have the same events",
                 "every request returned 2xx; the latencies include " +
                     std::to_string(normal.retries + during.retries) + " retries"};
  BV_TRY(world->stop());
  return said;
}

}  // namespace bv::bench
