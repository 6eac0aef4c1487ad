// covers: sim/checkers/public_invariants.cpp
#include <doctest/doctest.h>

#include <bitvelocity/system_invariant.hpp>

#include "sim/checkers/checker.hpp"
#include "sim/plan/public_playbook.hpp"
#include "tests/sagas/library/board.hpp"

namespace bv::test::board {
namespace {

/// Reports what it has received.
struct recorder {
  complaint on(const happened<event>& fact) {
    received += std::string(fact.id) + std::to_string(fact.version) + " ";
    return fact.principal == "eve" ? complaint("eve has pinned") : std::nullopt;
  }
  [[nodiscard]] complaint at_end() const { return received; }
  std::string received;
};

sim::observed_record two_pins(std::string_view tenant, std::string_view id, std::int64_t stamp, std::string principal) {
  const sim::observed_event pin_event{.payload = contract::encode(event(pinned{"x"}))};
  return {.entity = entity_key::trusted(tenant, "board", id),
          .version = 2,
          .principal = std::move(principal),
          .events = {pin_event, pin_event},
          .stamp = {stamp}};
}

}  // namespace

TEST_CASE("system invariant: each tenant's events are replayed in the order of their stamps") {
  const auto playbook = sim::playbook_with({make_system_invariant<recorder, contract>("recorded", "")});
  sim::observations seen;
  seen.records = {two_pins("shop", "b", 20, "ada"), two_pins("shop", "a", 10, "ada"), two_pins("zoo", "c", 15, "eve")};
  std::vector<sim::violation> found;
  playbook->invariants.at(0).make(sim::plan{})->at_end(seen, found);
  REQUIRE(found.size() == 4);
  CHECK(found[0].what == "n1 board/c at version 2: eve has pinned");
  CHECK(found[2].what == "n1: a1 a2 b1 b2 ");
  CHECK(found[3].what == "n1: c1 c2 ");
}

}  // namespace bv::test::board
