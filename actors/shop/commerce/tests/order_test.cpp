#include "actors/shop/commerce/contracts/order.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/rules/lines.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/settings.hpp"

namespace bv::commerce::order {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct order_story : scenario<contract> {
  order_story() : scenario(make_order(), "order", "order-1") {}
};

const lines two_mugs{{"MUG-1", "Mug", 2, {12'50, "USD"}}};
const money price{25'00, "USD"};
const money nothing{0, "USD"};
const place wish{"alice", two_mugs, price, "pay-1"};
const event is_placed = placed{"order-1", "alice", two_mugs, price, "pay-1", start, start + 30min};
const event is_confirmed = confirmed{start};
const event is_paid = paid{start};
const event is_shipped = shipped{"1Z", start};
const event is_delivered = delivered{start};
const event is_cancelled = cancelled{"out_of_stock", start};
const event is_refunded = refunded{price, "broken", start};

using events = std::vector<event>;

place of(lines ordered, std::int64_t total) { return {"alice", std::move(ordered), {total, "USD"}, "pay-1"}; }

/// What has happened to an order that stands at each status.
const std::vector<std::pair<status, events>> histories = {
    {status::unplaced, {}},
    {status::pending, {is_placed}},
    {status::confirmed, {is_placed, is_confirmed}},
    {status::paid, {is_placed, is_confirmed, is_paid}},
    {status::shipped, {is_placed, is_confirmed, is_paid, is_shipped}},
    {status::delivered, {is_placed, is_confirmed, is_paid, is_shipped, is_delivered}},
    {status::cancelled, {is_placed, is_cancelled}},
    {status::refunded, {is_placed, is_confirmed, is_paid, is_refunded}},
};
const events& history(status of) { return histories[static_cast<std::size_t>(of)].second; }

/// Where a command leads from where; it is refused from everywhere else.
struct way {
  command asked;
  status to;
  std::vector<status> from;
  std::vector<status> without_effect = {};
};
const std::vector<way> ways = {
    {confirm{}, status::confirmed, {status::pending}, {status::confirmed}},
    {mark_paid{}, status::paid, {status::confirmed}, {status::paid}},
    {ship{"1Z"}, status::shipped, {status::paid}},
    {deliver{}, status::delivered, {status::shipped}},
    {order::cancel{"late"},
     status::cancelled,
     {status::pending, status::confirmed, status::paid},
     {status::unplaced, status::cancelled}},
    {complete_refund{price, "broken"},
     status::refunded,
     {status::paid, status::shipped, status::delivered},
     {status::refunded}},
};

bool holds(const std::vector<status>& among, status one) {
  return std::find(among.begin(), among.end(), one) != among.end();
}

}  // namespace

TEST_CASE("order: the checkout saga places it, pending") {
  order_story story;
  story.when(wish).then({is_placed});
  CHECK(story.now_held().status == status::pending);
  story.when(wish).without_effect();
  story.when(of(two_mugs, 25'01)).rejected("order_exists");
}

TEST_CASE("order: it goes from pending to delivered") {
  order_story story;
  story.given({is_placed}).at(start + 1min).when(confirm{}).then({confirmed{start + 1min}});
  story.when(mark_paid{}).then({paid{start + 1min}});
  story.at(start + 2h).when(ship{"1Z"}).then({shipped{"1Z", start + 2h}});
  story.at(start + 3h).when(deliver{}).then({delivered{start + 3h}});
  CHECK(story.now_held().status == status::delivered);
  CHECK(story.now_held().tracking_code == "1Z");
  CHECK(story.now_held().updated_at == start + 3h);
}

TEST_CASE("order: every transition leads where it may, and is refused from everywhere else") {
  for (const auto& way : ways)
    for (const auto& [from, history] : histories) {
      CAPTURE(to_string(from));
      CAPTURE(to_string(way.to));
      order_story story;
      story.given(history);
      REQUIRE(story.now_held().status == from);
      story.when(way.asked);
      if (holds(way.from, from))
        CHECK(story.now_held().status == way.to);
      else if (holds(way.without_effect, from))
        story.without_effect();
      else if (from == status::unplaced)
        story.rejected("order_unknown", error_kind::not_found);
      else
        story.rejected("order_transition");
    }
}

TEST_CASE("order: its total is the sum of its lines") {
  order_story story;
  story.when(of(two_mugs, 24'99)).rejected("order_total_mismatch", error_kind::invalid);
  auto euros = wish;
  euros.total.currency = "EUR";
  story.when(euros).rejected("order_total_mismatch", error_kind::invalid);
}

TEST_CASE("order: all its lines are in one currency and have a price") {
  order_story story;
  story.when(of({{"A", "A", 1, {20'00, "USD"}}, {"B", "B", 1, {20'00, "EUR"}}}, 40'00)).rejected("currency_mixed");
  story.when(of({{"A", "A", 1, {20'00, "USD"}}, {"B", "B", 1, {-5'00, "USD"}}}, 15'00));
  story.rejected("price_out_of_range", error_kind::invalid);
}

TEST_CASE("order: it is worth $10 to $10,000 and has at most fifty lines") {
  order_story story;
  story.when(of({{"A", "A", 1, {9'99, "USD"}}}, 9'99)).rejected("order_below_minimum");
  story.when(of({{"A", "A", 1, {10'000'01, "USD"}}}, 10'000'01)).rejected("order_above_maximum");
  lines many;
  for (int i = 0; i < 51; ++i) many.put({"SKU-" + std::to_string(i), "", 1, {1'00, "USD"}});
  story.when(of(many, 51'00)).rejected("order_too_many_lines");
  many.erase("SKU-0");
  story.when(of(many, 50'00)).then({placed{"order-1", "alice", many, {50'00, "USD"}, "pay-1", start, start + 30min}});
}

TEST_CASE("order: what it may be is configured, and so is how long it waits") {
  order_story story;
  story.facts().put(std::string(runtime::settings_name), std::string(rules_row),
                    encode(shop_rules{.order_lines_max = 1, .item_quantity_max = 2, .payment_minutes = 5}));
  story.facts().put(std::string(runtime::settings_name), worth_row("USD"), encode(order_worth{1'00, 30'00}));
  story.when(of({{"A", "A", 1, {99, "USD"}}}, 99)).rejected("order_below_minimum");
  story.when(of({{"A", "A", 1, {30'01, "USD"}}}, 30'01)).rejected("order_above_maximum");
  story.when(of({{"A", "A", 3, {1'00, "USD"}}}, 3'00)).rejected("item_limit");
  story.when(of({{"A", "A", 1, {1'00, "USD"}}, {"B", "B", 1, {1'00, "USD"}}}, 2'00)).rejected("order_too_many_lines");
  story.when(wish).then({placed{"order-1", "alice", two_mugs, price, "pay-1", start, start + 5min}});
  CHECK(story.wakes_at() == start + 5min);
}

TEST_CASE("order: an old one, which says nothing of it, waits half an hour for its money") {
  order_story story;
  story.given({placed{"order-1", "alice", two_mugs, price, "pay-1", start}});
  CHECK(story.wakes_at() == start + 30min);
}

TEST_CASE("order: once confirmed it does not expire, because its money may have been taken") {
  order_story story;
  story.given(history(status::confirmed));
  CHECK(story.wakes_at() == timestamp{});
  story.at(start + 31min).when(expire{}).without_effect();
}

TEST_CASE("order: pending after thirty minutes it is cancelled") {
  order_story story;
  story.given(history(status::pending));
  CHECK(story.wakes_at() == start + 30min);
  story.at(start + 30min - 1ns).when(expire{}).without_effect();
  story.when_woken().then({cancelled{"unpaid", start + 30min}});
  CHECK(story.now_held().status == status::cancelled);
  CHECK(story.now_held().reason == "unpaid");
  CHECK(story.wakes_at() == timestamp{});
}

TEST_CASE("order: a paid one has no timer, and a late one is ignored") {
  order_story story;
  story.given(history(status::paid));
  CHECK(story.wakes_at() == timestamp{});
  story.at(start + 24h).when(expire{}).without_effect();
}

TEST_CASE("order: its customer may ask to cancel it until the parcel leaves") {
  for (const auto from : {status::pending, status::confirmed, status::paid}) {
    order_story story;
    story.given(history(from)).by("alice").when(request_cancellation{"changed my mind"});
    story.then({cancellation_requested{"changed my mind", "alice", start}});
    CHECK(story.now_held().status == from);
    story.when(request_cancellation{}).without_effect();
  }
  order_story story;
  story.given(history(status::shipped)).by("alice").when(request_cancellation{}).rejected("order_transition");
}

TEST_CASE("order: while a cancellation is being worked on it does not move on") {
  order_story story;
  story.given({is_placed}).by("alice").when(request_cancellation{}).by("");
  story.when(confirm{}).rejected("order_request_pending");
  story.when(order::cancel{"customer"}).then({cancelled{"customer", start}});
  CHECK(story.now_held().request == request::none);

  order_story confirmed_one;
  confirmed_one.given({is_placed, is_confirmed, cancellation_requested{"", "alice", start}});
  confirmed_one.when(mark_paid{}).rejected("order_request_pending");

  order_story paid_one;
  paid_one.given({is_placed, is_confirmed, is_paid, cancellation_requested{"", "alice", start}});
  paid_one.when(ship{}).rejected("order_request_pending");
  paid_one.by("alice").when(request_refund{}).rejected("order_request_pending");
  paid_one.by("staff").when(accept_refund{.everything = true}).rejected("order_request_pending");
  paid_one.by("").when(decline_request{"too late"});
  paid_one.then({request_declined{request::cancellation, "too late", start}});
  paid_one.when(ship{}).then({shipped{"", start}});
}

/// What has been sold, and the ways in which it goes back.
const unit_list one_mug{{"MUG-1", 1}}, both_mugs{{"MUG-1", 2}};

std::vector<refund_part> on_mugs(std::int64_t minor) { return {{"MUG-1", minor}}; }

grant granted(std::string id, std::optional<money> amount, unit_list lines = {}, bool restock = false) {
  return {std::move(id), std::move(amount), std::move(lines), restock};
}

TEST_CASE("order: whoever wants the money back before the parcel leaves gets it, and the goods go back to the shelf") {
  order_story story;
  story.given(history(status::paid)).by("alice").when(request_refund{"too dear"});
  story.then({refund_requested{"too dear", "alice", start},
              refund_accepted{granted("order-refund-3", std::nullopt, both_mugs), "too dear", "", start}});
  story.when(request_refund{}).without_effect();
  story.by("").when(ship{}).rejected("order_request_pending");
  story.when(record_refund{"order-refund-3", price, "too dear", nothing});
  story.then({refund_recorded{"order-refund-3", price, "too dear", start, nothing, on_mugs(25'00)},
              refunded{price, "too dear", start, true}, goods_returned{"return-5", both_mugs, start}});
  CHECK(story.now_held().status == status::refunded);
  CHECK(story.now_held().request == request::none);
}

TEST_CASE("order: once the parcel has left, the merchant decides about a refund") {
  for (const auto from : {status::shipped, status::delivered}) {
    order_story story;
    story.given(history(from)).by("alice").when(request_refund{"broken"});
    story.then({refund_requested{"broken", "alice", start}});
    story.when(request_refund{}).without_effect();
    story.when(accept_refund{.everything = true}).rejected("order_yours", error_kind::forbidden);
    story.when(decline_refund{"no"}).rejected("order_yours", error_kind::forbidden);
    story.by("staff").when(decline_refund{"worn"}).then({request_declined{request::refund, "worn", start, "staff"}});
    CHECK(story.now_held().request == request::none);
    story.when(decline_refund{"worn"}).without_effect();
  }
  order_story story;
  story.given({is_placed}).by("alice").when(request_refund{}).rejected("order_transition");
}

TEST_CASE("order: a refund is accepted line by line, as an amount, or for everything") {
  order_story story;
  story.given(history(status::delivered)).by("staff");
  const auto id = "order-refund-5";
  SUBCASE("a line at its price, back on the shelf") {
    story.when(accept_refund{.lines = one_mug, .restock = true, .reason = "broken"});
    story.then({refund_accepted{granted(id, money{12'50, "USD"}, one_mug, true), "broken", "staff", start}});
    story.when(accept_refund{.everything = true}).rejected("order_request_pending");
    story.by("").when(record_refund{id, {12'50, "USD"}, "", {12'50, "USD"}});
    story.then({refund_recorded{id, {12'50, "USD"}, "", start, {12'50, "USD"}, on_mugs(12'50)},
                goods_returned{"return-6", one_mug, start}});
    CHECK(story.now_held().status == status::delivered);
    CHECK(story.now_held().returned == one_mug);
    story.by("staff").when(accept_refund{.lines = both_mugs}).rejected("units_unknown");
    story.when(accept_refund{.everything = true});
    story.then({refund_accepted{granted("order-refund-8", std::nullopt, one_mug), "", "staff", start}});
  }
  SUBCASE("a line for less than its price") {
    story.when(accept_refund{.lines = one_mug, .amount = money{5'00, "USD"}, .units = units_after_refund::given_up});
    story.then({refund_accepted{granted(id, money{5'00, "USD"}, one_mug), "", "staff", start}});
  }
  SUBCASE("money for no goods in particular") {
    story.when(accept_refund{.amount = money{5'00, "USD"}});
    story.then({refund_accepted{granted(id, money{5'00, "USD"}), "", "staff", start}});
  }
  SUBCASE("what is not clear or not there is refused") {
    story.when(accept_refund{}).rejected("refund_unclear", error_kind::invalid);
    story.when(accept_refund{.lines = unit_list{}}).rejected("refund_unclear", error_kind::invalid);
    story.when(accept_refund{.lines = one_mug, .everything = true}).rejected("refund_unclear", error_kind::invalid);
    story.when(accept_refund{.lines = unit_list{{"CUP", 1}}}).rejected("units_unknown");
    story.when(accept_refund{.amount = money{25'01, "USD"}}).rejected("refund_above_total");
    story.when(accept_refund{.amount = money{0, "USD"}}).rejected("amount_not_positive", error_kind::invalid);
    story.when(accept_refund{.amount = money{1, "EUR"}}).rejected("currency_mixed");
  }
}

TEST_CASE("order: fully refunded on its payment it does not ship, whoever made the refunds") {
  order_story story;
  story.given(history(status::paid)).when(record_refund{"r-1", {10'00, "USD"}, "late", {15'00, "USD"}});
  story.then({refund_recorded{"r-1", {10'00, "USD"}, "late", start, {15'00, "USD"}, on_mugs(10'00)}});
  story.when(record_refund{"r-1", {10'00, "USD"}, "late", {15'00, "USD"}}).without_effect();
  CHECK(story.now_held().refunded == money{10'00, "USD"});
  story.when(record_refund{"r-2", {15'00, "USD"}, "lost", nothing});
  story.then({refund_recorded{"r-2", {15'00, "USD"}, "lost", start, nothing, on_mugs(15'00)},
              refunded{price, "lost", start, true}, goods_returned{"return-4", both_mugs, start}});
  story.when(ship{}).rejected("order_transition");
}

TEST_CASE("order: it counts what its payment has given back before orders heard of refunds") {
  order_story story;
  story.given(history(status::paid)).when(record_refund{"r-2", {15'00, "USD"}, "lost", nothing});
  story.then({refund_recorded{"r-2", {15'00, "USD"}, "lost", start, nothing, on_mugs(15'00)},
              refunded{price, "lost", start, true}, goods_returned{"return-3", both_mugs, start}});
  SUBCASE("and that a saga had brought everything back with the money") {
    order_story old;
    old.given(history(status::refunded)).by("staff").when(take_back{one_mug}).rejected("units_unknown");
  }
}

TEST_CASE("order: two refunds may be heard in the other order") {
  order_story story;
  story.given(history(status::delivered)).when(record_refund{"r-2", {5'00, "USD"}, "", {15'00, "USD"}});
  story.when(record_refund{"r-1", {5'00, "USD"}, "", {20'00, "USD"}});
  CHECK(story.now_held().refunded == money{10'00, "USD"});
}

TEST_CASE("order: what it may do later is refused for now, what it can't do any more for good") {
  const auto passing = [](status at, const command& asked) {
    order_story story;
    story.given(history(at)).by("staff").when(asked);
    return story.passes();
  };
  CHECK(passing(status::unplaced, ship{}));
  CHECK(passing(status::pending, ship{}));
  CHECK(passing(status::paid, deliver{}));
  CHECK_FALSE(passing(status::delivered, ship{}));
  CHECK_FALSE(passing(status::cancelled, deliver{}));
  CHECK_FALSE(passing(status::shipped, request_cancellation{}));
}

TEST_CASE("order: refunded before the sale was written down it is refunded with it") {
  order_story story;
  story.given(history(status::confirmed)).when(record_refund{"r-1", price, "mistake", nothing});
  story.then({refund_recorded{"r-1", price, "mistake", start, nothing, on_mugs(25'00)}});
  story.when(mark_paid{})
      .then({paid{start}, refunded{price, "", start, true}, goods_returned{"return-3", both_mugs, start}});
}

TEST_CASE("order: a parcel on its way is not on the shelf, until somebody says that it is back") {
  order_story story;
  story.given(history(status::shipped)).when(record_refund{"r-1", price, "lost", nothing});
  story.then({refund_recorded{"r-1", price, "lost", start, nothing, on_mugs(25'00)}, refunded{price, "lost", start}});
  story.by("alice").when(take_back{one_mug}).rejected("order_yours", error_kind::forbidden);
  story.by("staff").when(take_back{one_mug}).then({goods_returned{"return-6", one_mug, start}});
  story.when(take_back{both_mugs}).rejected("units_unknown");
  story.when(take_back{one_mug}).then({goods_returned{"return-7", one_mug, start}});
  order_story paid_one;
  paid_one.given(history(status::paid)).when(take_back{one_mug}).rejected("order_transition");
}

TEST_CASE("order: while it is being cancelled, a refund by hand ends nothing") {
  order_story story;
  story.given(history(status::paid)).given({cancellation_requested{"", "alice", start}});
  story.when(record_refund{"r-1", price, "mistake", nothing})
      .then({refund_recorded{"r-1", price, "mistake", start, nothing, on_mugs(25'00)}});
  SUBCASE("the saga does") { story.when(order::cancel{"late"}).then({cancelled{"late", start}}); }
  SUBCASE("or nobody could cancel it") {
    story.when(decline_request{"too late"});
    story.then({request_declined{request::cancellation, "too late", start}, refunded{price, "too late", start, true},
                goods_returned{"return-5", both_mugs, start}});
  }
}

TEST_CASE("order: a refund that could not be made leaves the order as it was") {
  order_story story;
  story.given(history(status::delivered)).by("staff").when(accept_refund{.everything = true});
  story.by("").when(decline_request{"refund_above_captured"});
  story.then({request_declined{request::refund, "refund_above_captured", start}});
  CHECK_FALSE(story.now_held().granted.has_value());
}

TEST_CASE("order: nobody but its customer may ask") {
  order_story story;
  story.given(history(status::paid)).by("mallory");
  story.when(request_cancellation{}).rejected("order_not_yours", error_kind::forbidden);
  story.when(request_refund{}).rejected("order_not_yours", error_kind::forbidden);
}

TEST_CASE("order: a refund is part of what was paid, or all of it") {
  order_story story;
  story.given(history(status::delivered));
  story.when(complete_refund{{0, "USD"}, ""}).rejected("amount_not_positive", error_kind::invalid);
  story.when(complete_refund{{25'01, "USD"}, ""}).rejected("refund_above_total");
  story.when(complete_refund{{5'00, "EUR"}, ""}).rejected("currency_mixed");
  story.when(complete_refund{{5'00, "USD"}, "scratch"}).then({refunded{{5'00, "USD"}, "scratch", start}});
}

TEST_CASE("order: declining a request that nobody made changes nothing") {
  order_story story;
  story.given({is_placed}).when(decline_request{"why"}).without_effect();
}

}  // namespace bv::commerce::order
