#include "actors/shared/stripe/client/pacer.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

namespace bv::stripe {

TEST_CASE("pacer: slots are evenly spaced, and an idle pacer does not delay") {
  pacer requests(10);
  const pacer::time_point start{std::chrono::hours{1}};
  CHECK(requests.reserve(start).at == start);
  CHECK(requests.reserve(start).at == start + std::chrono::milliseconds{100});
  CHECK(requests.reserve(start + std::chrono::seconds{5}).at == start + std::chrono::seconds{5});
}

TEST_CASE("pacer: a burst of 429s slows it down once, and the rate stays within its bounds") {
  pacer requests(100);
  const auto first = requests.reserve({});
  const auto second = requests.reserve({});
  requests.on_throttled(first);
  requests.on_throttled(second);
  CHECK(requests.per_second() == doctest::Approx(70));
  for (int i = 0; i < 100; ++i) requests.on_throttled(requests.reserve({}));
  CHECK(requests.per_second() == doctest::Approx(5));
  for (int i = 0; i < 10'000; ++i) requests.on_accepted();
  CHECK(requests.per_second() == doctest::Approx(100));
}

TEST_CASE("pacer: with a low maximum, the slots of 32 throttled threads still fit into an operation's minute") {
  pacer requests(5);
  for (int i = 0; i < 20; ++i) requests.on_throttled(requests.reserve({}));
  const pacer::time_point start{std::chrono::hours{1}};
  for (int i = 1; i < 32; ++i) requests.reserve(start);
  CHECK(requests.reserve(start).at < start + std::chrono::minutes{1});
}

TEST_CASE("pacer: it uses most of an unknown limit, and few requests are throttled") {
  constexpr int wanted = 3000;
  constexpr std::size_t threads = 32;
  for (const std::size_t limit : {10U, 25U, 60U}) {
    CAPTURE(limit);
    pacer requests(100);
    const pacer::time_point start{std::chrono::hours{1}};
    auto now = start;
    std::deque<pacer::slot> waiting;
    std::deque<pacer::time_point> last_second;
    int throttled = 0;
    for (int accepted = 0; accepted < wanted; waiting.pop_front()) {
      while (waiting.size() < threads) waiting.push_back(requests.reserve(now));
      now = waiting.front().at;
      std::erase_if(last_second, [&](pacer::time_point sent) { return now - sent >= std::chrono::seconds{1}; });
      if (last_second.size() < limit) {
        last_second.push_back(now);
        requests.on_accepted();
        ++accepted;
      } else {
        requests.on_throttled(waiting.front());
        ++throttled;
      }
    }
    CHECK(wanted / std::chrono::duration<double>(now - start).count() > 0.8 * static_cast<double>(limit));
    CHECK(throttled < wanted / 3);
  }
}

}  // namespace bv::stripe
