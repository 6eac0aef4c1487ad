#include "tools/server/node/caretaker.hpp"

#include <doctest/doctest.h>

namespace node_tests {

using namespace bv;
using namespace bv::tools;
using namespace std::chrono_literals;

namespace {

struct sick_node {
  bool room = false;
  std::string told;
  caretaker care{[this] { return room; },
                 [this](const result<void>& ready) { told += (ready ? "ready" : ready.error().code) + "; "; }};
  caretaker::instant now;

  /// Whether that is the remedy within the time, in which it is not ready because of `code`; empty: it is.
  bool gets(remedy what, const std::string& code, std::chrono::milliseconds within) {
    const auto ready = code.empty() ? result<void>{} : failure(error_kind::unavailable, code, "told so");
    for (const auto until = now + within; now < until; now += 250ms)
      if (const auto given = care.look(ready, now); given != remedy::none) return given == what;
    return false;
  }
};

}  // namespace

TEST_CASE("caretaker: a node that was removed ends, unless the others only were a little behind") {
  sick_node node;
  CHECK_FALSE(node.gets(remedy::end, "not_a_member", 2s));
  CHECK_FALSE(node.gets(remedy::end, "recovering", 1s));
  CHECK_FALSE(node.gets(remedy::end, "not_a_member", 2s));
  CHECK(node.gets(remedy::end, "not_a_member", 2s));
}

TEST_CASE("caretaker: a node that is a copy of another fails at once") {
  for (const auto* const code : {"data_folder_copied", "name_changed"})
    CHECK(sick_node().gets(remedy::fail, code, 250ms));
}

TEST_CASE("caretaker: what passes by itself is waited for") {
  sick_node node;
  node.room = true;
  for (const auto* const code : {"", "recovering", "no_majority", "no_leader", "disk_failed"})
    CHECK_FALSE(node.gets(remedy::none, code, 1h));
}

TEST_CASE("caretaker: each change of what is wrong is told once") {
  sick_node node;
  for (const auto* const code : {"recovering", "", "no_majority", "no_leader", "", ""})
    node.gets(remedy::none, code, 2s);
  CHECK(node.told == "recovering; ready; no_majority; no_leader; ready; ");
}

TEST_CASE("caretaker: a node whose disk was full starts again once there has been room for a second") {
  sick_node node;
  CHECK_FALSE(node.gets(remedy::start_again, "disk_full", 1h));
  node.room = true;
  CHECK_FALSE(node.gets(remedy::start_again, "disk_full", 500ms));
  node.room = false;
  CHECK_FALSE(node.gets(remedy::start_again, "disk_full", 1s));
  node.room = true;
  CHECK(node.gets(remedy::start_again, "disk_full", 2s));
}

TEST_CASE("caretaker: a disk that is soon full again is tried less and less often") {
  sick_node node;
  node.room = true;
  REQUIRE(node.gets(remedy::start_again, "disk_full", 2s));
  for (int i = 0; i < 10; ++i) REQUIRE(node.gets(remedy::start_again, "disk_full", 2min));
  CHECK_FALSE(node.gets(remedy::start_again, "disk_full", 50s));
  CHECK(node.gets(remedy::start_again, "disk_full", 15s));
  // After some time in which all was well it is as the first time.
  node.gets(remedy::none, "", 10min);
  CHECK(node.gets(remedy::start_again, "disk_full", 2s));
  CHECK(node.gets(remedy::start_again, "disk_full", 3s));
}

TEST_CASE("caretaker: what is no folder has no room") { CHECK_FALSE(has_room_for_a_node("/nowhere/at/all")); }

}  // namespace node_tests
