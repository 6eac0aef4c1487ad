// covers: runtime/replicas/shard_links.cpp
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "tests/runtime/charters.hpp"
#include "tests/runtime/links_world.hpp"

using namespace bv;
using namespace bv::runtime;
using bv::test::links_world;

namespace {

/// The numbers of the questions that were sent.
std::vector<std::uint64_t> questions_in(const std::vector<bytes>& sent) {
  std::vector<std::uint64_t> all;
  for (const auto& one : sent) {
    frames::frame said;
    REQUIRE(frames::decode(one, said));
    if (const auto* const asked = std::get_if<frames::ask_charter>(&said.content)) all.push_back(asked->question);
  }
  return all;
}

/// n2 says where it reaches n3.
bytes place_of_n3(const std::string& address, std::vector<std::uint64_t> reached = {2, 3}) {
  frames::welcome said;
  said.members = {{1, "n1", "n1"}, {2, "n2", "n2"}, {3, "n3", address}};
  said.reached = std::move(reached);
  return frames::encode(frames::frame{0, said});
}

/// n1 reaches n2, and not n3.
void lose_n3(links_world& at) {
  REQUIRE(at.links.start({}));
  members::state now{.cluster = 7, .replicas = 3};
  for (const std::uint64_t id : {1, 2, 3}) {
    const auto name = "n" + std::to_string(id);
    now.nodes.push_back({.id = id, .name = name, .address = name});
  }
  at.members_known.update(1, std::move(now));
  at.links.on_link_up(test::hello_of(2, 7));
}

const std::vector<std::string> all_at_home{"n1", "n2", "n3"}, n3_elsewhere{"elsewhere", "n1", "n2", "n3"};

}  // namespace

TEST_CASE("shard links: while a member is not reached, one that is, is asked every few ticks where it is") {
  links_world here;
  lose_n3(here);
  for (unsigned i = 0; i < 10 * shard_links::ticks_between_questions; ++i) here.links.look_for_others();
  CHECK(questions_in(here.net.sent).size() == 10);
  here.links.on_link_up(test::hello_of(3, 7));
  here.net.sent.clear();
  for (unsigned i = 0; i < 10 * shard_links::ticks_between_questions; ++i) here.links.look_for_others();
  CHECK(here.net.sent.empty());
}

TEST_CASE("shard links: a member is dialed where others reach it, and no longer than they say so") {
  links_world here;
  lose_n3(here);
  here.links.on_frame(node_id{2}, place_of_n3("elsewhere", {2}));
  CHECK(here.net.dialed == all_at_home);
  here.links.on_frame(node_id{2}, place_of_n3("elsewhere"));
  CHECK(here.net.dialed == n3_elsewhere);
  for (unsigned i = 0; i < shard_links::told_place_ticks_max; ++i) here.links.look_for_others();
  CHECK(here.net.dialed == n3_elsewhere);
  here.links.on_frame(node_id{2}, place_of_n3("elsewhere"));
  here.links.look_for_others();
  CHECK(here.net.dialed == n3_elsewhere);
  for (unsigned i = 0; i < shard_links::told_place_ticks_max; ++i) here.links.look_for_others();
  CHECK(here.net.dialed == all_at_home);
}

TEST_CASE("shard links: nobody but members that are not reached is looked for where others say") {
  links_world here;
  lose_n3(here);
  here.links.on_link_up(test::hello_of(3, 7));
  here.links.on_frame(node_id{2}, place_of_n3("elsewhere"));
  CHECK(here.net.dialed == all_at_home);
  frames::welcome said;
  said.members = {{1, "n1", "not here"}, {9, "n9", "n9"}};
  said.reached = {1, 9};
  here.links.on_frame(node_id{2}, frames::encode(frames::frame{0, said}));
  CHECK(here.net.dialed == all_at_home);
}

TEST_CASE("shard links: a member that comes back to where the members know it is dialed nowhere else") {
  links_world here;
  lose_n3(here);
  auto moved = test::hello_of(3, 7);
  moved.address = "elsewhere";
  REQUIRE(here.links.admit(moved));
  CHECK(here.net.dialed == n3_elsewhere);
  REQUIRE(here.links.admit(test::hello_of(3, 7)));
  CHECK(here.net.dialed == all_at_home);
}

TEST_CASE("shard links: who asks is told where the members are that are reached, as they say themselves") {
  links_world here;
  auto moved = test::hello_of(2, 7);
  moved.address = "elsewhere";
  here.links.on_link_up(moved);
  here.links.on_frame(node_id{2}, frames::encode(frames::frame{0, frames::ask_charter{.node = 2}}));
  REQUIRE(here.net.sent.size() == 1);
  frames::frame said;
  REQUIRE(frames::decode(here.net.sent.front(), said));
  CHECK(std::get<frames::welcome>(said.content).members ==
        std::vector<frames::founder>{{1, "n1", "n1"}, {2, "n2", "elsewhere"}});
}
