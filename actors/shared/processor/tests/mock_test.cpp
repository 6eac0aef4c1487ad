#include "actors/shared/processor/mock.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

using namespace bv;
using namespace bv::processor;

namespace {

/// What is to happen later, which then waits for the test.
struct held_back final : sagas::timer {
  void after(duration delay, std::function<void()> action) override { waiting.emplace_back(delay, std::move(action)); }
  std::vector<std::pair<duration, std::function<void()>>> waiting;
};

}  // namespace

TEST_CASE("processor: an authorization that comes after its reversal holds nothing") {
  held_back later;
  mock service({.approve_percent = 100}, later);
  const auto ask = [&](operation what) {
    result<bytes> said;
    service.call({encode(instruction{what, "P1", "O1", {10'00, "USD"}, {}}), "key", "", {}},
                 [&](result<bytes> answer) { said = std::move(answer); });
    return said;
  };
  REQUIRE(ask(operation::reverse).has_value());
  const auto late = ask(operation::authorize);
  REQUIRE_FALSE(late.has_value());
  CHECK(late.error().kind == error_kind::conflict);
  CHECK(service.totals().held == 0);
}

TEST_CASE("processor: the same request again changes nothing") {
  held_back later;
  mock service({.approve_percent = 100}, later);
  int good = 0;
  const auto ask = [&](operation what, std::int64_t minor, const std::string& reference = {}) {
    const instruction asked{what, "P1", "O1", {minor, "USD"}, reference};
    service.call({encode(asked), "key", "", {}}, [&](result<bytes> answer) { good += answer ? 1 : 0; });
  };
  for (int i = 0; i < 2; ++i) ask(operation::authorize, 10'00);
  CHECK(service.totals().held == 10'00);
  for (int i = 0; i < 2; ++i) ask(operation::capture, 10'00);
  CHECK(service.totals().taken == 10'00);
  CHECK(service.totals().held == 0);
  for (int i = 0; i < 2; ++i) ask(operation::refund, 3'00, "R1");
  CHECK(service.totals().given_back == 3'00);
  for (int i = 0; i < 2; ++i) ask(operation::reverse, 10'00);
  CHECK(service.totals().given_back == 10'00);
  CHECK(good == 8);
  service.call({"rubbish", "key", "", {}}, [&](result<bytes> answer) { CHECK(!answer); });
}

TEST_CASE("processor: the refunds of one payment cannot grow without limit") {
  held_back later;
  mock service({}, later);
  for (int number = 0; number < 200'000; ++number)
    service.call(
        {encode(instruction{operation::refund, "P1", "O1", {1, "USD"}, std::to_string(number)}), "key", "", {}},
        [](const result<bytes>&) {});
  CHECK(service.totals().given_back == 1);
}

TEST_CASE("processor: who is slow answers when his time has come") {
  held_back later;
  mock service({.approve_percent = 100, .slow_percent = 100}, later);
  bool answered = false;
  service.call({encode(instruction{operation::authorize, "P1", "O1", {10'00, "USD"}, {}}), "key", "", {}},
               [&](const result<bytes>& said) { answered = said.has_value(); });
  CHECK_FALSE(answered);
  REQUIRE(later.waiting.size() == 1);
  CHECK(later.waiting.front().first == mock_options{}.slow_answer_after);
  later.waiting.front().second();
  CHECK(answered);
}
