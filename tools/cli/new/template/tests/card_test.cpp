#include "contracts/card.hpp"

#include <bitvelocity/testing.hpp>

#include "parts.hpp"

using namespace my_project::card;

TEST_CASE("card: only points that it has can be held") {
  bv::test::scenario<contract> card(my_project::card_rules(), "ada");
  card.given({earned{50}}).when(hold{"g1", 60}).rejected("too_few_points");
  card.when(hold{"g1", 50}).then({held{"g1", 50}});
}

TEST_CASE("card: what is released is free again, once") {
  bv::test::scenario<contract> card(my_project::card_rules(), "ada");
  card.given({earned{50}, held{"g1", 20}}).when(release{"g1"}).then({released{"g1", 20}});
  card.when(release{"g1"}).without_effect();
  CHECK(card.now_held().points == 50);
}
