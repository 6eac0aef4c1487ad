#include "protocols/edge/door/bulkhead.hpp"

#include <doctest/doctest.h>

#include "protocols/edge/door/credentials.hpp"

namespace bv::edge::test {

TEST_CASE("bulkhead: a caller, a wire and all together each have a share, and what is given back is there again") {
  const credentials callers({"boss"});
  bulkhead room(100, {});
  std::vector<bulkhead::place> taken;
  const auto fill = [&](std::string_view principal, std::string_view wire) {
    const auto who = callers.identify({wire, principal}).value();
    std::size_t count = 0;
    for (auto one = room.take(who); one && count < 1000; one = room.take(who), ++count) taken.push_back(*one);
    return count;
  };
  for (int round = 0; round < 2; ++round) {
    CHECK(fill("ann", "http") == 50);
    CHECK(fill("ann", "rpc") == 0);
    CHECK(fill("bob", "http") == 25);
    CHECK(fill("carl", "http") == 0);
    CHECK(fill("carl", "rpc") == 15);
    CHECK(fill("dora", "websocket") == 0);
    CHECK(fill("boss", "http") == 1000);
    for (const auto& one : std::exchange(taken, {})) room.give_back(one);
  }
}

TEST_CASE(
    "bulkhead: the smallest room lets one in, and the next is told whose share is used up and when to come back") {
  bulkhead room(1, {});
  const auto ann = credentials({}).identify({"http", "ann"}).value();
  REQUIRE(room.take(ann).has_value());
  const auto refused = room.take(ann).error();
  CHECK(refused.message == "too many requests from ann are in flight; nothing was done");
  CHECK(refused.retry_after_ms > 0);
}

}  // namespace bv::edge::test
