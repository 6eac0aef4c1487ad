#include "tools/bench/disk/disk_node.hpp"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <limits>
#include <utility>

#include "storage/store.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

constexpr std::chrono::minutes disk_node_wait_max{1};

std::uint64_t bytes_below(const std::string& folder) {
  std::uint64_t sum = 0;
  for (const auto& file : std::filesystem::recursive_directory_iterator(folder))
    if (file.is_regular_file()) sum += file.file_size();
  return sum;
}

}  // namespace

result<disk_node> disk_node::start(const std::string& folder, std::string tables, bool has_sample_data) {
  BV_ASSIGN(auto nodes, processes::process_cluster::make({.folder = folder,
                                                          .program = {},
                                                          .names = {"a"},
                                                          .shards = cluster_shards,
                                                          .replicas = 1,
                                                          .sample_data = has_sample_data,
                                                          .log_level = "warning",
                                                          .tables = std::move(tables)}));
  BV_TRY(nodes.start(disk_node_wait_max));
  return disk_node(std::move(nodes));
}

result<void> disk_node::stop() { return nodes_.stop(disk_node_wait_max); }

result<void> disk_node::restart() { return nodes_.start(disk_node_wait_max); }

std::uint64_t disk_node::file_bytes(const std::string& part) { return bytes_below(process().data_dir() + "/" + part); }

result<std::uint64_t> disk_node::stop_and_compact() {
  BV_TRY(stop());
  return compact_data_dir(process().data_dir(), cluster_shards);
}

result<std::uint64_t> compact_data_dir(const std::string& data_dir, std::uint16_t shards) {
  // The second opening replaces RocksDB's manifests, which list every flush and compaction since the first.
  for (const bool rewrites : {true, false}) {
    BV_ASSIGN(auto store, storage::open_rocks_store({.folder = data_dir, .shards = shards, .catches_up = false}));
    if (rewrites) BV_TRY(store.log->scrub().and_then([&] { return store.derived->scrub(); }));
    BV_TRY(store.close());
  }
  return bytes_below(data_dir + "/log") + bytes_below(data_dir + "/derived");
}

result<void> disk_node::send(std::uint64_t count, std::uint32_t connections,
                             const std::function<std::string(std::uint64_t)>& request) {
  std::uint64_t sent = 0;
  const auto next = [&](std::uint32_t, std::uint64_t) { return sent < count ? request(sent++) : ""; };
  BV_ASSIGN(const auto outcome, run_http_load({port()}, connections, std::numeric_limits<double>::infinity(), next));
  return check_responses(outcome);
}

result<void> poll_until(std::uint16_t port, const std::string& request,
                        const std::function<bool(std::string_view)>& is_done) {
  bool done = false;
  std::string last;
  auto form = plain_http();
  form.on_response = [&](std::uint32_t, std::string_view response, float) {
    last = response;
    done = is_done(response);
    if (!done) let_pass(between_looks);
  };
  const auto next = [&](std::uint32_t, std::uint64_t) { return done ? "" : request; };
  BV_TRY(run_http_load({port}, 1, std::chrono::duration<double>(disk_node_wait_max).count(), next, form));
  if (done) return {};
  return check_failed(request.substr(0, request.find(" HTTP/")) + " did not give the expected response, but: " + last);
}

std::string random_uuid(runtime::random_source& random) {
  const auto high = random.next(), low = random.next();
  return fmt::format("{:08x}-{:04x}-4{:03x}-a{:03x}-{:012x}", high >> 32, (high >> 16) & 0xffff, high & 0xfff,
                     low >> 52, low & 0xffff'ffff'ffff);
}

}  // namespace bv::bench
