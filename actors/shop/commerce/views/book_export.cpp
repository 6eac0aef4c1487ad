// Orders and invoices as CSV, for accounting. An order's date is a day in the shop's time zone, and a document's date
// is the one that it prints.

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/retained_invoices.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/views/book_csv.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "actors/shop/commerce/views/sales.hpp"

namespace bv::commerce {
namespace {

/// Invoices are listed by number. Their times can run backwards by the difference between the clocks of two nodes.
constexpr duration invoice_clock_skew_max = std::chrono::hours{1};

/// The cells customer, name, company, email, country and region.
template <class Plain>
void add_customer_cells(std::vector<std::string>& cells, const order::state& sold, const Plain& plain) {
  const auto who = sold.particulars ? sold.particulars->parties : parties{};
  const auto billed = who.bill_to.value_or(who.ship_to.value_or(address{}));
  cells.insert(cells.end(), {sold.customer, plain(billed.name), plain(billed.company), plain(who.email),
                             tax_country_of(sold), sold.particulars ? sold.particulars->bill.tax_region : ""});
}

result<desk::csv_file> export_orders(const desk::orders_as_csv& query, const runtime::asking& from,
                                     std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto days, period_of(query.from, query.until, from, tenant));
  const auto place_before = [](timestamp moment) {
    return common::newest_first({std::max<std::int64_t>(moment.ns - 1, 0)});
  };
  const common::index_range placed{row_key(order_table::all, {tenant, ""}), place_before(days.ends()),
                                   place_before(days.begins()), true};
  BV_ASSIGN(const auto entries, common::read_index(view, placed, std::nullopt, exported_rows_max + 1));
  if (entries.size() > exported_rows_max) return export_too_large();
  book_csv csv(
      "order_id,order_number,date,status,invoice,customer,name,company,email,country,region,"
      "currency,goods_net,shipping_net,tax,total,refunded,refunded_tax");
  for (const auto& entry : entries)
    view.expect(common::key_buffer(order_table::documents, {tenant, entry.value}).view());
  for (const auto& entry : entries) {
    BV_ASSIGN(const auto sold, whole_order(view, tenant, entry.value));
    if (sold.id.empty()) continue;  // another replica, which was ahead, has returned the index entry
    BV_ASSIGN(const auto papers,
              row_or_empty<desk::documents>(view, row_key(order_table::documents, {tenant, sold.id})));
    std::vector<std::string> cells{sold.id, sold.number, common::day_text(common::day_of(sold.placed_at, days.zone)),
                                   std::string(to_string(sold.status)),
                                   papers.all.empty() ? "" : papers.all.front().number};
    add_customer_cells(cells, sold, [&](std::string_view text) { return from.plain(text); });
    const auto whole = order::bill_of(sold);
    const auto shipping_net = whole.shipping ? whole.shipping->total_minor - whole.shipping->tax_minor : 0;
    std::int64_t tax = 0, refunded_tax = 0;
    for (const auto& sum : whole.taxes) tax += sum.tax_minor;
    for (const auto& refund : sold.refunds)
      for (const auto& part : refund.parts) refunded_tax += part.tax_minor;
    csv.add_row(cells, sold.total.currency,
                {sold.total.minor - shipping_net - tax, shipping_net, tax, sold.total.minor,
                 sold.refunded ? sold.refunded->minor : 0, refunded_tax});
  }
  return std::move(csv).file();
}

/// Oldest first. Includes those that are in the period in any time zone.
result<std::vector<invoice_book::document>> documents_issued_in(const report_period& days, std::string_view tenant,
                                                                const runtime::projection_view& view) {
  const auto prefix = row_key(order_table::issued, {tenant, ""});
  const auto begins = days.begins() - zones_differ_max, ends = days.ends() + zones_differ_max;
  std::vector<invoice_book::document> found;
  std::size_t inside = 0;
  result<void> decoded;
  BV_TRY(view.scan(prefix, common::after_all(prefix), false, [&](bytes_view, bytes_view value) {
    invoice_book::document paper;
    decoded = decode(value, paper);
    if (!decoded || paper.issued_at + invoice_clock_skew_max < begins) return false;
    if (begins + zones_differ_max <= paper.issued_at && paper.issued_at + zones_differ_max < ends) ++inside;
    if (begins <= paper.issued_at && paper.issued_at < ends) found.push_back(std::move(paper));
    return inside <= exported_rows_max;
  }));
  BV_TRY(decoded);
  if (inside > exported_rows_max) return export_too_large();
  std::ranges::reverse(found);
  return found;
}

result<desk::csv_file> export_invoices(const desk::invoices_as_csv& query, const runtime::asking& from,
                                       std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto days, period_of(query.from, query.until, from, tenant));
  BV_ASSIGN(const auto issued, documents_issued_in(days, tenant, view));
  book_csv csv(
      "number,type,date,invoice,order_id,order_number,customer,name,company,email,country,region,tax_name,tax_percent,"
      "currency,net,tax,total");
  for (const auto& paper : issued) expect_order(view, tenant, paper.order_id);
  for (const auto& paper : issued) {
    BV_ASSIGN(const auto sold, whole_order(view, tenant, paper.order_id));
    BV_ASSIGN(const auto papers,
              row_or_empty<desk::documents>(view, row_key(order_table::documents, {tenant, paper.order_id})));
    const auto* const refund = sold.refunds.find(paper.refund_id);
    // A number can be listed a moment before the order's event, and by one replica before another has the documents.
    if (!sold.particulars || papers.all.empty() || (!refund && !paper.refund_id.empty())) continue;
    const auto printed = common::day_of(paper.issued_at, std::string(document_time_zone(sold)));
    if (printed < days.first || printed > days.last) continue;
    const auto& whole = sold.particulars->bill;
    const std::int64_t sign = refund ? -1 : 1;
    for (const auto& sum : refund ? order::sums_by_rate(whole, refund->parts) : order::sums_by_rate(whole)) {
      std::vector<std::string> cells{paper.number,
                                     refund ? "credit_note" : "invoice",
                                     common::day_text(printed),
                                     papers.all.front().number,
                                     sold.id,
                                     sold.number};
      add_customer_cells(cells, sold, [&](std::string_view text) { return from.plain(document_text(sold, text)); });
      cells.insert(cells.end(), {sum.name, sum.percent});
      csv.add_row(cells, sold.total.currency,
                  {sign * sum.net_minor, sign * sum.tax_minor, sign * (sum.net_minor + sum.tax_minor)});
    }
  }
  return std::move(csv).file();
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_orders_as_csv(view_handle view) {
  return std::make_unique<common::query_of<desk::orders_as_csv, desk::csv_file>>(std::move(view), export_orders);
}

std::unique_ptr<runtime::query_handler> make_invoices_as_csv(view_handle view) {
  return std::make_unique<common::query_of<desk::invoices_as_csv, desk::csv_file>>(std::move(view), export_invoices);
}

}  // namespace bv::commerce
