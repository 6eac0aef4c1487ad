#include "runtime/cluster/standstill.hpp"

#include <doctest/doctest.h>

using namespace bv;
using namespace bv::runtime;
using namespace std::chrono_literals;

TEST_CASE("standstill: what is read after it may have come at any time since") {
  const timestamp start{1'700'000'000'000'000'000};
  standstill process;
  CHECK(process.came(start) == start);  // no heartbeat yet
  for (auto beat = 0ms; beat <= 1s; beat += 50ms) process.tick(start + beat);
  CHECK(process.came(start + 1s + 60ms) == start + 1s + 60ms);

  const auto woken = start + 5s;
  CHECK(process.came(woken) == start + 1s);  // before its first heartbeat
  process.tick(woken);
  process.tick(woken + 50ms);
  CHECK(process.came(woken + 60ms) == start + 1s);
  for (auto beat = 100ms; beat <= 2s; beat += 50ms) process.tick(woken + beat);
  CHECK(process.came(woken + 2s) == woken + 2s);
}
