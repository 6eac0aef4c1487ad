// Compares the sales report with the payments, the invoices and the ledger, from the read models that exist anyway.
//
// The books record one sale at different moments: a payment is captured at 23:59:59, its order is paid at 00:00:00,
// and after a crash its invoice is issued days later. Totals by each book's own times would differ on most nights. So
// an entry counts on the day on which the report counts its order, and on its own day only if the report lacks it.

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>
#include <limits>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/closing/contracts/bv_closing.hpp"
#include "actors/shop/closing/rules/days.hpp"
#include "actors/shop/closing/views/closed_days.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/rules/payments/charges.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"
#include "actors/shop/commerce/views/sales.hpp"
#include "actors/wallet/rules/account_names.hpp"
#include "actors/wallet/views/accounts.hpp"

namespace bv::closing {
namespace {

using bv_day_end::book;
using bv_day_end::flow;

/// How many entries of each book are examined before and after the period. It is a count and not a time, because an
/// outage can put days between two steps of a checkout, but no other checkouts.
constexpr std::size_t neighbour_entries = 1'000;

/// Followed by the payment's ID, and for its nth refund by "/n" (providers/sagas/wallet.cpp).
constexpr std::string_view order_transfer_prefix = "order/";

struct checked_period {
  timestamp begins, ends;

  [[nodiscard]] bool contains(timestamp time) const { return begins <= time && time < ends; }
};

/// Adds the entries of the books to a summary. `booked_inside`: the entry's own time is in the period.
class book_totals {
 public:
  book_totals(checked_period period, std::string_view tenant, const runtime::projection_view& orders,
              const runtime::projection_view& payment_rows, bv_day_end::summary& total)
      : period_(period), tenant_(tenant), orders_(orders), payment_rows_(payment_rows), total_(total) {}

  result<void> add_report() {
    BV_ASSIGN(total_.sales, commerce::sales_totals(orders_, tenant_, period_.begins, period_.ends));
    for (const auto& sales : total_.sales)
      for (const auto target : {book::payments, book::invoices}) {
        add_comparison(total_, {target, flow::sales, sales.currency, sales.net_minor + sales.refunds_minor, 0});
        add_comparison(total_, {target, flow::refunds, sales.currency, sales.refunds_minor, 0});
      }
    return {};
  }

  /// Lets the rows of these payments, and of their orders, be fetched from other nodes in batches.
  result<void> expect_purchases(const std::vector<std::string>& payment_ids) const {
    for (const auto& id : payment_ids) payment_rows_.expect(commerce::payment_key(tenant_, id));
    for (const auto& id : payment_ids) {
      BV_ASSIGN(const auto payment, common::row_or_empty<commerce::payments_by_customer::payment_row>(
                                        payment_rows_, commerce::payment_key(tenant_, id)));
      commerce::expect_order(orders_, tenant_, payment.order_id);
    }
    return {};
  }

  /// Without a refund's ID, the entry is the payment's capture.
  result<void> add_payment(const bv_closing::payment_refund& entry, bool booked_inside) {
    if (commerce::payment::is_charge(entry.payment_id)) return {};  // the report has only orders
    BV_ASSIGN(const auto sale, find_purchase(entry.payment_id));
    const auto& kept = sale.kept;
    const bool is_capture = entry.refund_id.empty();
    const auto* const refund = is_capture ? nullptr : kept.order.refunds.find(entry.refund_id);
    const bool is_reported = is_capture ? kept.counted : refund != nullptr;
    const bool belongs = is_reported ? period_.contains(refund ? refund->at : kept.counted_at) : booked_inside;
    if (!belongs) return {};

    const auto direction = is_capture ? flow::sales : flow::refunds;
    const auto& currency = sale.payment.amount.currency;
    const auto minor = is_capture ? sale.payment.amount.minor : entry.minor;
    add_comparison(total_, {book::payments, direction, currency, 0, minor});
    const bool by_wallet = sale.payment.provider == commerce::provider::wallet;
    if (by_wallet && !common::is_charge_back(entry.refund_id))
      add_comparison(total_, {book::ledger, direction, currency, minor, 0});
    const bool missing_in_ledger = by_wallet && !is_capture && sale.payment.waiting_refunds > 0;
    if (!is_reported || missing_in_ledger || minor != (refund ? refund->amount : kept.order.total).minor)
      add_unmatched_order(total_, sale.payment.order_id);
    return is_reported ? add_document(kept, refund) : result<void>();
  }

  result<void> add_ledger_line(const payments::statement::line& line, const std::string& currency, bool booked_inside) {
    if (!line.transfer_id.starts_with(order_transfer_prefix)) return {};
    const auto name = std::string_view(line.transfer_id).substr(order_transfer_prefix.size());
    if (commerce::payment::is_charge(name)) return {};
    const auto slash = name.find('/');
    const bool is_sale = slash == std::string_view::npos;
    BV_ASSIGN(const auto sale, find_purchase(name.substr(0, slash)));
    bool belongs = is_sale && sale.kept.counted ? period_.contains(sale.kept.counted_at) : booked_inside;
    std::size_t paid_out = 0;
    for (const auto& refund : sale.kept.order.refunds) {
      if (is_sale || refund.amount.minor <= 0 || common::is_charge_back(refund.id)) continue;
      if (std::to_string(++paid_out) == name.substr(slash + 1)) belongs = period_.contains(refund.at);
    }
    if (belongs)
      add_comparison(total_, {book::ledger, is_sale ? flow::sales : flow::refunds, currency, 0,
                              is_sale ? line.minor : -line.minor});
    return {};
  }

 private:
  struct purchase {
    commerce::payments_by_customer::payment_row payment;
    commerce::desk::kept_order kept;
  };

  [[nodiscard]] result<purchase> find_purchase(std::string_view payment_id) const {
    purchase found;
    BV_ASSIGN(found.payment, common::row_or_empty<commerce::payments_by_customer::payment_row>(
                                 payment_rows_, commerce::payment_key(tenant_, payment_id)));
    BV_ASSIGN(found.kept, commerce::kept_order_of(orders_, tenant_, found.payment.order_id));
    return found;
  }

  /// The order's invoice, or the refund's credit note, with the amounts that it prints.
  result<void> add_document(const commerce::desk::kept_order& kept, const commerce::order::refund* refund) {
    const auto& sold = kept.order;
    const auto key = common::row_key(commerce::order_table::documents, {tenant_, sold.id});
    BV_ASSIGN(const auto documents, common::row_or_empty<commerce::desk::documents>(orders_, key));
    const std::string refund_id = refund ? refund->id : "";
    const bool is_issued =
        std::ranges::count(documents.all, refund_id, &commerce::invoice_book::document::refund_id) > 0;
    // An order that was cancelled between its capture and `paid` is counted with its refund, and gets no documents.
    const bool never_paid =
        documents.all.empty() && !sold.refunds.empty() && sold.refunds.front().at == kept.counted_at;

    bv_day_end::comparison amounts{book::invoices, refund ? flow::refunds : flow::sales, sold.total.currency, 0, 0};
    if (!sold.particulars || !sold.particulars->parties.seller || never_paid) {
      amounts.expected_minor = -(refund ? refund->amount : sold.total).minor;
    } else if (is_issued) {
      const auto& bill = sold.particulars->bill;
      const auto sums =
          refund ? commerce::order::sums_by_rate(bill, refund->parts) : commerce::order::sums_by_rate(bill);
      for (const auto& sum : sums) amounts.found_minor += sum.net_minor + sum.tax_minor;
    } else {
      add_unmatched_order(total_, sold.id);
    }
    add_comparison(total_, amounts);
    return {};
  }

  const checked_period period_;
  const std::string_view tenant_;
  const runtime::projection_view& orders_;
  const runtime::projection_view& payment_rows_;
  bv_day_end::summary& total_;
};

/// The entries that one book has recorded in the period.
struct entry_source {
  enum class kind { captures, refunds, ledger };

  kind entries;
  const runtime::projection_view* table;
  common::index_range range;
  std::string currency = {};  ///< of a ledger account
};

result<const runtime::projection_view*> current_view(const runtime::asking& from, std::string_view name) {
  const auto* const found = from.find_view ? from.find_view(name) : nullptr;
  if (!found)
    return failure(error_kind::unavailable, "projection_not_ready",
                   "there is no read model '" + std::string(name) + "'");
  BV_TRY(require_current(*found));
  return found;
}

/// A statement is keyed by version, newest first, so its times are searched by bisection.
result<bytes> newest_line_before(const runtime::projection_view& statements, const bytes& prefix, timestamp time) {
  std::uint64_t low = 0, high = std::numeric_limits<std::uint64_t>::max();
  // Each step may be a call to another node, so the search starts at the newest line.
  BV_ASSIGN(const auto newest, common::read_index(statements, {prefix}, std::nullopt, 1));
  if (newest.empty()) return common::ascending(low);
  for (const char byte : newest.front().place.substr(0, sizeof low)) low = low << 8U | static_cast<unsigned char>(byte);
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    BV_ASSIGN(const auto next, common::read_index(statements, {prefix, common::ascending(middle)}, std::nullopt, 1));
    payments::statement::line line;
    if (!next.empty()) BV_TRY(decode(next.front().value, line));
    if (next.empty() || line.at < time)
      high = middle;
    else
      low = middle + 1;
  }
  return common::ascending(low);
}

/// In the order of their prefixes ("c/", "e/", "l/"), so that one key can be the cursor of all.
result<std::vector<entry_source>> entry_sources(checked_period period, const runtime::asking& from,
                                                std::string_view tenant, const runtime::projection_view& refunds) {
  BV_ASSIGN(const auto* const captures, current_view(from, "provider_statements"));
  BV_ASSIGN(const auto* const statements, current_view(from, "statements"));
  const auto first = common::ascending(static_cast<std::uint64_t>(period.begins.ns));
  const auto last = common::ascending(static_cast<std::uint64_t>(period.ends.ns));
  std::vector<entry_source> sources{
      {entry_source::kind::captures, captures, {providers::captures_prefix(tenant), first, last}},
      {entry_source::kind::refunds, &refunds, {refunds_prefix(tenant), first, last}}};

  const common::index_range shop_accounts{payments::account_key(tenant, payments::shop_account(""))};
  BV_ASSIGN(const auto accounts, common::read_index(*statements, shop_accounts, {}, common::rows_per_request_max));
  for (const auto& account : accounts) {
    const auto& currency = account.place;
    const auto prefix = common::row_key('l', {tenant, payments::shop_account(currency), ""});
    BV_ASSIGN(const auto newest, newest_line_before(*statements, prefix, period.ends));
    BV_ASSIGN(const auto earlier, newest_line_before(*statements, prefix, period.begins));
    sources.push_back({entry_source::kind::ledger, statements, {prefix, newest, earlier}, currency});
  }
  return sources;
}

result<common::index_range> with_neighbours(const entry_source& source) {
  auto range = source.range;
  const common::index_range lower{range.prefix, {}, range.first, true}, higher{range.prefix, range.last};
  BV_ASSIGN(const auto before, common::read_index(*source.table, lower, std::nullopt, neighbour_entries));
  BV_ASSIGN(const auto after, common::read_index(*source.table, higher, std::nullopt, neighbour_entries));
  if (!before.empty()) range.first = before.back().place;
  if (!after.empty()) range.last = after.back().place + '\0';
  return range;
}

result<void> add_entry(book_totals& totals, const entry_source& source, const common::index_entry& entry) {
  const bool booked_inside = source.range.first <= entry.place && entry.place < source.range.last;
  if (source.entries == entry_source::kind::captures) return totals.add_payment({entry.value, "", 0}, booked_inside);
  if (source.entries == entry_source::kind::refunds) {
    bv_closing::payment_refund refund;
    BV_TRY(decode(entry.value, refund));
    return totals.add_payment(refund, booked_inside);
  }
  payments::statement::line line;
  BV_TRY(decode(entry.value, line));
  return totals.add_ledger_line(line, source.currency, booked_inside);
}

std::vector<std::string> payment_ids_of(const entry_source& source, const std::vector<common::index_entry>& entries) {
  std::vector<std::string> ids;
  ids.reserve(entries.size());
  for (const auto& entry : entries) {
    bv_closing::payment_refund refund;
    payments::statement::line line;
    if (source.entries == entry_source::kind::captures) {
      ids.push_back(entry.value);
    } else if (source.entries == entry_source::kind::refunds) {
      if (decode(entry.value, refund)) ids.push_back(std::move(refund.payment_id));
    } else if (decode(entry.value, line) && line.transfer_id.starts_with(order_transfer_prefix)) {
      const auto name = std::string_view(line.transfer_id).substr(order_transfer_prefix.size());
      ids.emplace_back(name.substr(0, name.find('/')));
    }
  }
  return ids;
}

/// The report has no finer times.
timestamp quarter_hour_of(timestamp time) {
  constexpr auto quarter_ns = duration(std::chrono::minutes{15}).count();
  return {std::max<std::int64_t>(time.ns, 0) / quarter_ns * quarter_ns};
}

result<bv_closing::bv_book_check> check_books(const bv_closing::check_bv_books& query, const runtime::asking& from,
                                              std::string_view tenant, const runtime::projection_view& table) {
  constexpr char cursor_mark = 'b';
  if (query.ends < query.begins)
    return common::malformed("days_invalid", "`begins` must not be after `ends`", "begins");
  bytes position;
  if (query.cursor && !query.cursor->empty()) {
    BV_ASSIGN(position, common::from_cursor(cursor_mark, *query.cursor));
  }
  BV_TRY(require_current(table));
  BV_ASSIGN(const auto* const orders, current_view(from, "orders_by_customer"));
  BV_ASSIGN(const auto* const payment_rows, current_view(from, commerce::payments_view_name));
  const checked_period period{quarter_hour_of(query.begins), quarter_hour_of(query.ends)};
  BV_ASSIGN(const auto sources, entry_sources(period, from, tenant, table));

  bv_closing::bv_book_check page;
  book_totals totals(period, tenant, *orders, *payment_rows, page.summary);
  if (position.empty()) BV_TRY(totals.add_report());
  std::size_t remaining = query.limit;
  for (const auto& source : sources) {
    const auto& prefix = source.range.prefix;
    const bool resumes = position.starts_with(prefix);
    if (!resumes && position > prefix) continue;
    const auto after = resumes ? std::optional<bytes>(position.substr(prefix.size())) : std::nullopt;
    BV_ASSIGN(const auto range, with_neighbours(source));
    BV_ASSIGN(const auto entries, common::read_index(*source.table, range, after, remaining));
    if (payment_rows->is_partial()) BV_TRY(totals.expect_purchases(payment_ids_of(source, entries)));
    for (const auto& entry : entries) BV_TRY(add_entry(totals, source, entry));
    remaining -= entries.size();
    if (remaining > 0) continue;
    page.next_cursor = common::to_cursor(cursor_mark, prefix + entries.back().place);
    break;
  }
  return page;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_check_books(common::view_handle view) {
  return std::make_unique<common::query_of<bv_closing::check_bv_books, bv_closing::bv_book_check>>(std::move(view),
                                                                                                   check_books);
}

}  // namespace bv::closing
