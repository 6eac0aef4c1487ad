#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/promotion.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {
namespace {

namespace promotion = commerce::promotion;
namespace flash = commerce::sale;

std::vector<violation> judge_sale(std::vector<flash::event> events) {
  history h;
  events.insert(events.begin(), flash::scheduled{"s", {.quota = 3, .per_customer_max = 2}});
  h.log<flash::contract>("s", std::move(events));
  return h.judge_by("limits_hold");
}

TEST_CASE("limits hold: what is held and what is sold of a sale count together") {
  const flash::event two = flash::claimed{{"ada", 2}}, bought = flash::bought{"MUG", {"O1", "ada", 2}};
  CHECK(judge_sale({two, bought, flash::claimed{{"bob", 1}}}).empty());
  CHECK(says(judge_sale({two, bought, flash::claimed{{"bob", 2}}}), "4 are used, but the limit is 3"));
  CHECK(says(judge_sale({two, bought, flash::claimed{{"ada", 1}}}), "ada has 3"));
  CHECK(says(judge_sale({bought}), "without a claim"));
}

TEST_CASE("limits hold: a coupon counts the orders that stand, and no others") {
  const auto judged = [](const order::event& ending, std::vector<promotion::event> uses) {
    history h;
    h.log<order::contract>(
        "O1", {order::placed{.particulars = commerce::particulars{{.discounts = {{"ONE", "", 1, true}}}}}, ending});
    uses.insert(uses.begin(), promotion::offered{{.uses_max = 1}});
    h.log<promotion::contract>("ONE", std::move(uses));
    return h.judge_by("limits_hold");
  };
  const promotion::event used = promotion::redeemed{"O1", "ada"};
  CHECK(judged(order::paid{}, {used}).empty());
  CHECK(judged(order::cancelled{}, {used, promotion::given_back{"O1", "ada"}}).empty());
  CHECK(says(judged(order::cancelled{}, {used}), "still counts"));
  CHECK(says(judged(order::refunded{}, {used}), "still counts"));
  CHECK(says(judged(order::paid{}, {}), "does not count"));
  CHECK(says(judged(order::paid{}, {used, promotion::redeemed{"O2", "bob"}}), "2 are used, but the limit is 1"));
}

}  // namespace
}  // namespace bv::sim::testing
