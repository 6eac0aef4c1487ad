// covers: actors/wallet/views/accounts.cpp
#include "actors/wallet/contracts/account.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/payments.hpp"
#include "actors/wallet/views/accounts.hpp"
#include "include/bitvelocity/testing.hpp"

namespace payments_tests {

using namespace bv;
using namespace bv::payments;
using namespace bv::payments::account;
using namespace std::chrono_literals;
using bv::common::money;
using bv::test::start;

namespace {

using story = bv::test::scenario<account::contract>;

const opened alices{"alice", "alice", kind::wallet, "USD", start};

void know(story& of, const char* id, const char* currency) {
  of.facts().put(std::string(accounts_name), account_key("default", id),
                 encode(statement::account_row{id, id, kind::wallet, currency}));
}

delivered entry(std::uint64_t offset, std::int64_t minor, const char* currency = "USD") {
  return {offset, "t" + std::to_string(offset), "bank", minor, currency, "", false};
}

/// Alice's wallet with 100.00 in it, and Bob's, of which she knows.
story wallet() {
  story of(make_account(), "account", "alice");
  of.given({alices, received{0, {entry(5, 10'000)}, 10'000, start}}).at(start + 1min).by("alice");
  know(of, "bob", "USD");
  know(of, "eva", "EUR");
  return of;
}

const auto now = start + 1min;

}  // namespace

TEST_CASE("account: a wallet is its owner's, and is opened once") {
  story of(make_account(), "account", "alice");
  of.by("eve").when(open{"USD"}).rejected("not_owner", error_kind::forbidden);
  of.by("alice").when(open{"XQQ"}).rejected("currency_unknown", error_kind::invalid);
  of.when(open{"USD"}).then({alices});
  of.when(open{"USD"}).then({});
  of.when(open_merchant{"Alice's", "USD"}).rejected("account_exists");
}

TEST_CASE("account: a mistyped currency is put right as long as nothing has moved") {
  story of(make_account(), "account", "alice");
  of.given({alices}).by("alice").when(open{"EUR"}).then({opened{"alice", "alice", kind::wallet, "EUR", start}});
  SUBCASE("not any more when there is money") { of.given({received{0, {entry(5, 100, "EUR")}, 100, start}}); }
  SUBCASE("nor when there was some") {
    of.given({received{0, {entry(5, 100, "EUR")}, 100, start}, sent{"t", "bob", {100, "EUR"}, "", "", 0, start}});
  }
  of.when(open{"USD"}).rejected("account_exists");
}

TEST_CASE("account: nobody opens one in the name of another, or of the platform") {
  for (const auto* reserved : {"outside-GBP", "fees-USD", "m-0123456789abcdef0123456789abcdef"}) {
    CAPTURE(reserved);
    story of(make_account(), "account", reserved);
    of.by(reserved).when(open{"USD"}).rejected("id_reserved");
  }
  story bobs(make_account(), "account", "bob");
  bobs.by("eve").when(open_merchant{"Bob", "USD"}).rejected("id_reserved");
  for (const auto what : {kind::outside, kind::fees, kind::wallet, kind::merchant})
    bobs.when(establish{what, "eve", "USD", {}}).rejected("id_reserved");
  bobs.by("").when(establish{kind::outside, "bob", "USD", {}}).rejected("id_reserved");
  bobs.by("bob").when(open{"USD"}).then({opened{"bob", "bob", kind::wallet, "USD", start}});
}

TEST_CASE("account: the platform's money is moved by its sagas, whoever says that he has its name") {
  story of(make_account(), "account", "outside-USD");
  know(of, "bob", "USD");
  const establish wish{kind::outside, "outside-USD", "USD", {}};
  of.when(wish).then({opened{"outside-USD", "outside-USD", kind::outside, "USD", start}});
  of.when(establish{kind::outside, "another", "USD", {}}).without_effect();
  const transfer gift{"t-1", "bob", {500, "USD"}, {}};
  for (const auto* who : {"outside-USD", "eve"}) of.by(who).when(gift).rejected("not_owner", error_kind::forbidden);
  of.by("").when(gift).then({sent{"t-1", "bob", {500, "USD"}, "", "", -500, start}});
}

TEST_CASE("account: the platform's accounts are called by their kind and currency") {
  story of(make_account(), "account", "outside-USD~");
  of.by("boss").when(establish{kind::outside, "boss", "EUR", {}}).rejected("id_reserved");
  of.when(establish{kind::fees, "boss", "USD", {}}).rejected("id_reserved");
  of.when(establish{kind::outside, "boss", "USD", {}})
      .then({opened{"outside-USD~", "boss", kind::outside, "USD", start}});
}

TEST_CASE("account: nobody sends money to the platform") {
  auto of = wallet();
  of.facts().put(std::string(accounts_name), account_key("default", "outside-USD"),
                 encode(statement::account_row{"outside-USD", "outside-USD", kind::outside, "USD"}));
  of.when(transfer{"t-1", "outside-USD", {1, "USD"}, {}}).rejected("recipient_unknown", error_kind::not_found);
  of.when(put_on_hold{"h-1", "outside-USD", {1, "USD"}, 60}).rejected("recipient_unknown", error_kind::not_found);
}

TEST_CASE("account: what a saga has promised, the owner neither sends nor takes back") {
  auto of = wallet();
  of.by("")
      .when(put_on_hold{"p-1", "bob", {6'000, "USD"}, 300})
      .then({held{{"p-1", "bob", 6'000, now + 300s, true}, now}});
  of.by("alice").when(post{"p-1", {}, {}}).rejected("not_owner", error_kind::forbidden);
  of.when(release{"p-1"}).rejected("not_owner", error_kind::forbidden);
  of.by("").when(release{"p-1"}).then({hold_released{"p-1", false, now}});
}

TEST_CASE("account: an owner puts a hundred amounts aside; sagas wait for their turn, and are not refused") {
  auto of = wallet();
  for (int i = 0; i < 100; ++i) of.when(put_on_hold{"h-" + std::to_string(i), "bob", {1, "USD"}, 300});
  of.when(put_on_hold{"h-100", "bob", {1, "USD"}, 300}).rejected("too_many_holds");
  of.by("");
  for (int i = 100; i < 1'000; ++i) of.when(put_on_hold{"p-" + std::to_string(i), "bob", {1, "USD"}, 300});
  CHECK(of.now_held().holds.size() == 1'000);
  of.when(put_on_hold{"p-1000", "bob", {1, "USD"}, 300}).rejected("too_many_holds", error_kind::overloaded);
  of.when(post{"p-100", {}, {}})
      .when(put_on_hold{"p-1000", "bob", {1, "USD"}, 300})
      .then({held{{"p-1000", "bob", 1, now + 300s, true}, now}});
}

TEST_CASE(
    "account: money is sent by its owner, to an account that is there, of the same currency, and no more than there "
    "is") {
  auto of = wallet();
  of.when(transfer{"t-1", "bob", {2'500, "USD"}, "lunch"})
      .then({sent{"t-1", "bob", {2'500, "USD"}, "lunch", "", 7'500, now}});
  of.when(transfer{"t-2", "bob", {7'501, "USD"}, {}}).rejected("insufficient_funds");
  of.when(transfer{"t-3", "carl", {1, "USD"}, {}}).rejected("recipient_unknown", error_kind::not_found);
  of.when(transfer{"t-4", "eva", {1, "USD"}, {}}).rejected("currency_mixed");
  of.when(transfer{"t-5", "bob", {1, "EUR"}, {}}).rejected("currency_mixed");
  of.when(transfer{"t-6", "alice", {1, "USD"}, {}}).rejected("same_account", error_kind::invalid);
  of.when(transfer{"t-7", "bob", {0, "USD"}, {}}).rejected("amount_not_positive", error_kind::invalid);
  of.by("bob").when(transfer{"t-8", "bob", {1, "USD"}, {}}).rejected("not_owner", error_kind::forbidden);
}

TEST_CASE("account: a hold is not sent to an account that was closed meanwhile, unless it is a refund") {
  auto of = wallet();
  of.when(put_on_hold{"own", "bob", {1, "USD"}, 300});
  of.by("").when(put_on_hold{"intent", "bob", {1, "USD"}, 300});
  of.when(put_on_hold{"gift~refund", "bob", {1, "USD"}, 300});
  of.facts().put(std::string(accounts_name), "e/default/bob", "bob");
  of.when(post{"intent", {}, {}}).rejected("recipient_unknown", error_kind::not_found);
  of.when(post{"gift~refund", {}, {}}).then({sent{"gift~refund", "bob", {1, "USD"}, "", "gift~refund", 9'999, now}});
  of.by("alice").when(post{"own", {}, {}}).rejected("recipient_unknown", error_kind::not_found);
}

TEST_CASE("account: what is held is promised: nobody else gets it, until it is posted, released or its time is over") {
  auto of = wallet();
  const hold promised{"h-1", "bob", 6'000, now + 300s};
  of.when(put_on_hold{"h-1", "bob", {6'000, "USD"}, 300}).then({held{promised, now}});
  of.when(put_on_hold{"h-1", "bob", {6'000, "USD"}, 300}).then({});
  of.when(put_on_hold{"h-1", "bob", {5'000, "USD"}, 300}).rejected("hold_conflict");
  of.when(transfer{"t-1", "bob", {4'001, "USD"}, {}}).rejected("insufficient_funds");
  SUBCASE("a part is posted, the rest is free") {
    of.when(post{"h-1", money{5'000, "USD"}, {}}).then({sent{"h-1", "bob", {5'000, "USD"}, "", "h-1", 5'000, now}});
    of.when(post{"h-1", {}, {}}).rejected("hold_unknown");
    of.when(transfer{"t-1", "bob", {5'000, "USD"}, {}}).then({sent{"t-1", "bob", {5'000, "USD"}, "", "", 0, now}});
  }
  SUBCASE("more than that is not") { of.when(post{"h-1", money{6'001, "USD"}, {}}).rejected("above_hold"); }
  SUBCASE("it is released, once") {
    of.when(release{"h-1"}).then({hold_released{"h-1", false, now}});
    of.when(release{"h-1"}).then({});
  }
  SUBCASE("its time counts, not when the timer gets round to it") {
    of.at(now + 300s).when(post{"h-1", {}, {}}).rejected("hold_unknown");
    of.when_woken().then({hold_released{"h-1", true, now + 300s}});
  }
}

TEST_CASE("account: what others have sent is received once, however often it comes") {
  auto of = wallet();
  of.by("")
      .when(receive{0, {entry(5, 10'000), entry(6, 300), entry(9, 200)}})
      .then({received{0, {entry(6, 300), entry(9, 200)}, 10'500, now}});
  of.when(receive{0, {entry(6, 300), entry(9, 200)}}).then({});
  of.when(receive{3, {entry(6, 1)}}).then({received{3, {entry(6, 1)}, 10'501, now}});  // another shard's offsets
}

TEST_CASE("account: money that can't stay goes back, and only that") {
  auto of = wallet();
  of.when(receive{0, {entry(6, 300), entry(7, 50, "EUR"), entry(8, 200)}})
      .then({refused{0, 7, "t7", "bank", {50, "EUR"}, "currency_mixed", now},
             received{0, {entry(6, 300), entry(8, 200)}, 10'500, now}});
  of.when(receive{0, {entry(7, 50, "EUR")}}).then({});
  story nobody(make_account(), "account", "nobody");
  nobody.when(receive{1, {entry(2, 300)}}).then({refused{1, 2, "t2", "bank", {300, "USD"}, "account_unknown", start}});
  nobody.when(receive{1, {entry(2, 300)}}).then({});
}

}  // namespace payments_tests
