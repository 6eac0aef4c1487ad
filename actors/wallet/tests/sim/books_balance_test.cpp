// covers: actors/wallet/sim/*.cpp
#include <doctest/doctest.h>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/intent.hpp"
#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {
namespace {

namespace account = payments::account;
namespace intent = payments::intent;

account::opened opened(const char* id, account::kind kind) { return {id, id, kind, "USD", {}}; }
account::sent sent(const char* transfer, std::int64_t minor, std::int64_t balance) {
  return {transfer, "ada", {minor, "USD"}, "", "", balance, {}};
}
account::received received(const char* transfer, std::int64_t minor, std::int64_t balance) {
  return {0, {{1, transfer, "bank", minor, "USD", "", false}}, balance, {}};
}

/// The bank has sent Ada 50, because she has asked for it.
history on_its_way(std::int64_t asked = 50) {
  history h;
  h.log<intent::contract>(
      "t1", {intent::asked{"t1", intent::purpose::top_up, "bank", "ada", {asked, "USD"}, "", "", false, {}}});
  h.log<account::contract>("bank", {opened("bank", account::kind::outside), sent("t1", 50, -50)});
  h.log<account::contract>("ada", {opened("ada", account::kind::wallet)});
  return h;
}

}  // namespace

TEST_CASE("books balance: what is sent arrives, once") {
  CHECK(says(on_its_way().judge_by("books_balance"), "transfer t1 of 50 left bank but never arrived"));
  auto there = on_its_way();
  there.log<account::contract>("ada", {received("t1", 50, 50)});
  CHECK(there.judge_by("books_balance").empty());
  there.log<account::contract>("ada", {received("t1", 50, 100)});
  CHECK(says(there.judge_by("books_balance"),
             "it received transfer t1 from bank, which was never sent or was already received"));
}

TEST_CASE("books balance: money comes in for whoever has topped up, and no more than that") {
  auto more = on_its_way(49);
  more.log<account::contract>("ada", {received("t1", 50, 50)});
  CHECK(says(more.judge_by("books_balance"),
             "ada received 50 of external funds by transfer t1, which no top-up explains"));
}

TEST_CASE("books balance: amounts stay as they are, and nobody gives what he has not") {
  auto more = on_its_way();
  more.log<account::contract>("ada", {received("t1", 60, 60)});
  CHECK(says(more.judge_by("books_balance"), "transfer t1: 50 sent, but 60 received"));
  auto below = on_its_way();
  below.log<account::contract>("ada", {received("t1", 50, 50), sent("t2", 51, -1)});
  CHECK(says(below.judge_by("books_balance"), "its balance is -1"));
  auto wrong = on_its_way();
  wrong.log<account::contract>("ada", {received("t1", 50, 49)});
  CHECK(says(wrong.judge_by("books_balance"), "it reports a balance of 49, but has 50"));
}

}  // namespace bv::sim::testing
