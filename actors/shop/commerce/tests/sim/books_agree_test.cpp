#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/desk.hpp"
#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {
namespace {

/// An order of 25.00, of which 5.00 have gone back.
std::vector<violation> judge_books(const std::vector<std::string>& numbers, std::int64_t reported_minor) {
  namespace book = commerce::invoice_book;
  history h;
  h.log<order::contract>("O1", {order::placed{"O1", "ada", {mugs()}, usd(25'00)}, order::paid{}, order::invoice_due{},
                                order::refund_recorded{"r", usd(5'00), "", {}, usd(20'00)}});
  for (const auto& number : numbers) h.log<book::contract>("main", {book::issued{0, 1, {{number, "O1"}}}});
  const auto row = encode(commerce::desk::figures{.net_minor = reported_minor});
  h.seen.read_models = {
      {0, "orders_by_customer", {{"f/default/c/12345678USDweb", row}, {"f/default/p/12345678USDMUG/", row}}}};
  return h.judge_by("books_agree");
}

TEST_CASE("books agree: reports have what orders have kept, and an invoice has the next number, once") {
  CHECK(judge_books({"I-000001"}, 20'00).empty());
  CHECK(says(judge_books({"I-000001"}, 25'00), "differs from the net order totals by -500 USD"));
  CHECK(says(judge_books({"I-000002"}, 20'00), "is not the next number"));
  CHECK(says(judge_books({"I-000001", "I-000002"}, 20'00), "is not due a document"));
  CHECK(says(judge_books({}, 20'00), "has no number"));
}

}  // namespace
}  // namespace bv::sim::testing
