#include "actors/shared/processor/contracts/dispute.hpp"

#include "actors/shared/providers/providers.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/upgrading.hpp"

namespace bv::processor::dispute {
namespace {

struct dispute_story : test::scenario<contract> {
  explicit dispute_story(const std::string& id = "dp_1") : scenario(providers::make_dispute(), id) {
    know("paid", commerce::payment::status::captured, commerce::provider::card);
    know("held", commerce::payment::status::authorized, commerce::provider::card);
    know("by-wallet", commerce::payment::status::captured, commerce::provider::wallet);
  }
  void know(const std::string& id, commerce::payment::status as, commerce::provider by) {
    const commerce::payments_by_customer::payment_row row{id, "ada", "order-" + id, as, {25'00, "USD"}, 0, {}, {}, by};
    facts().put(std::string(commerce::payments_view_name), commerce::payment_key("default", id), encode(row));
  }
};

const common::money all{25'00, "USD"};
const opened is_open{"dp_1", "paid", "order-paid", all, "fraudulent", test::start, false, {}, 1};
closed ended(outcome result) { return {result, all, test::start, false, {}, {}, 2}; }

}  // namespace

TEST_CASE("dispute: it is opened once and closed once") {
  dispute_story story;
  story.when(open{"paid", all, "fraudulent"}).then({is_open});
  story.when(open{"paid", all, "fraudulent"}).without_effect();
  story.when(open{"held", all}).rejected("dispute_exists");
  story.when(close{"paid", all, {}, outcome::won}).then({ended(outcome::won)});
  story.when(close{"paid", all, {}, outcome::lost}).without_effect();
}

TEST_CASE("dispute: its end may be the first that is heard of it") {
  dispute_story story;
  story.when(close{"paid", all, "fraudulent", outcome::lost}).then({is_open, ended(outcome::lost)});
  story.when(open{"paid", all}).without_effect();
  CHECK(story.now_held().status == status::lost);
}

TEST_CASE("dispute: a lost one can be won in part, and then in full") {
  dispute_story story;
  story.when(close{"paid", all, {}, outcome::lost});
  CHECK(story.now_held().lost_minor == 25'00);
  story.when(close{"paid", all, {}, outcome::lost, false, {}, common::money{15'00, "USD"}});
  CHECK(story.now_held().lost_minor == 15'00);
  story.when(close{"paid", all, {}, outcome::won, false, {}, all}).rejected("out_of_range", error_kind::invalid);
  story.when(close{"paid", all, {}, outcome::won}).then({revised{status::won, all, false, {}, 0, 4, test::start}});
  story.when(close{"paid", all, {}, outcome::lost}).without_effect();
}

TEST_CASE("dispute: an inquiry can become a chargeback, and not the reverse") {
  dispute_story story;
  story.when(open{"paid", all, {}, true});
  SUBCASE("while it is open") { CHECK(story.now_held().inquiry); }
  SUBCASE("after it was closed") {
    story.when(close{"paid", all, {}, outcome::won, true}).when(open{"paid", all, {}, true}).without_effect();
  }
  story.when(open{"paid", all}).when(open{"paid", all, {}, true}).without_effect();
  CHECK(story.now_held().status == status::open);
  CHECK_FALSE(story.now_held().inquiry);
}

TEST_CASE("dispute: while version 0.2.0 is in the cluster, what it cannot process has to wait") {
  dispute_story story;
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  story.when(open{"paid", all, {}, true}).rejected("cluster_upgrading", error_kind::unavailable);
  story.when(open{"paid", all}).then({opened{"dp_1", "paid", "order-paid", all, "", test::start}});
  story.when(close{"paid", all, {}, outcome::prevented}).rejected("cluster_upgrading", error_kind::unavailable);
  story.when(close{"paid", all, {}, outcome::lost}).then({closed{outcome::lost, all, test::start}});
  story.when(close{"paid", all, {}, outcome::won}).rejected("cluster_upgrading", error_kind::unavailable);
}

TEST_CASE("dispute: it is about money that was taken from a card") {
  dispute_story story;
  story.when(open{"none", all}).rejected("payment_unknown", error_kind::not_found);
  story.when(open{"held", all}).rejected("not_disputable");
  story.when(open{"by-wallet", all}).rejected("not_disputable");
  story.when(open{"paid", {25'00, "EUR"}}).rejected("currency_mixed");
  story.when(open{"paid", {0, "USD"}}).rejected("amount_not_positive", error_kind::invalid);
  dispute_story(std::string(101, 'd')).when(open{"paid", all}).rejected("id_too_long", error_kind::invalid);
}

}  // namespace bv::processor::dispute
