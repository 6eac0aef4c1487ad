#include "tools/repl/terminal/history_file.hpp"

#include <doctest/doctest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace repl_terminal_tests {

using namespace bv::repl;

namespace {

struct scratch {
  std::string folder = std::filesystem::temp_directory_path().string() + "/bv-history-" + std::to_string(::getpid());
  std::string path = folder + "/state/bv/history";
  ~scratch() { std::filesystem::remove_all(folder); }
};

}  // namespace

TEST_CASE("history: what was typed is there in the next session, line breaks and backslashes too") {
  const scratch at;
  CHECK(history_file(at.path).load().empty());
  REQUIRE(history_file(at.path).append("cart(\"alice\").state"));
  REQUIRE(history_file(at.path).append("for i = 1, 2 do\n  print(\"\\n\")\nend"));
  CHECK(history_file(at.path).load() ==
        std::vector<std::string>{"cart(\"alice\").state", "for i = 1, 2 do\n  print(\"\\n\")\nend"});
}

TEST_CASE("history: only its owner can read it, and a line that begins with a space is not kept") {
  const scratch at;
  REQUIRE(history_file(at.path).append("x = 1"));
  REQUIRE(history_file(at.path).append(" password = \"…\""));
  struct stat about {};
  REQUIRE(::stat(at.path.c_str(), &about) == 0);
  CHECK((about.st_mode & 0777) == 0600);
  CHECK(history_file(at.path).load().size() == 1);
}

TEST_CASE("history: it is bounded, the newest entries stay") {
  const scratch at;
  REQUIRE(history_file(at.path).append("0"));
  std::ofstream more(at.path, std::ios::app);
  for (std::size_t i = 1; i < 2 * history_file::entries_max; ++i) more << i << '\n';
  more.close();
  const auto kept = history_file(at.path).load();
  REQUIRE(kept.size() == history_file::entries_max);
  CHECK(kept.back() == std::to_string(2 * history_file::entries_max - 1));
  std::ifstream cut(at.path);
  CHECK(std::count(std::istreambuf_iterator<char>(cut), {}, '\n') == history_file::entries_max);
}

TEST_CASE("history: a folder that can't be written is told") {
  const auto told = history_file("/proc/none/history").append("x");
  REQUIRE_FALSE(told);
  CHECK(told.error().code == "history_unwritable");
}

TEST_CASE("history: it belongs into the user's state folder") {
  CHECK(history_path("/state", "/home/a") == "/state/bv/history");
  CHECK(history_path("relative", "/home/a") == "/home/a/.local/state/bv/history");
  CHECK(history_path(nullptr, nullptr).empty());
}

}  // namespace repl_terminal_tests
