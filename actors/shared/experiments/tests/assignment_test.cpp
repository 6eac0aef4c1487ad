#include "actors/shared/experiments/contracts/assignment.hpp"

#include <doctest/doctest.h>

#include <map>

#include "actors/shared/experiments/tests/make_run.hpp"

namespace bv::experiments {

TEST_CASE("assignment: it follows the documented hash") {
  auto run = make_run();
  const auto variants = [&] {
    std::string all;
    for (const auto* user : {"ada", "bob", "cy", "dan", "eve", "fay"}) all += assign(run, user).value_or("-");
    return all;
  };
  CHECK(variants() == "aaabaa");
  run.number = 2;
  CHECK(variants() == "abbbba");
  run.plan.share_percent = 50;
  CHECK(variants() == "a--bb-");
  run.stopped_at = timestamp{1};
  CHECK(variants() == "------");
}

TEST_CASE("assignment: a larger share only adds users, and the arms follow their weights at any share") {
  constexpr int user_count = 10'000;
  auto run = make_run({5, 3, 2});
  std::map<int, std::string> variant_by_user;
  for (const std::uint32_t share : {30U, 31U, 60U, 100U}) {
    run.plan.share_percent = share;
    std::map<std::string, double> counts;
    int moved = 0;
    for (int user = 0; user < user_count; ++user) {
      const auto variant = assign(run, "user-" + std::to_string(user));
      if (const auto known = variant_by_user.find(user); known != variant_by_user.end() && variant != known->second)
        ++moved;
      if (!variant) continue;
      variant_by_user.emplace(user, *variant);
      ++counts[*variant];
    }
    CHECK(moved == 0);
    for (const auto& arm : run.plan.arms)
      CHECK(counts[arm.variant] == doctest::Approx(user_count / 1000.0 * share * arm.weight).epsilon(0.15));
  }
}

}  // namespace bv::experiments
