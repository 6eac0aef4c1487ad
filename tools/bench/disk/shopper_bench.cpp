// What shoppers write to the log, and to an incremental backup.
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <utility>

#include "tools/bench/disk/disk_bench.hpp"
#include "tools/bench/disk/disk_node.hpp"
#include "tools/bench/disk/varied_shop.hpp"
#include "tools/bench/harness/bench_nodes.hpp"

namespace bv::bench {
namespace {

/// Of the child processes that have ended.
double ended_children_cpu_seconds() {
  rusage usage{};
  ::getrusage(RUSAGE_CHILDREN, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

class disk_shop {
 public:
  static result<disk_shop> open(const std::string& folder, const std::string& tables, std::uint64_t seed) {
    BV_ASSIGN(auto node, disk_node::start(folder, varied_shop::tables + tables));
    disk_shop shop(std::move(node), seed);
    BV_TRY(shop.clients_.stock());
    return shop;
  }

  disk_node& node() { return node_; }

  result<void> serve(std::uint64_t shoppers) {
    constexpr std::uint32_t client_count = 16;
    BV_TRY(clients_.serve(shoppers, client_count));
    return clients_.await_readers();
  }

 private:
  disk_shop(disk_node node, std::uint64_t seed) : node_(std::move(node)), clients_({node_.port()}, seed) {}

  disk_node node_;
  varied_shop clients_;
};

/// What the shoppers of one data format have cost, from the stocked shop to the end of a clean stop.
struct shopper_costs {
  double log_bytes = 0, cpu_seconds = 0;
};

result<shopper_costs> restart_stocked(disk_node& node) {
  BV_TRY(node.stop());
  const auto log_bytes = static_cast<double>(node.file_bytes("log"));
  BV_TRY(node.restart());
  return shopper_costs{log_bytes, cpu_seconds_of(node.process().pid())};
}

result<shopper_costs> stop_and_subtract(disk_node& node, const shopper_costs& before) {
  const auto others_cpu_seconds = ended_children_cpu_seconds();
  BV_TRY(node.stop());
  return shopper_costs{static_cast<double>(node.file_bytes("log")) - before.log_bytes,
                       ended_children_cpu_seconds() - others_cpu_seconds - before.cpu_seconds};
}

/// The bytes that one `bv admin backup --incremental` has written.
result<double> back_up_incrementally(disk_node& node, const std::string& archive, bool expects_increment) {
  BV_ASSIGN(const auto output,
            processes::run_program({.arguments = {"admin", "backup", "--data-dir", node.process().data_dir(), "--to",
                                                  archive, "--incremental", "--json"}}));
  boost::system::error_code failed;
  const auto report = boost::json::parse(output.substr(std::min(output.find('{'), output.size())), failed);
  const auto* const written = report.find_pointer("/written_bytes", failed);
  const auto* const is_increment = report.find_pointer("/incremental", failed);
  if (!written || !written->is_number() || !is_increment || *is_increment != expects_increment)
    return check_failed("unexpected output of a backup: " + output);
  return written->to_number<double>();
}

}  // namespace

result<bench_result> run_disk_log(const bench_options& options) {
  constexpr std::uint64_t rounds = 12;
  const auto turn = std::max<std::uint64_t>(4, options.scale / 2000), shoppers = rounds * turn;
  BV_ASSIGN(auto current, disk_shop::open(options.folder + "/current", "", options.seed));
  BV_ASSIGN(auto plain, disk_shop::open(options.folder + "/plain", "[storage]\nformat = 1\n", options.seed));
  BV_ASSIGN(const auto current_before, restart_stocked(current.node()));
  BV_ASSIGN(const auto plain_before, restart_stocked(plain.node()));
  // In turns, so that a change of the machine's speed affects both.
  for (std::uint64_t round = 0; round < rounds; ++round) {
    BV_TRY((round % 2 == 0 ? current : plain).serve(turn));
    BV_TRY((round % 2 == 0 ? plain : current).serve(turn));
  }
  BV_ASSIGN(const auto costs, stop_and_subtract(current.node(), current_before));
  BV_ASSIGN(const auto plain_costs, stop_and_subtract(plain.node(), plain_before));

  const auto count = static_cast<double>(shoppers);
  bench_result report{.name = "disk-log",
                      .value = costs.log_bytes / count,
                      .unit = "bytes/shopper",
                      .reference = "the same with data format 1",
                      .reference_value = plain_costs.log_bytes / count,
                      .ratio = costs.log_bytes / plain_costs.log_bytes,
                      .cpu_us_per_op = costs.cpu_seconds * 1e6 / count,
                      .durability = "fsync",
                      .seed = options.seed};
  report.curves = {{"log", "bytes/shopper", "data format", {{1, *report.reference_value}, {2, report.value}}},
                   {"CPU of the node",
                    "us/shopper",
                    "data format",
                    {{1, plain_costs.cpu_seconds * 1e6 / count}, {2, *report.cpu_us_per_op}}}};
  report.checks = {fmt::format("all {} orders were paid on both nodes, and both stopped cleanly", shoppers)};
  return report;
}

result<bench_result> run_disk_backup(const bench_options& options) {
  const auto added = std::max<std::uint64_t>(1, options.scale / 25'000), shoppers = 100 * added;
  const auto archive = std::filesystem::absolute(options.folder + "/archive").string();
  BV_ASSIGN(auto shop, disk_shop::open(options.folder + "/node", "", options.seed));
  BV_TRY(shop.serve(shoppers));
  BV_ASSIGN(const auto first_bytes, back_up_incrementally(shop.node(), archive, false));
  BV_TRY(shop.serve(added));
  BV_ASSIGN(const auto second_bytes, back_up_incrementally(shop.node(), archive, true));
  BV_TRY(shop.node().stop());
  bench_result report{.name = "disk-backup",
                      .value = second_bytes,
                      .unit = "bytes",
                      .reference = "the first backup",
                      .reference_value = first_bytes,
                      .ratio = second_bytes / first_bytes,
                      .durability = "fsync",
                      .seed = options.seed};
  report.checks = {fmt::format("a full backup after {} paid orders, and an increment after {} more", shoppers, added)};
  return report;
}

}  // namespace bv::bench
