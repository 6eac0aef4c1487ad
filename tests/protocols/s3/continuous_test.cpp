// covers: protocols/s3/chain_writer.cpp protocols/s3/archive_chains.cpp
#include "protocols/s3/continuous.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "protocols/s3/folder_store.hpp"
#include "tests/storage/worlds.hpp"

namespace bv::s3 {
namespace {

using std::chrono::seconds;

/// The uploader of an idle node without shards, on virtual time.
struct idle_uploader {
  storage::scratch_folder folder;
  archive backups{std::make_unique<folder_store>(folder.path), "", 1000};
  timestamp now = timestamp{} + std::chrono::days{20'000};
  std::vector<std::string> warnings;
  continuous_backup uploader{{nullptr, nullptr,
                              [this](const std::stop_token&) -> result<storage::archive_cut> {
                                return storage::archive_cut{now, {}, {}, {}};
                              }},
                             seconds{30},
                             [this](std::string_view, const error& reason) { warnings.push_back(reason.code); }};

  void run_for(seconds time, bool is_uploader = true) {
    for (const auto end = now + time; now < end; now = now + seconds{1})
      if (uploader.poll(is_uploader, now)) static_cast<void>(uploader.append(backups, {}, now));
  }
};

TEST_CASE("continuous backup: an empty archive needs a base, which is reported once and is no failure") {
  idle_uploader node;
  node.run_for(seconds{100});
  CHECK(node.uploader.status(node.now).needs_base);
  CHECK_FALSE(node.uploader.status(node.now).is_failing);
  CHECK(node.warnings == std::vector<std::string>{"backup_chain_ended"});
}

TEST_CASE("continuous backup: after a base that cannot be continued, the next one waits") {
  idle_uploader node;
  node.run_for(seconds{1});
  node.uploader.switch_to_new_base(node.backups, {}, node.now);
  node.run_for(seconds{14 * 60});
  CHECK_FALSE(node.uploader.status(node.now).needs_base);
  CHECK(node.uploader.status(node.now).is_failing);
  node.run_for(seconds{60});
  CHECK(node.uploader.status(node.now).needs_base);
}

TEST_CASE("continuous backup: an uploader lags after a minute of failures, until another node takes over") {
  idle_uploader node;
  std::filesystem::remove_all(node.folder.path);
  node.run_for(seconds{60});
  CHECK(node.uploader.status(node.now).is_failing);
  CHECK_FALSE(node.uploader.status(node.now).is_lagging);
  node.run_for(seconds{1});
  CHECK(node.uploader.status(node.now).is_lagging);
  node.run_for(seconds{1}, false);
  CHECK_FALSE(node.uploader.status(node.now).is_failing);
  CHECK(node.uploader.status(node.now).lag == duration{});
}

}  // namespace
}  // namespace bv::s3
