#include "actors/shared/fraud/contracts/fraud_case.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/fraud_aggregates.hpp"
#include "actors/shared/fraud/contracts/bv_fraud_view.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::fraud::fraud_case {
namespace {

using namespace std::chrono_literals;

constexpr timestamp due = test::start + 1h;

struct waiting_case : test::scenario<contract> {
  explicit waiting_case(bool approve_on_expiry = false) : scenario(make_fraud_case(), "payment.p") {
    const review asked{"ada", "bob", {50'00, "USD"}, due, approve_on_expiry};
    when(open{asked, 60}).then({opened{asked}});
    when(open{asked, 5}).without_effect();
  }
};

TEST_CASE("fraud case: a review is decided once, and not by its payer or payee") {
  waiting_case fixture;
  fixture.by("ada").when(approve{}).rejected("fraud_case_yours", error_kind::forbidden);
  fixture.by("bob").when(approve{}).rejected("fraud_case_yours", error_kind::forbidden);
  fixture.facts().put(std::string(commerce::guests_view_name), commerce::guest_key("default", "sam", "ada"), "ada");
  fixture.by("sam").when(approve{}).rejected("fraud_case_yours", error_kind::forbidden);  // ordered as the guest ada
  fixture.by("mia").when(approve{}).then({closed{status::approved, true, "mia", due}});
  fixture.when(approve{}).without_effect();
  fixture.when(reject{}).rejected("fraud_review_not_open");
  fixture.by("").when(withdraw{}).without_effect();
  CHECK(fixture.timer_due_at() == timestamp{});
}

TEST_CASE("fraud case: a review that nobody decides ends as the policy said") {
  for (const bool proceeds : {false, true}) {
    waiting_case fixture(proceeds);
    fixture.when(expire{}).without_effect();
    fixture.when_timer_fires().then({closed{status::expired, proceeds, "", due}});
    fixture.by("mia").when(approve{}).rejected("fraud_review_not_open");
  }
}

TEST_CASE("fraud case: only an assessed payment can be labelled, and not by its payer") {
  test::scenario<contract> fixture(make_fraud_case(), "order.o");
  fixture.by("mia").when(approve{}).rejected("fraud_review_not_open");
  fixture.when(set_label{label::fraud}).rejected("fraud_assessment_unknown", error_kind::not_found);
  fixture.facts().put("bv_fraud", "a/default/order.o", encode(bv_fraud_view::entry{.assessment = {.payer = "ada"}}));
  fixture.when(set_label{label::fraud}).then({labelled{label::fraud, "mia"}});
  fixture.when(set_label{label::fraud}).without_effect();
  fixture.by("ada").when(set_label{label::legitimate}).rejected("fraud_case_yours", error_kind::forbidden);
}

}  // namespace
}  // namespace bv::fraud::fraud_case
