#include "actors/domains/commerce/contracts/invoice_book.hpp"

#include "actors/domains/commerce/commerce.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::invoice_book {
namespace {

using test::start;

TEST_CASE("invoice book: numbers go on from where the shop was, and what is delivered again gets none") {
  test::scenario<contract> story(make_invoice_book(), "main");
  story.when(open{999'999, 0}).then({opened{999'999, 0}});
  story.when(issue{2, {{7, "a", ""}}}).then({issued{2, 7, {{"I-1000000", "a", "", start}}}});
  story.when(issue{2, {{7, "a", ""}, {9, "a", "r"}}}).then({issued{2, 9, {{"C-000001", "a", "r", start}}}});
  story.when(issue{2, {{9, "a", "r"}}}).without_effect();
  story.when(issue{0, {{1, "b", ""}}}).then({issued{0, 1, {{"I-1000001", "b", "", start}}}});
  story.when(open{5, 5}).rejected("book_in_use");
}

}  // namespace
}  // namespace bv::commerce::invoice_book
