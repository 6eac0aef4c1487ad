#include "protocols/schema/sagas/dispute.hpp"

#include "actors/domains/commerce/views/payment_rows.hpp"
#include "actors/domains/providers/providers.hpp"
#include "include/bitvelocity/testing.hpp"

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
const opened is_open{"dp_1", "paid", "order-paid", all, "fraudulent", test::start};

}  // namespace

TEST_CASE("dispute: it is opened once and closed once") {
  dispute_story story;
  story.when(open{"paid", all, "fraudulent"}).then({is_open});
  story.when(open{"paid", all, "fraudulent"}).without_effect();
  story.when(open{"held", all}).rejected("dispute_exists");
  story.when(close{"paid", all, {}, outcome::won}).then({closed{outcome::won, all, test::start}});
  story.when(close{"paid", all, {}, outcome::lost}).without_effect();
}

TEST_CASE("dispute: its end may be the first that is heard of it") {
  dispute_story story;
  story.when(close{"paid", all, "fraudulent", outcome::lost}).then({is_open, closed{outcome::lost, all, test::start}});
  story.when(open{"paid", all}).without_effect();
  CHECK(story.now_held().status == status::lost);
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
