#include "base/threads/inline_turns.hpp"

#include <doctest/doctest.h>

#include <string>
#include <thread>

using bv::inline_turns;

TEST_CASE("inline turns: only the thread that has them accepts a turn") {
  CHECK_FALSE(inline_turns::accepts());
  inline_turns turns;
  CHECK(inline_turns::accepts());
  std::thread([] { CHECK_FALSE(inline_turns::accepts()); }).join();
}

TEST_CASE("inline turns: each turn runs once, in order, and may not block") {
  std::string order;
  const auto append = [&](char letter) {
    return [&order, letter](std::size_t) {
      CHECK_FALSE(bv::may_block());
      order += letter;
      return std::size_t{0};
    };
  };
  {
    inline_turns turns;
    inline_turns::defer_last([&] { order += 'z'; });
    CHECK_FALSE(turns.empty());
    inline_turns::defer([&](std::size_t) {
      inline_turns::defer(append('b'));
      return std::size_t{0};
    });
    inline_turns::defer(append('a'));
    CHECK(order.empty());
    turns.run();
    CHECK(order == "abz");
    CHECK(bv::may_block());
    inline_turns::defer(append('c'));
  }
  CHECK(order == "abzc");
}

TEST_CASE("inline turns: a run is bounded, and turns beyond the bound are still called") {
  inline_turns turns;
  std::size_t calls = 0, messages = 0;
  while (inline_turns::accepts())
    inline_turns::defer([&](std::size_t messages_max) {
      CHECK(messages_max <= inline_turns::messages_per_turn_max);
      ++calls;
      messages += messages_max;
      return messages_max;
    });
  turns.run();
  CHECK(calls == inline_turns::turns_max);
  CHECK(messages == inline_turns::messages_per_run_max);
  CHECK(inline_turns::accepts());
}
