#include "tools/server/node/telemetry/metrics.hpp"

#include <doctest/doctest.h>

#include "base/version.hpp"

namespace node_tests {

using namespace bv;
using namespace bv::tools;

namespace {

/// Of four shards, this node leads the first ones.
class led_log final : public runtime::event_log {
 public:
  std::uint16_t led = 0;
  std::uint16_t shard_count() const override { return 4; }
  using event_log::read;
  result<runtime::event_page> read(storage::shard_id, storage::event_offset, std::size_t,
                                   std::span<const runtime::event_interest>) override {
    return {};
  }
  storage::event_offset end(storage::shard_id) const override { return {}; }
  bool led_here(storage::shard_id shard) const override { return shard.value < led; }
  result<std::vector<runtime::logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override {
    return {};
  }
  std::shared_ptr<void> follow(growth_handler) override { return {}; }
};

struct page_of_a_node {
  led_log log;
  runtime::cluster_status cluster;
  runtime::ephemeral_counts ephemeral;
  std::optional<background_readings> background;

  [[nodiscard]] std::string text() const {
    const runtime::node_metrics runtime{.ephemeral = ephemeral};
    const bv::runtime::system_clock time;
    bv::runtime::flight_recorder flight(time);
    const commit_meter commits(flight);
    const sagas::engine_parts sagas;
    return "\n" + render_metrics(
                      {.runtime = runtime,
                       .cluster = cluster,
                       .events = log,
                       .commits = commits,
                       .sagas = sagas,
                       .protocols = [](edge::metrics& page) { page.gauge("toy_clients_open", "Open connections.", 3); },
                       .process = {.cpu_seconds = 1.5, .files_max = 1024},
                       .background = background});
  }
  [[nodiscard]] bool says(const std::string& line) const {
    return text().find("\n" + line + "\n") != std::string::npos;
  }
};

/// Led by `leader`, who knows of node 2 and 3 that they are behind.
runtime::shard_status led_by(std::uint64_t leader, std::uint64_t behind_2 = 0, std::uint64_t behind_3 = 0) {
  runtime::shard_status shard{.leader = runtime::node_id{leader}};
  if (leader == 1)
    shard.followers = {
        {runtime::node_id{1}, true, 0}, {runtime::node_id{2}, true, behind_2}, {runtime::node_id{3}, false, behind_3}};
  return shard;
}

}  // namespace

TEST_CASE("metrics: ephemeral messages are counted by outcome") {
  page_of_a_node node;
  node.ephemeral = {.published = 1, .sent = 2, .delivered = 3, .dropped = 4, .subscriptions = 5};
  CHECK(node.says(R"(bv_ephemeral_messages_total{outcome="published"} 1)"));
  CHECK(node.says(R"(bv_ephemeral_messages_total{outcome="sent"} 2)"));
  CHECK(node.says(R"(bv_ephemeral_messages_total{outcome="delivered"} 3)"));
  CHECK(node.says(R"(bv_ephemeral_messages_total{outcome="dropped"} 4)"));
  CHECK(node.says("bv_ephemeral_subscriptions 5"));
}

TEST_CASE("metrics: a node alone leads what it serves") {
  page_of_a_node node;
  CHECK(node.says("bv_shards_led 0"));
  CHECK(node.says("bv_shards_without_leader 4"));
  node.log.led = 4;
  CHECK(node.says("bv_shards_led 4"));
  CHECK(node.says("bv_shards_without_leader 0"));
  CHECK(node.text().find("\nbv_member_reached{") == std::string::npos);
}

TEST_CASE("metrics: a node of a cluster tells whom it reaches, and how far they are behind in what it leads") {
  page_of_a_node node;
  node.log.led = 2;
  node.cluster.members = std::make_shared<const runtime::membership::view>();
  node.cluster.nodes = {{runtime::node_id{1}, "a", "", true, true},
                        {runtime::node_id{2}, "b", "", false, true},
                        {runtime::node_id{3}, "c", "", false, false}};
  node.cluster.shards = {led_by(1, 0, 30), led_by(1, 2, 12), led_by(2), led_by(0)};
  CHECK(node.says("bv_shards_led 2"));
  CHECK(node.says("bv_shards_without_leader 1"));
  CHECK(node.says("bv_member_reached{member=\"a\"} 1"));
  CHECK(node.says("bv_member_reached{member=\"c\"} 0"));
  CHECK(node.says("bv_follower_lag_batches{member=\"b\"} 2"));
  CHECK(node.says("bv_follower_lag_batches{member=\"c\"} 42"));
  CHECK(node.text().find("bv_follower_lag_batches{member=\"a\"}") == std::string::npos);
}

TEST_CASE("metrics: a protocol's own stand among the others, under its name") {
  CHECK(page_of_a_node().says("bv_toy_clients_open 3"));
}

TEST_CASE("metrics: the process has the names that it has everywhere, and the program says which it is") {
  page_of_a_node node;
  CHECK(node.says("process_cpu_seconds_total 1.5"));
  CHECK(node.says("process_max_fds 1024"));
  CHECK(node.text().find("\nbv_build_info{version=\"" BV_VERSION "\",data_format=\"") != std::string::npos);
}

TEST_CASE("metrics: what takes time to find out is left out until it is known") {
  page_of_a_node node;
  CHECK(node.text().find("bv_disk_free_bytes") == std::string::npos);
  node.background = {.process_start = timestamp{2'000'000'000},
                     .open_files = 7,
                     .disk_bytes = 100,
                     .disk_free_bytes = 40,
                     .folder_bytes = {{"log", 5}}};
  CHECK(node.says("process_open_fds 7"));
  CHECK(node.says("process_start_time_seconds 2"));
  CHECK(node.says("bv_disk_size_bytes 100"));
  CHECK(node.says("bv_disk_free_bytes 40"));
  CHECK(node.says("bv_data_folder_bytes{part=\"log\"} 5"));
  CHECK(node.text().find("\nbv_oldest_event_timestamp_seconds") == std::string::npos);
  node.background->oldest_event = timestamp{1'790'000'000'500'000'000};
  node.background->certificates_end = {{"rpc", timestamp{1'790'000'000'000'000'000}}};
  CHECK(node.says("bv_oldest_event_timestamp_seconds 1790000000.5"));
  CHECK(node.says("bv_certificate_end_timestamp_seconds{certificate=\"rpc\"} 1790000000"));
}

}  // namespace node_tests
