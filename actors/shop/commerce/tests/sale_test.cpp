#include "actors/shop/commerce/contracts/sale.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::sale {
namespace {

using namespace std::chrono_literals;
using sale_ticker::phase;
using test::start;

struct sale_story : test::scenario<contract> {
  sale_story() : scenario(make_sale(), "s") {
    given({scheduled{"s", {"LAMP", {49'00, "USD"}, start, start + 1h, 3, 2}, start - 1h},
           announced{phase::planned, 3, 1, start - 1h}});
  }
};

TEST_CASE("sale: claims end with its quota, its customer's limit and its time") {
  sale_story story;
  story.by("ada").at(start - 1ns).when(claim{1}).rejected("sale_not_begun");
  story.at(start).when(claim{3}).rejected("customer_limit");
  story.when(claim{1}).then({claimed{{"ada", 1, start + 5min}}});
  story.at(start + 1min).when(claim{2}).then({claimed{{"ada", 2, start + 5min}}});
  story.by("bob").when(claim{2}).rejected("sold_out");
  CHECK(story.passes());
  story.by("").when(buy{"o", "ada", 2}).then({bought{"LAMP", {"o", "ada", 2, start + 5min}}});
  story.when(buy{"o", "ada", 2}).without_effect();
  story.when(buy{"p", "ada", 1}).rejected("claim_expired");
  story.by("ada").when(claim{1}).rejected("customer_limit");
  story.by("bob").at(start + 1h).when(claim{1}).rejected("sale_over");
}

TEST_CASE("sale: what is not bought in time, or not for good, is there for others") {
  sale_story story;
  const purchase made{"o", "ada", 2, start + 5min};
  story.given({claimed{{"ada", 2, start + 5min}}, bought{"LAMP", made}})
      .when(give_back{"o"})
      .then({given_back{"LAMP", made, true}});
  story.at(start + 5min).when(buy{"p", "ada", 2}).rejected("claim_expired");
  story.when_woken().then({claim_expired{"ada"}});
  story.by("bob").when(claim{2}).then({claimed{{"bob", 2, start + 10min}}});
}

TEST_CASE("sale: it tells its start, what is left at most five times a second, and its end") {
  sale_story story;
  story.at(start - 1h).when_woken().then({announced{phase::running, 3, 2, start}});
  story.given({claimed{{"ada", 1, start + 2h}}, claimed{{"bob", 1, start + 2h}}});
  story.when_woken().then({announced{phase::running, 1, 3, start + 200ms}});
  story.at(start + 1min).when(withdraw{}).then({withdrawn{"LAMP", start + 1min}});
  story.when_woken().then({announced{phase::over, 1, 4, start + 1min}});
  CHECK(story.wakes_at() == start + 2h);
}

}  // namespace
}  // namespace bv::commerce::sale
