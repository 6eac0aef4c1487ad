#include "tools/server/node/region/region_folder.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <utility>

#include "runtime/mirror/durable_cell.hpp"
#include "storage/backup/files.hpp"
#include "tests/storage/worlds.hpp"

namespace node_tests {

namespace {

struct region_folder_fixture {
  bv::storage::scratch_folder scratch;
  bv::storage::store_options options{.folder = scratch.path + "/data", .shards = 2};

  [[nodiscard]] std::unique_ptr<bv::runtime::region::site_folder> open() const {
    auto opened = bv::tools::open_region_folder(options);
    REQUIRE(opened);
    return *std::move(opened);
  }
  [[nodiscard]] bool has(const std::string& name) const { return std::filesystem::exists(options.folder + "/" + name); }
  [[nodiscard]] bv::bytes content_of(const std::string& name) const {
    return bv::storage::read_small_file(options.folder + "/" + name, 1024).value();
  }
};

}  // namespace

TEST_CASE("region folder: a cell keeps its last value, and only one process has the folder") {
  const region_folder_fixture f;
  CHECK_FALSE(bv::tools::has_region_folder(f.options.folder));
  auto folder = f.open();
  CHECK(folder->cell("state").read().value() == std::nullopt);
  REQUIRE(folder->cell("state").write("a longer first value"));
  REQUIRE(folder->cell("state").write("second"));
  CHECK(bv::tools::open_region_folder(f.options).error().code == "data_dir_locked");
  folder.reset();
  CHECK(bv::tools::has_region_folder(f.options.folder));
  CHECK(f.open()->cell("state").read().value() == "second");
}

TEST_CASE("region folder: with encryption at rest, cells and exports are encrypted") {
  region_folder_fixture f;
  f.options.cipher = bv::storage::cipher_of(f.scratch.path, {bv::storage::key_one});
  const auto folder = f.open();
  REQUIRE(folder->cell("backlog").write("a secret"));
  CHECK(f.content_of("region/backlog").find("secret") == bv::bytes::npos);
  CHECK(folder->cell("backlog").read().value() == "a secret");

  const std::vector<bv::bytes> chunks{"one secret\n", "another secret\n", ""};
  const auto path =
      folder->write_export("lost-1.jsonl", [&, next = std::size_t{0}]() mutable { return chunks.at(next++); });
  CHECK(path.value() == f.options.folder + "/region/lost-1.jsonl.encrypted");
  const auto file = f.content_of("region/lost-1.jsonl.encrypted");
  CHECK(file.find("secret") == bv::bytes::npos);
  CHECK(f.options.cipher->unseal(file, "").value() == "one secret\nanother secret\n");
}

TEST_CASE("region folder: a failed export leaves the previous one") {
  const region_folder_fixture f;
  const auto folder = f.open();
  bv::bytes first = "first\n";
  REQUIRE(folder->write_export("lost-1.jsonl", [&] { return std::exchange(first, {}); }));
  CHECK_FALSE(folder->write_export("lost-1.jsonl", [] { return bv::failure(bv::error_kind::internal, "broken", ""); }));
  CHECK(f.content_of("region/lost-1.jsonl") == "first\n");
}

TEST_CASE("region folder: a log is set aside once") {
  const region_folder_fixture f;
  const auto folder = f.open();
  REQUIRE(folder->open_main().value().close());
  REQUIRE(folder->set_log_aside("log-1"));
  CHECK(f.has("region/log-1/CURRENT"));
  CHECK_FALSE(f.has("log"));
  CHECK_FALSE(f.has("derived"));
  REQUIRE(folder->open_main().value().close());
  REQUIRE(folder->set_log_aside("log-1"));
  CHECK(f.has("log/CURRENT"));
}

}  // namespace node_tests
