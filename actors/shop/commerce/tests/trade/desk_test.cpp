// covers: actors/shop/commerce/views/invoice_sheet.cpp actors/shop/commerce/views/invoices.cpp actors/shop/commerce/views/order_lists.cpp actors/shop/commerce/views/sales.cpp actors/shop/commerce/sagas/invoices.cpp
#include "actors/shop/commerce/contracts/orders_by_customer.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "runtime/common/calendar.hpp"

namespace bv::commerce::trade {
namespace {

using namespace std::chrono_literals;

using orders_by_customer::list_orders;
using ids = std::vector<std::string>;

ids listed(open_shop& here, const list_orders& query) {
  ids found;
  for (const auto& one : here.answer<orders_by_customer::order_page>(query).items) found.push_back(one.id);
  return found;
}

TEST_CASE("desk: orders are found by whatever somebody knows of them, and summed up") {
  open_shop here;
  here.offer("TEN", {.percent = 10});
  const auto first = here.buy("o-1", {{"MUG", 1}}, with_coupons({"TEN"}));
  const address bern{.name = "Zoë Müller", .line1 = "Gasse 1", .city = "Bern", .postal_code = "3011", .country = "CH"};
  const auto second = here.buy("o-2", {{"BOOK", 2}}, {.ship_to = bern});
  CHECK(here.on_order("o-2", order::ship{"1Z999"}) == "");
  CHECK(here.on_order("o-2", order::ask_return{"r", {{"BOOK", 1}}}, "ada") == "");
  auto spoken = first.number;
  std::ranges::replace(spoken, '-', ' ');
  for (const auto& text : {spoken, std::string("i-000001"), std::string("o-1"), std::string("ten berlin")})
    CHECK(listed(here, {.text = text}) == ids{"o-1"});
  for (const auto* text : {"zoe muller", "1z999", "3011 book"}) CHECK(listed(here, {.text = text}) == ids{"o-2"});
  CHECK(listed(here, {.text = "zoe berlin"}).empty());
  CHECK(listed(here, {.from = second.placed_at}) == ids{"o-2"});
  CHECK(listed(here, {.until = second.placed_at}) == ids{"o-1"});
  CHECK(listed(here, {.country = "ch"}) == ids{"o-2"});
  CHECK(listed(here, {.returns_open = true}) == ids{"o-2"});
  CHECK(here.answer<orders_by_customer::order_page>(list_orders{.limit = 1, .with_totals = true}).totals ==
        std::vector<orders_by_customer::order_sum>{{2, usd(first.total.minor + second.total.minor), 0}});
}

TEST_CASE("desk: the picking list has what is still to leave, the oldest order first") {
  open_shop here;
  here.buy("o-1", {{"MUG", 3}});
  here.buy("o-2", {{"MUG", 1}, {"BOOK", 1}});
  CHECK(here.on_order("o-1", order::cancel_lines{{{"MUG", 1}}}) == "");
  const auto list = here.answer<desk::picking>(desk::picking_list{});
  CHECK(list.picks == std::vector<desk::pick>{{"BOOK", "BOOK", 1}, {"MUG", "MUG", 3}});
  CHECK(list.packets.at(0).order_id == "o-1");
  CHECK(list.packets.at(0).to->city == "Berlin");
}

TEST_CASE("desk: paid orders and refunds get the next number, and their pages say what the bill says") {
  open_shop here;
  here.fill("ada", {{"MUG", 2}});
  CHECK(here.check_out("ada", {"o~decline"}) == "");
  here.buy("o", {}, {.language = "de-AT"});
  CHECK(here.on_order("o", order::cancel_lines{{{"MUG", 1}}}) == "");
  const auto papers = here.answer<desk::invoice_page>(desk::list_invoices{}).items;
  REQUIRE(papers.size() == 2);
  CHECK(papers[0].number == "C-000001");
  const auto invoice = here.answer<desk::sheet>(desk::my_invoice{"o"}, "ada").content;
  for (const auto* piece : {"Rechnung I-000001", "Ada &lt;b&gt;", "10115 Berlin", "29,90", "4,77", "DE999999999"})
    CHECK_MESSAGE(invoice.find(piece) != invoice.npos, piece);
  const auto credit = here.answer<desk::sheet>(desk::print_invoice{"C-000001"}).content;
  for (const auto* piece : {"I-000001", "12,50", "2,00"}) CHECK_MESSAGE(credit.find(piece) != credit.npos, piece);
}

TEST_CASE(
    "desk: a sale counts on its day in the shop's zone, a refund on its own, and all groupings come to the same") {
  open_shop here;
  const auto today = common::day_of(here.time.now(), "Europe/Berlin") + std::chrono::days{1};
  const auto midnight = common::beginning_of(today + std::chrono::days{1}, "Europe/Berlin");
  here.advance(midnight - here.time.now() - 1s);
  here.offer("TEN", {.percent = 10});
  const auto total = here.buy("o", {{"MUG", 2}, {"BOOK", 1}}, with_coupons({"TEN"})).total.minor;
  here.advance(1s);
  CHECK(here.on_order("o", order::cancel_lines{{{"BOOK", 1}}}) == "");
  const auto report = [&](desk::grouping by) { return here.answer<desk::report>(desk::sales_report{by}); };
  CHECK(report(desk::grouping::day).rows.at(0).provisional);
  here.advance(5min);
  const auto days = report(desk::grouping::day).rows;
  REQUIRE(days.size() == 2);
  CHECK(days[0] == desk::figures{common::day_text(today), "USD", 1, 3, 31'01, 3'10, 4'12, 5'00, 0, 0, total, false,
                                 total - 5'00, 0, 3});
  CHECK(days[1] == desk::figures{days[1].key, "USD", 0, 0, 0, 0, 0, 0, 9'63, 63, -9'63, true, -9'00, 1, -1});
  for (const auto& [by, keys] : {std::pair(desk::grouping::product, ids{"(shipping)", "BOOK", "MUG"}),
                                 {desk::grouping::category, {"(shipping)", "Books", "Kitchen > Mugs"}},
                                 {desk::grouping::channel, {"web"}}}) {
    ids found;
    std::int64_t net = 0;
    for (const auto& row : report(by).rows) found.push_back(row.key), net += row.net_minor;
    CHECK(found == keys);
    CHECK(net == total - 9'63);
  }
}

TEST_CASE("desk: what sells quickly runs out first") {
  open_shop here;
  here.buy("o", {{"MUG", 10}, {"BOOK", 4}, {"SHIRT-M", 1}});
  CHECK(here.answer<desk::shortages>(desk::running_out{.past_days = 1, .within_days = 7}).items ==
        std::vector<desk::shortage>{{"MUG", "MUG", 10, 10, 24}, {"BOOK", "BOOK", 16, 4, 96}});
}

}  // namespace
}  // namespace bv::commerce::trade
