#include "tools/server/node/data_folder/run_marker.hpp"

#include <filesystem>
#include <fstream>

#include "tests/storage/worlds.hpp"
#include "tests/tools/server/node/kept_log.hpp"

namespace node_tests {

using namespace bv::tools;
namespace fs = std::filesystem;

namespace {

void put(const std::string& file) { std::ofstream(file) << "x"; }

/// What the log says when a run begins on a folder.
std::string beginning(const std::string& folder) {
  kept_log kept;
  const run_marker run(folder, look_at_folder(folder), kept.log());
  return kept.text();
}

}  // namespace

TEST_CASE("run marker: a run that ended by itself leaves nothing behind") {
  const bv::storage::scratch_folder folder;
  CHECK(beginning(folder.path).empty());
  CHECK(fs::is_empty(folder.path));
  CHECK(beginning(folder.path).empty());
}

TEST_CASE("run marker: after a run that was killed the next one says so, with the time of the last write") {
  const bv::storage::scratch_folder killed;
  {
    const bv::storage::scratch_folder folder;
    kept_log kept;
    const run_marker run(folder.path, {}, kept.log());
    fs::create_directory(folder.path + "/log");
    put(folder.path + "/log/1.log");
    const auto later = fs::last_write_time(folder.path + "/running") + std::chrono::hours(1);
    fs::last_write_time(folder.path + "/log/1.log", later);
    fs::copy(folder.path, killed.path, fs::copy_options::recursive);  // as the kill leaves it
    fs::last_write_time(killed.path + "/log/1.log", later);
  }
  const auto found = look_at_folder(killed.path);
  REQUIRE(found.killed_after);
  const auto in_an_hour = std::chrono::system_clock::now().time_since_epoch() + std::chrono::minutes(59);
  CHECK(found.killed_after->ns > std::chrono::duration_cast<std::chrono::nanoseconds>(in_an_hour).count());
  CHECK(beginning(killed.path) ==
        "warning node: the last run did not end cleanly last_wrote=" + to_rfc3339(*found.killed_after) + "\n");
  CHECK(beginning(killed.path).empty());
}

TEST_CASE("run marker: a new folder with other people's files is worth a warning, once") {
  const bv::storage::scratch_folder folder;
  put(folder.path + "/notes.txt");
  put(folder.path + "/.hidden");
  fs::create_directory(folder.path + "/lost+found");
  const auto said = beginning(folder.path);
  CHECK(said.starts_with("warning node: the data directory has no node data but contains other files"));
  CHECK(said.ends_with("files=notes.txt\n"));
  fs::create_directory(folder.path + "/log");  // as the store does
  CHECK(beginning(folder.path).empty());
}

}  // namespace node_tests
