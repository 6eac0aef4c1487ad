#include "actors/shop/commerce/contracts/invoice_book.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/mirror/forced_promotion.hpp"

namespace bv::commerce::invoice_book {
namespace {

using test::start;

TEST_CASE("invoice book: numbers go on from where the shop was, and what is delivered again gets none") {
  test::scenario<contract> story(make_invoice_book(), "main");
  story.when(open{999'999, 0}).then({opened{999'999, 0}});
  story.when(issue{2, {{7, "a", ""}}}).then({issued{2, 7, {{"I-1000000", "a", "", start, 1}}}});
  story.when(issue{2, {{7, "a", ""}, {9, "a", "r"}}}).then({issued{2, 9, {{"C-000001", "a", "r", start, 1}}}});
  story.when(issue{2, {{9, "a", "r"}}}).without_effect();
  story.when(issue{0, {{1, "b", ""}}}).then({issued{0, 1, {{"I-1000001", "b", "", start, 1}}}});
  story.when(open{5, 5}).rejected("book_in_use");
}

TEST_CASE("invoice book: after a forced promotion, numbers continue in the series of its epoch") {
  test::scenario<contract> story(make_invoice_book(), "main");
  story.when(issue{0, {{1, "a", ""}}}).then({issued{0, 1, {{"I-000001", "a", "", start, 1}}}});
  runtime::settings chosen;
  runtime::set_forced_promotion(chosen, {36 * 36 * 10 + 35, start});
  for (const auto& [name, row] : chosen) story.facts().put(std::string(runtime::settings_name), name, row);
  story.when(issue{0, {{2, "b", ""}, {3, "a", "r"}}});
  story.then({issued{0, 3, {{"I-A0Z-000002", "b", "", start, 1}, {"C-A0Z-000001", "a", "r", start, 1}}}});
}

}  // namespace
}  // namespace bv::commerce::invoice_book
