#include "protocols/s3/folder_store.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "tests/storage/worlds.hpp"

namespace bv::s3 {
namespace {

TEST_CASE("folder store: an object appears only when its upload is complete") {
  const storage::scratch_folder folder;
  folder_store store(folder.path);
  const auto upload = store.start_upload("a/log/file").value();
  REQUIRE(store.put_part(upload, 1, "first "));
  REQUIRE(store.put_part(upload, 2, "second"));
  CHECK(store.get("a/log/file").error().kind == error_kind::not_found);
  REQUIRE(store.complete_upload(upload, {}, 12));
  CHECK(store.get_range("a/log/file", 6, 100).value() == "second");
  CHECK(store.get_range("a/log/file", 50, 1).value().empty());
  CHECK(store.list_folders("").value() == std::vector<std::string>{"a"});
}

TEST_CASE("folder store: deleting the listed objects leaves neither drafts nor directories") {
  const storage::scratch_folder folder;
  folder_store store(folder.path);
  REQUIRE(store.put("a/manifest.json", "{}"));
  REQUIRE(store.start_upload("a/log/file"));
  for (const auto objects = store.list_objects("a/").value(); const auto& object : objects)
    REQUIRE(store.remove(object.key));
  CHECK(std::filesystem::is_empty(folder.path));
}

TEST_CASE("folder store: a missing directory is a failure, and is neither created nor taken for an empty archive") {
  const storage::scratch_folder folder;
  folder_store store(folder.path + "/unmounted");
  CHECK(store.put("a/file", "content").error().code == "disk_failed");
  CHECK(store.get("a/file").error().kind == error_kind::unavailable);
  CHECK_FALSE(store.list_objects("a/"));
  CHECK(std::filesystem::is_empty(folder.path));
}

}  // namespace
}  // namespace bv::s3
