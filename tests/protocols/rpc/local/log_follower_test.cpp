#include "protocols/rpc/local/log_follower.hpp"

#include <doctest/doctest.h>

#include "runtime/log/interest_in.hpp"
#include "tests/protocols/rpc/coupon_node.hpp"
#include "tests/protocols/rpc/follower_notes.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;
using names = std::vector<std::string>;

namespace {

struct followed_world {
  coupon_node node;
  local_client client{node.door(), "ann"};
  void issue_all(const names& ids) {
    for (const auto& id : ids) REQUIRE(ask(client, issue(id)).has_value());
  }
};

}  // namespace

TEST_CASE("log follower: what is committed from now on") {
  followed_world world;
  world.issue_all({"before"});
  follower_notes notes;
  const auto handle = world.client.follow({}, notes.handler());
  CHECK_FALSE(notes.cursor().empty());
  world.issue_all({"a", "b"});
  for (const auto* order : {"o1", "o2"})
    REQUIRE(ask(world.client, to_coupon("a", bv::test::coupon::redeem{order, "r"})).has_value());
  CHECK(notes.ids(4) == names{"a", "a", "a", "b"});
}

TEST_CASE("log follower: an entity's events come in the order in which they happened") {
  followed_world world;
  follower_notes notes;
  const auto handle = world.client.follow({}, notes.handler());
  static_cast<void>(notes.cursor());
  world.issue_all({"a"});
  for (const auto* order : {"o1", "o2"})
    REQUIRE(ask(world.client, to_coupon("a", bv::test::coupon::redeem{order, "r"})).has_value());
  CHECK(notes.versions(3) == std::vector<std::uint64_t>{1, 2, 3});
}

TEST_CASE("log follower: a cursor goes on where it was, even if nothing had come yet") {
  followed_world world;
  std::string left_at;
  {
    follower_notes notes;
    const auto handle = world.client.follow({}, notes.handler());
    left_at = notes.cursor();
  }
  world.issue_all({"a"});
  follower_notes notes;
  const auto handle = world.client.follow({{}, left_at}, notes.handler());
  CHECK(notes.ids(1) == names{"a"});
}

TEST_CASE("log follower: only what is wanted, and the cursor goes past the rest") {
  followed_world world;
  follower_notes notes;
  const auto redeemed = runtime::interest_in<bv::test::coupon::contract, bv::test::coupon::redeemed>();
  const auto handle = world.client.follow({{redeemed}, {}}, notes.handler());
  const auto begun = notes.cursor();
  world.issue_all({"a", "b"});
  CHECK(notes.cursor_after(begun) != begun);
  REQUIRE(ask(world.client, to_coupon("b", bv::test::coupon::redeem{"o1", "r1"})).has_value());
  CHECK(notes.ids(1) == names{"b"});
}

TEST_CASE("log follower: a cursor of another log is refused, and that is the end") {
  followed_world world;
  follower_notes notes;
  const auto handle = world.client.follow({{}, "nonsense!"}, notes.handler());
  CHECK(notes.ended().code == "bad_cursor");
}

TEST_CASE("log follower: whoever gave his handle back is not called again") {
  followed_world world;
  // Not atomic: if a call could still come, TSan would see it.
  int calls = 0;
  auto handle = world.client.follow({}, [&](const result<followed_events>&) { ++calls; });
  world.issue_all({"a"});
  handle.reset();
  const int then = calls;
  follower_notes others;
  const auto other = world.client.follow({}, others.handler());
  static_cast<void>(others.cursor());
  world.issue_all({"b"});
  CHECK(others.ids(1) == names{"b"});
  CHECK(calls == then);
}

TEST_CASE("log follower: a handle may be given back by the call itself") {
  followed_world world;
  std::promise<void> called;
  std::shared_ptr<void> handle;
  std::mutex guard;  // the first call may come before the handle is there
  {
    const std::lock_guard lock(guard);
    handle = world.client.follow({}, [&, kept = std::make_shared<int>(1)](const result<followed_events>&) {
      const std::lock_guard inner(guard);
      handle.reset();
      CHECK(*kept == 1);
      called.set_value();
    });
  }
  called.get_future().wait();
  world.issue_all({"a"});
}

}  // namespace rpc_tests
