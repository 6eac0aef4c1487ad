#include "runtime/region/follow/source_choice.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace bv::runtime::region {
namespace {

struct choice_fixture {
  [[nodiscard]] std::string chosen() const {
    const auto* const source = choose_source(self, linked);
    return source ? source->name : "none";
  }
  static follow_peer sibling(std::uint64_t id, const char* name) {
    return {.node = node_id{id},
            .name = name,
            .ready = true,
            .state = follow_state::following,
            .reaches_primary = true,
            .closed = {10}};
  }
  void lose_primary() { linked[0].ready = linked[1].ready = false; }

  reading_node self{.name = "b.west", .closed = {10}, .verified = true};
  std::vector<follow_peer> linked{{node_id{1}, "b.east", true, true},
                                  {node_id{2}, "a.east", true, true},
                                  sibling(3, "a.west"),
                                  sibling(4, "c.west")};
  follow_peer &first = linked[2], &last = linked[3];
};

}  // namespace

TEST_CASE_FIXTURE(choice_fixture, "source choice: only the first node that reaches the primary reads from it") {
  CHECK(chosen() == "a.west");
  first.reaches_primary = false;
  CHECK(chosen() == "a.east");
  self.source = node_id{1};
  CHECK(chosen() == "b.east");
  lose_primary();
  CHECK(chosen() == "c.west");
}

TEST_CASE_FIXTURE(choice_fixture, "source choice: a silent primary is not chosen, but stays the source") {
  self.verified = false;
  linked[1].silent = true;
  CHECK(chosen() == "b.east");
  self.source = linked[1].node;
  CHECK(chosen() == "a.east");
}

TEST_CASE_FIXTURE(choice_fixture, "source choice: a node has the primary check its log before it uses a relay") {
  self.verified = false;
  CHECK(chosen() == "a.east");
}

TEST_CASE_FIXTURE(choice_fixture, "source choice: a sibling that is catching up does not hold back one that has more") {
  first.state = follow_state::catching_up;
  CHECK(chosen() == "a.west");
  first.closed = {9};
  CHECK(chosen() == "a.east");
}

TEST_CASE_FIXTURE(choice_fixture, "source choice: without the primary, it is the sibling with the latest cut") {
  SUBCASE("detached") { self.detached = true; }
  SUBCASE("unreachable") {
    lose_primary();
    first.reaches_primary = last.reaches_primary = false;
  }
  CHECK(chosen() == "none");
  first.closed = {11};
  last.closed = {12};
  CHECK(chosen() == "c.west");
}

}  // namespace bv::runtime::region
