// Invoices and credit notes, to list and to print.

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/retained_invoices.hpp"
#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/views/invoice_sheet.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"
#include "actors/shop/commerce/views/queries.hpp"

namespace bv::commerce {
namespace {

using invoice_book::document;

auto no_invoice() {
  return common::unknown(
      "invoice_unknown",
      "there is no such invoice; one is issued when an order is paid, if the store settings are configured");
}

result<desk::sheet> sheet_of(std::string_view order_id, std::string_view refund_id, const runtime::asking& from,
                             std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto sold, whole_order(view, tenant, order_id));
  BV_ASSIGN(const auto papers,
            row_or_empty<desk::documents>(view, row_key(order_table::documents, {tenant, order_id})));
  const auto paper = std::ranges::find(papers.all, refund_id, &document::refund_id);
  // The book is of another shard than the order: this read model may have heard of it first.
  const bool known = sold.particulars && (refund_id.empty() || sold.refunds.find(refund_id));
  if (paper == papers.all.end() || !known) return no_invoice();
  return desk::sheet{"text/html; charset=utf-8", invoice_sheet(sold, *paper, papers.all.front().number, from)};
}

result<desk::sheet> print_invoice(const desk::print_invoice& query, const runtime::asking& from,
                                  std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto paper,
            row_or_empty<document>(view, row_key(order_table::invoice, {tenant, as_code(query.number)})));
  return sheet_of(paper.order_id, paper.refund_id, from, tenant, view);
}

result<desk::sheet> my_invoice(const desk::my_invoice& query, const runtime::asking& from, std::string_view tenant,
                               const runtime::projection_view& view) {
  BV_ASSIGN(const auto sold, whole_order(view, tenant, query.order_id));
  if (!may_read_order(tenant, from, sold)) return no_invoice();
  return sheet_of(query.order_id, query.refund_id.value_or(""), from, tenant, view);
}

result<desk::invoice_page> list_invoices(const desk::list_invoices& query, const runtime::asking&,
                                         std::string_view tenant, const runtime::projection_view& view) {
  desk::invoice_page page;
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, {row_key(order_table::issued, {tenant, ""})}, order_table::issued, query.cursor,
                              query.limit, [&](const common::index_entry& entry) -> result<bool> {
                                BV_TRY(decode(entry.value, page.items.emplace_back()));
                                return true;
                              }));
  for (const auto& paper : page.items) expect_order(view, tenant, paper.order_id);
  for (const auto& paper : page.items) {
    BV_ASSIGN(const auto sold, whole_order(view, tenant, paper.order_id));
    const auto* const refund = sold.refunds.find(paper.refund_id);
    if (!sold.particulars || (!refund && !paper.refund_id.empty())) continue;
    const auto& who = sold.particulars->parties;
    const auto& billed = who.bill_to ? who.bill_to : who.ship_to;
    page.summaries.push_back({paper.number,
                              {refund ? -refund->amount.minor : sold.total.minor, sold.total.currency},
                              sold.customer,
                              std::string(document_text(sold, billed ? billed->name : who.email))});
  }
  return page;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_invoices(view_handle view) {
  return std::make_unique<common::query_of<desk::list_invoices, desk::invoice_page>>(std::move(view), list_invoices);
}

std::unique_ptr<runtime::query_handler> make_print_invoice(view_handle view) {
  return std::make_unique<common::query_of<desk::print_invoice, desk::sheet>>(std::move(view), print_invoice);
}

std::unique_ptr<runtime::query_handler> make_my_invoice(view_handle view) {
  return std::make_unique<common::query_of<desk::my_invoice, desk::sheet>>(std::move(view), my_invoice);
}

}  // namespace bv::commerce
