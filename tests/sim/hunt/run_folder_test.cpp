#include "sim/hunt/run_folder.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace sim_hunt_tests {

using bv::sim::run_folder;

TEST_CASE("run folder: each is new, and gone with what is in it") {
  const run_folder parent("");
  std::string first;
  {
    const run_folder one(parent.path()), other(parent.path());
    first = one.path();
    CHECK(first != other.path());
    CHECK(std::filesystem::path(first).parent_path() == parent.path());
    std::ofstream(first + "/file") << "text";
    CHECK(std::filesystem::exists(first + "/file"));
  }
  CHECK_FALSE(std::filesystem::exists(first));
}

TEST_CASE("run folder: where there can be none its path is empty") {
  CHECK(run_folder("/nowhere/at/all").path().empty());
}

TEST_CASE("run folder: a missing temporary directory gives no folder, and the error names TMPDIR") {
  const auto usual = std::filesystem::temp_directory_path();
  ::setenv("TMPDIR", "/nowhere/at/all", 1);
  std::string path = "unset";
  CHECK_NOTHROW(path = run_folder("").path());
  ::setenv("TMPDIR", usual.c_str(), 1);
  CHECK(path.empty());
  CHECK(bv::sim::no_folder_in("").context == "TMPDIR");
}

}  // namespace sim_hunt_tests
