// covers: actors/shop/commerce/views/book_export.cpp
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "runtime/common/calendar.hpp"

namespace bv::commerce::trade {
namespace {

TEST_CASE("books: the tax report and the CSV files have each sale and refund on its day, by country and rate") {
  auto terms = german_terms();
  terms.tax_rates[1].percent = "5.5";
  open_shop here(terms);
  const auto today = [&] { return common::day_text(common::day_of(here.time.now(), "Europe/Berlin")); };
  const auto first_day = today();
  const auto home = here.buy("o", {{"MUG", 2}, {"BOOK", 1}}, {.shipping = "parcel", .language = "de"}).number;
  here.advance(std::chrono::hours{24});
  const address bern{
      .name = "=1+1", .company = "A, B", .line1 = "Gasse", .city = "Bern", .postal_code = "3011", .country = "CH"};
  const auto abroad = here.buy("-p", {{"MUG", 1}}, {.ship_to = bern}).number;
  CHECK(here.on_order("o", order::cancel_lines{{{"MUG", 1}}}) == "");

  CHECK(here.answer<desk::tax_report>(desk::tax_by_rate{}).rows ==
        std::vector<desk::tax_figures>{{"USD", "CH", "", "", 17'40, 0, 0, 0, 17'40, 0},
                                       {"USD", "DE", "", "19", 25'13, 4'77, 10'50, 2'00, 14'63, 2'77},
                                       {"USD", "DE", "", "5.5", 10'14, 56, 0, 0, 10'14, 56}});
  CHECK(here.answer<desk::tax_report>(desk::tax_by_rate{first_day, first_day}).totals.at(0).tax_minor == 5'33);
  CHECK(here.answer<desk::report>(desk::sales_report{}).totals.at(0).net_of_tax_minor == 17'40 + 14'63 + 10'14);

  const auto body = [&](const auto& query) {
    const auto content = here.answer<desk::csv_file>(query).content;
    return content.substr(content.find('\n') + 1);
  };
  const std::string in_germany = "ada,Ada <b>,,,DE,,", in_switzerland = "ada,'=1+1,\"A, B\",,CH,,";
  const auto first_order =
      "o," + home + "," + first_day + ",paid,I-000001," + in_germany + "USD,31.15,4.12,5.33,40.60,12.50,2.00\r\n";
  const auto second_order =
      "'-p," + abroad + "," + today() + ",paid,I-000002," + in_switzerland + "USD,12.50,4.90,0.00,17.40,0.00,0.00\r\n";
  CHECK(body(desk::orders_as_csv{}) == first_order + second_order);
  CHECK(body(desk::orders_as_csv{first_day, first_day}) == first_order);
  CHECK(body(desk::orders_as_csv{today()}) == second_order);
  const auto first_invoice = "I-000001,invoice," + first_day + ",I-000001,o," + home + "," + in_germany;
  CHECK(body(desk::invoices_as_csv{first_day, first_day}) ==
        first_invoice + "VAT,19,USD,25.13,4.77,29.90\r\n" + first_invoice + "VAT,5.5,USD,10.14,0.56,10.70\r\n");
  CHECK(body(desk::invoices_as_csv{today()}) == "I-000002,invoice," + today() + ",I-000002,'-p," + abroad + "," +
                                                    in_switzerland + ",,USD,17.40,0.00,17.40\r\n" +
                                                    "C-000001,credit_note," + today() + ",I-000001,o," + home + "," +
                                                    in_germany + "VAT,19,USD,-10.50,-2.00,-12.50\r\n");

  CHECK(here.answer<desk::invoice_page>(desk::list_invoices{}).summaries.at(0) ==
        desk::invoice_summary{"C-000001", usd(-12'50), "ada", "Ada <b>"});
  CHECK(here.answer<desk::sheet>(desk::print_invoice{"I-000001"}).content.find("5,5\u00a0%") != std::string::npos);
}

}  // namespace
}  // namespace bv::commerce::trade
