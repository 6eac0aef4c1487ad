// covers: runtime/replicas/shard_links_admission.cpp
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/runtime/charters.hpp"
#include "tests/runtime/links_world.hpp"

using namespace bv;
using namespace bv::runtime;
using bv::test::links_world;

namespace {

node_hello elsewhere(std::uint64_t id, std::string address) {
  auto hello = test::hello_of(id, 7);
  hello.address = std::move(address);
  return hello;
}

/// The log has been read.
void learn_members(links_world& at) {
  auto known = at.members_known.now()->state;
  REQUIRE(at.links.start({}));
  at.members_known.update(1, std::move(known));
}

void hear_heartbeats(links_world& at, std::uint64_t from, int count) {
  for (int i = 0; i < count; ++i) at.links.on_frame(node_id{from}, frames::encode(frames::frame{0, frames::beat{}}));
}

}  // namespace

TEST_CASE(
    "shard links: of two processes that say they are one node, the one that is reached stays, and the other "
    "is told that it is a copy") {
  links_world here;
  here.links.on_link_up(test::hello_of(2, 7));
  const auto copy = elsewhere(2, "elsewhere");
  // The one that is reached may have died this moment.
  CHECK(here.links.admit(copy).error().code == "node_id_taken");
  hear_heartbeats(here, 2, 10);
  CHECK(here.links.admit(copy).error().code == "node_id_taken");
  hear_heartbeats(here, 2, 40);
  CHECK(here.links.admit(copy).error().code == "node_id_taken");  // the members may know another place
  learn_members(here);
  CHECK(here.links.admit(copy).error().code == "data_folder_copied");
  CHECK(here.links.admit(test::hello_of(2, 7)));  // dials again
  CHECK(here.net.ended.empty());
}

TEST_CASE("shard links: a node that moves is let in as soon as nobody is reached where it was") {
  links_world here;
  here.links.on_link_up(test::hello_of(2, 7));
  CHECK_FALSE(here.links.admit(elsewhere(2, "elsewhere")));
  hear_heartbeats(here, 2, 4);  // the last ones of the process that has ended
  here.links.on_link_down(node_id{2});
  CHECK(here.links.admit(elsewhere(2, "elsewhere")));
}

TEST_CASE("shard links: a process that has run beside a member takes its place only after a minute without it") {
  links_world here;
  here.links.on_link_up(test::hello_of(2, 7));
  CHECK_FALSE(here.links.admit(elsewhere(2, "elsewhere")));
  hear_heartbeats(here, 2, 50);
  here.links.on_link_down(node_id{2});
  CHECK(here.links.admit(elsewhere(2, "elsewhere")).error().code == "node_id_taken");
  CHECK(here.links.admit(test::hello_of(2, 7)));
  here.time.advance(std::chrono::seconds{61});
  CHECK(here.links.admit(elsewhere(2, "elsewhere")));
}

TEST_CASE("shard links: a node that comes back to where the members know it takes its place from a copy") {
  links_world here;
  REQUIRE(here.links.start({}));
  const auto copy = elsewhere(2, "elsewhere");
  CHECK(here.links.admit(copy));
  here.links.on_link_up(copy);
  CHECK(here.links.admit(test::hello_of(2, 7)));
  CHECK(here.net.ended == std::vector<node_id>{node_id{2}});
  CHECK(here.net.dialed == std::vector<std::string>{"n1", "n2"});  // nobody dials the copy any more
  here.links.on_link_down(node_id{2});
  here.links.on_link_up(test::hello_of(2, 7));
  CHECK(here.links.admit(copy).error().code == "node_id_taken");
}

TEST_CASE("shard links: whoever is told for good that it can't go on says so, once") {
  links_world here;
  std::vector<std::string> told;
  here.links.on_expelled([&](const error& why) { told.push_back(why.code); });
  for (const auto* code : {"node_id_taken", "another_cluster", "data_folder_copied", "data_folder_copied"})
    here.links.on_refused({error_kind::forbidden, code, "no"});
  CHECK(told == std::vector<std::string>{"data_folder_copied"});
}

TEST_CASE("shard links: a member that asks is told how this node stands, and whom it reaches") {
  links_world here;
  here.links.answer_with([] {
    return frames::node_status{.question = 0, .code = "disk_full", .message = "it is", .leads = {{.shard = 1}}};
  });
  here.links.on_link_up(test::hello_of(2, 7));
  here.links.on_frame(node_id{2}, frames::encode(frames::frame{0, frames::ask_charter{.node = 2, .question = 5}}));
  REQUIRE(here.net.sent.size() == 1);
  frames::frame said;
  REQUIRE(frames::decode(here.net.sent.front(), said));
  const auto& told = std::get<frames::welcome>(said.content);
  CHECK(told.reached == std::vector<std::uint64_t>{1, 2});
  CHECK(told.status.question == 5);
  CHECK(told.status.code == "disk_full");
  CHECK(told.status.leads.size() == 1);
}
