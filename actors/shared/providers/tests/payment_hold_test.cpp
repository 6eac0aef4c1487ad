#include "actors/shared/providers/contracts/payment_hold.hpp"

#include "actors/providers_aggregates.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::providers::payment_hold {
namespace {

using namespace std::chrono_literals;

struct hold_story : test::scenario<contract> {
  hold_story() : scenario(make_payment_hold(), "main") {}
};

const timestamp cut = test::start - 5s;

}  // namespace

TEST_CASE("payment hold: it lasts until its own reconciliation is done, and starts again with the next promotion") {
  hold_story story;
  story.when(check{7, cut}).then({began{7, cut}, reconciliation_due{"promotion-7-1", 2}});
  story.when(check{7, cut}).rejected("payments_held", error_kind::overloaded);
  story.when(note_outcome{"promotion-6-1", ""}).without_effect();
  story.when(note_outcome{"promotion-7-1", ""}).then({released{false}});
  story.when(check{7, cut}).without_effect();
  story.when(check{8, cut - 72h}).then({began{8, cut - 72h}, reconciliation_due{"promotion-8-1", 5}});
  story.when(check{7, cut}).rejected("payments_held", error_kind::overloaded);
}

TEST_CASE("payment hold: a failed reconciliation is repeated until an operator releases the hold") {
  hold_story story;
  story.when(release{}).rejected("payment_hold_unknown", error_kind::not_found);
  story.given({began{7, cut}, reconciliation_due{"promotion-7-1", 2}});
  story.when(retry{}).without_effect();
  story.when(note_outcome{"promotion-7-1", "refused"}).then({reconciliation_failed{"refused", test::start + 1min}});
  story.when(check{7, cut}).rejected("payments_held", error_kind::overloaded);
  story.when(retry{}).then({reconciliation_due{"promotion-7-2", 2}});
  story.when(release{}).then({released{true}});
  story.when(release{}).without_effect();
  story.when(note_outcome{"promotion-7-2", "refused"}).without_effect();
  story.when(check{7, cut}).without_effect();
  CHECK(story.now_held().overridden);
}

}  // namespace bv::providers::payment_hold
