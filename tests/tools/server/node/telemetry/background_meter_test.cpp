#include "tools/server/node/telemetry/background_meter.hpp"

#include <doctest/doctest.h>
#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "protocols/cluster/certificates/certificates.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "runtime/clock.hpp"
#include "tests/storage/rocks/damage.hpp"
#include "tools/server/node/telemetry/process_meter.hpp"
#include "tools/server/program/whole_program.hpp"

namespace node_tests {

using namespace bv;
using namespace bv::tools;

namespace {

constexpr std::uint64_t kib = 1024;

void write_file(const std::string& path, std::size_t size_bytes) {
  std::filesystem::create_directories(std::filesystem::path(path).parent_path());
  std::ofstream file(path);
  file << std::string(size_bytes, 'x');
}

/// Shards 2 and 3 have events. Each happened as many nanoseconds after 1970 as its offset says, ten in a page.
class dated_log final : public runtime::event_log {
 public:
  std::uint64_t committed = 0, dropped = 0;
  int reads = 0;
  std::uint16_t shard_count() const override { return 4; }
  using event_log::read;
  result<runtime::event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t,
                                   std::span<const runtime::event_interest>) override {
    ++reads;
    runtime::event_page page{.events = {}, .through = storage::event_offset{std::min(after.value + 10, committed)}};
    for (auto at = std::max(after.value, dropped) + 1; at <= page.through.value; ++at)
      page.events.push_back(
          {.shard = shard, .offset = storage::event_offset{at}, .at = timestamp{static_cast<std::int64_t>(at)}});
    return page;
  }
  storage::event_offset end(storage::shard_id shard) const override {
    return storage::event_offset{shard.value < 2 ? 0 : committed};
  }
  result<std::vector<runtime::logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override {
    return {};
  }
  std::shared_ptr<void> follow(growth_handler) override { return {}; }
};

struct metered_node {
  metered_node() { node.must_open(); }
  [[nodiscard]] background_readings first_look(node_config config) {
    config.node.data_dir = node.folder.path;
    const background_meter meter(config.node.data_dir, certificates_of(config, whole_program()),
                                 oldest_event(*node.now.log, log));
    while (!meter.read()) std::this_thread::yield();
    return *meter.read();
  }
  storage::node node;
  dated_log log;
};

}  // namespace

TEST_CASE("background meter: a folder's files are measured by part, and once if they have two names") {
  const storage::scratch_folder folder;
  write_file(folder.path + "/log/1.log", 64 * kib);
  write_file(folder.path + "/derived/1.sst", 128 * kib);
  write_file(folder.path + "/backups/monday/own", 256 * kib);
  std::filesystem::create_hard_link(folder.path + "/log/1.log", folder.path + "/backups/monday/1.log");
  for (const auto& path : {folder.path, folder.path + "/"}) {
    const auto seen = measure_folder(path);
    const auto all = seen.at("log") + seen.at("derived") + seen.at("other");
    CHECK(seen.size() == 3);
    CHECK(all >= 448 * kib);
    CHECK(all < 512 * kib);
    CHECK(seen.at("derived") >= 128 * kib);
    CHECK(seen.at("derived") < 192 * kib);
  }
  CHECK(measure_folder(folder.path + "/nothing").at("log") == 0);
}

TEST_CASE("background meter: the oldest event is the first that was not dropped") {
  metered_node f;
  oldest_event oldest(*f.node.now.log, f.log);
  CHECK_FALSE(oldest.find());
  f.log.committed = 1000;
  CHECK(oldest.find() == timestamp{1});
  f.log.dropped = 35;
  CHECK(oldest.find() == timestamp{36});
  f.log.reads = 0;
  CHECK(oldest.find() == timestamp{36});
  CHECK(f.log.reads == 2);
  f.log.dropped = 400;
  for (int look = 0; look < 3; ++look) oldest.find();
  CHECK(oldest.find() == timestamp{401});
  f.log.dropped = 1000;
  for (int look = 0; look < 4; ++look) oldest.find();
  CHECK_FALSE(oldest.find());
}

TEST_CASE("background meter: one look finds room, files, and when certificates end") {
  metered_node f;
  f.log.committed = 1;
  const auto now = runtime::system_clock().now();
  const auto ca = f.node.folder.path + "/ca";
  REQUIRE(cluster::make_authority({.folder = ca}, now));
  const auto issued = cluster::issue_certificate({.authority = ca, .node = "a", .out = ca, .days = 7}, now);
  REQUIRE(issued);
  write_file(ca + "/rubbish", 10);
  node_config config;
  config.cluster.certificate = issued->certificate_file;
  config.cluster.authority = ca + "/none";
  config.of<rpc::settings>().certificate = ca + "/rubbish";
  const auto seen = f.first_look(config);
  CHECK(seen.certificates_end == std::map<std::string, timestamp>{{"cluster", issued->facts.not_after}});
  CHECK(seen.disk_bytes > 0);
  CHECK(seen.disk_free_bytes <= seen.disk_bytes);
  CHECK(seen.folder_bytes.at("log") > 0);
  CHECK(seen.oldest_event == timestamp{1});
  CHECK(seen.open_files > 3);
  CHECK(now - seen.process_start < std::chrono::hours{1});
}

TEST_CASE("process meter: tells what this process takes") {
  const auto before = count_open_files();
  const int file = ::open("/dev/null", O_RDONLY);
  CHECK(count_open_files() == before + 1);
  ::close(file);
  const auto seen = read_process();
  CHECK(seen.cpu_seconds > 0);
  CHECK(seen.resident_bytes > 1000 * kib);
  CHECK(seen.virtual_bytes >= seen.resident_bytes);
  CHECK(seen.files_max >= before);
  const auto age = runtime::system_clock().now() - process_start();
  CHECK(age >= std::chrono::seconds{-1});
  CHECK(age < std::chrono::hours{1});
}

}  // namespace node_tests
