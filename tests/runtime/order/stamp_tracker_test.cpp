#include "runtime/order/stamp_tracker.hpp"

#include <doctest/doctest.h>

#include "runtime/order/closing_round.hpp"

namespace bv::runtime {
namespace {

TEST_CASE("stamps: a batch in flight keeps later stamps open until it commits or fails") {
  const storage::shard_id slow{0}, fast{1};
  stamp_tracker stamps(2, false);
  const auto first = stamps.seal(slow, {100}), second = stamps.seal(fast, {50});
  CHECK(second.ns == 101);
  stamps.commit(fast, storage::log_index{1}, second);
  int calls = 0;
  const auto waiting = stamps.when_closed(second, [&] { ++calls; });
  stamps.when_closed(second, [&] { calls += 100; }).reset();
  CHECK(stamps.closed().ns == 99);
  CHECK(calls == 0);
  SUBCASE("commits") { stamps.commit(slow, storage::log_index{1}, first); }
  SUBCASE("fails") { stamps.step_down(slow); }
  CHECK(stamps.closed() == second);
  CHECK(calls == 1);
}

TEST_CASE("stamps: a promise raises the clock, and covers only led shards without an earlier batch in flight") {
  stamp_tracker stamps(3, true);
  stamps.lead(storage::shard_id{0}, storage::term_number{4});
  stamps.lead(storage::shard_id{1}, storage::term_number{4});
  stamps.seal(storage::shard_id{0}, {100});
  const auto report = stamps.promise({200});
  REQUIRE(report.leads.size() == 1);
  CHECK(report.leads[0].shard == 1);
  CHECK(stamps.seal(storage::shard_id{1}, {150}).ns == 201);
}

TEST_CASE("closing round: a leader's index counts once a majority of voters reports no later term") {
  closing_round round({200}, 1);
  round.add(1, {200, {4}, {{0, 4, 17, {1, 2, 3}}}});
  round.add(2, {200, {5}, {}});  // may have elected another leader
  round.add(4, {200, {4}, {}});  // has no vote
  round.add(3, {199, {4}, {}});  // belongs to an earlier round
  CHECK_FALSE(round.bounds());
  round.add(3, {200, {4}, {}});
  CHECK(round.bounds() == std::vector{storage::log_index{17}});
}

}  // namespace
}  // namespace bv::runtime
