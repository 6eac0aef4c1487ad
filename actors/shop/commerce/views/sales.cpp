// Sales in numbers. They are summed by quarters of an hour, since every time zone's days begin with one: a shop may change
// its zone, and nothing is computed anew. A sale counts when it is paid, a refund when it is made; so a day that is over stays as it is.
//
//   f/<tenant>/c/<quarter><currency><channel>
//   f/<tenant>/p/<quarter><currency><sku>/<category>
//   f/<tenant>/t/<quarter><currency><country>/<percent>/<region>\n<time zone>
//
// Each key ends with projection_rows::shard_suffix(), so a report adds up several rows for one name.
//
// Tax is the exception: it stays on the day that its invoice shows, in the time zone that the order was placed with.

#include "actors/shop/commerce/views/sales.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <map>

#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/rules/orders/replacements.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce {
namespace {

using desk::figures;
using desk::grouping;

constexpr duration quarter = std::chrono::minutes{15};
/// For the clocks of a cluster, and for what was decided before midnight and is still being written.
constexpr duration day_closes_after = std::chrono::minutes{5};
constexpr int report_days_max = 366;
constexpr std::string_view shipping_key = "(shipping)";

void add(figures& to, const figures& more) {
  for (const auto field :
       {&figures::orders, &figures::units, &figures::gross_minor, &figures::discounts_minor, &figures::shipping_minor,
        &figures::tax_minor, &figures::refunds_minor, &figures::refunded_tax_minor, &figures::returned_units})
    to.*field += more.*field;
  to.net_minor = to.gross_minor - to.discounts_minor + to.shipping_minor + to.tax_minor - to.refunds_minor;
  to.net_units = to.units - to.returned_units;
  to.net_of_tax_minor = to.net_minor - to.tax_minor + to.refunded_tax_minor;
}

bytes figures_of(std::string_view tenant, grouping by) {
  return row_key(order_table::figures, {tenant, by == grouping::product || by == grouping::category ? "p" : "c", ""});
}

bytes tax_figures_of(std::string_view tenant) { return row_key(order_table::figures, {tenant, "t", ""}); }

bytes quarter_of(timestamp moment) {
  return common::ascending(static_cast<std::uint64_t>(std::max<std::int64_t>(moment.ns, 0) / quarter.count()));
}

/// What happens to one order at one moment: each part goes into its product's row, and all into the channel's.
class booking {
 public:
  booking(std::string_view tenant, const order::state& of, timestamp at, runtime::projection_rows& rows)
      : tenant_(tenant),
        of_(of),
        plain_bill_(of.particulars ? bill{} : bill_of(of)),
        bill_(of.particulars ? of.particulars->bill : plain_bill_),
        at_(at),
        rows_(rows) {}

  result<void> sale() {
    for (const auto& one : bill_.lines)
      BV_TRY(part(one.sku, sold(one, &figures::gross_minor, of_.lines.find(one.sku)->quantity)));
    if (bill_.shipping) BV_TRY(part("", sold(*bill_.shipping, &figures::shipping_minor, 0)));
    for (const auto& sum : order::sums_by_rate(bill_))
      BV_TRY(write_tax(sum.percent, {.gross_minor = sum.net_minor, .tax_minor = sum.tax_minor}));
    all_.orders = 1;
    return close();
  }

  result<void> refund(const std::vector<order::refund_part>& parts) {
    for (const auto& one : parts)
      BV_TRY(part(one.sku, {.refunds_minor = one.minor, .refunded_tax_minor = one.tax_minor}));
    for (const auto& sum : order::sums_by_rate(bill_, parts))
      BV_TRY(write_tax(sum.percent,
                       {.refunds_minor = sum.net_minor + sum.tax_minor, .refunded_tax_minor = sum.tax_minor}));
    return parts.empty() ? result<void>() : close();
  }

  result<void> unit_changes(const order::unit_list& gained, const order::unit_list& returned) {
    for (const auto& item : gained) BV_TRY(part(item.sku, {.units = item.quantity}));
    for (const auto& item : returned) BV_TRY(part(item.sku, {.returned_units = item.quantity}));
    return gained.empty() && returned.empty() ? result<void>() : close();
  }

 private:
  /// A replacement counts in the category of what it replaced, as its revenue does.
  std::string_view category_of(const std::string& sku) const {
    if (const auto* const billed = bill_.lines.find(sku)) return billed->category;
    for (const auto& request : of_.returns) {
      if (request.status != order::return_status::exchanged || !request.exchange_for.find(sku)) continue;
      const auto& replaced = request.swaps.empty() ? request.lines : request.swaps.front().ordered;
      if (const auto* const billed = replaced.empty() ? nullptr : bill_.lines.find(replaced.front().sku))
        return billed->category;
    }
    return {};
  }

  figures sold(const auto& position, std::int64_t figures::*column, std::int64_t units) const {
    const auto tax_in_discount = bill_.tax_included ? tax_of(position.discount_minor, position.tax_percent, true) : 0;
    figures made{
        .units = units, .discounts_minor = position.discount_minor - tax_in_discount, .tax_minor = position.tax_minor};
    made.*column = position.total_minor - position.tax_minor + made.discounts_minor;
    return made;
  }

  result<void> part(const std::string& sku, const figures& more) {
    add(all_, more);
    if (sku.empty()) return write("p", {shipping_key, "/", shipping_key}, more);
    return write("p", {sku, "/", category_of(sku)}, more);
  }
  result<void> close() {
    const auto named = of_.particulars ? std::string_view(of_.particulars->channel) : std::string_view();
    return write("c", {named.empty() ? "web" : named}, std::exchange(all_, {}));
  }
  result<void> write(std::string_view table, std::initializer_list<std::string_view> name, const figures& more) {
    common::key_buffer key(order_table::figures, {tenant_, table, quarter_of(at_)});
    key.append(of_.total.currency);
    for (const auto text : name) key.append(text);
    key.append(rows_.shard_suffix());
    return change_row<figures>(rows_, key.view(), [&](figures& row) { add(row, more); });
  }
  result<void> write_tax(std::string percent, const figures& more) {
    // "19" and "19.0" are one rate.
    while (percent.find('.') != percent.npos && (percent.ends_with('0') || percent.ends_with('.'))) percent.pop_back();
    return write("t", {tax_country_of(of_), "/", percent, "/", bill_.tax_region, "\n", document_time_zone(of_)}, more);
  }

  const std::string_view tenant_;
  const order::state& of_;
  const bill plain_bill_;  ///< of an order without particulars
  const bill& bill_;
  const timestamp at_;
  runtime::projection_rows& rows_;
  figures all_;
};

/// What the customer has or will get, and has neither been refunded for nor sent back.
order::unit_list units_with_customer(const order::state& sold) {
  if (sold.status == order::status::cancelled) return {};
  return order::within(order::physical_units(rest_of(sold, sold.returned), all_held_swaps(sold)), not_restocked(sold));
}

struct stored_figures {
  timestamp at;
  std::string_view currency, name;
  figures counted;
};

result<void> each_between(const runtime::projection_view& view, const bytes& table, timestamp from, timestamp until,
                          const std::function<void(const stored_figures&)>& visit) {
  constexpr std::size_t quarter_size = 8, currency_size = 3;
  result<void> read;
  BV_TRY(view.scan(table + quarter_of(from), table + quarter_of(until), false, [&](bytes_view key, bytes_view value) {
    key.remove_prefix(table.size());
    std::int64_t quarters = 0;
    for (const char byte : key.substr(0, quarter_size)) quarters = quarters << 8 | static_cast<unsigned char>(byte);
    stored_figures one{timestamp{} + quarters * quarter,
                       key.substr(quarter_size, currency_size),
                       key.substr(quarter_size + currency_size),
                       {}};
    one.name = one.name.substr(0, one.name.find(runtime::shard_suffix_mark));
    if ((read = decode(value, one.counted))) visit(one);
    return read.has_value();
  }));
  return read;
}

result<std::pair<common::day, common::day>> days_of(const desk::sales_report& query, common::day today) {
  const auto last = query.until ? common::parse_day(*query.until) : today;
  const auto first = query.from ? common::parse_day(*query.from) : last.value_or(today) - std::chrono::days{6};
  if (!first || !last)
    return common::malformed("days_invalid", "a day must be written as 2026-11-30", last ? "from" : "until");
  if (*last < *first || (*last - *first).count() >= report_days_max)
    return common::malformed(
        "days_invalid",
        "a report must cover 1 to " + std::to_string(report_days_max) + " days, with `from` not after `until`", "from");
  return std::pair(*first, *last);
}

result<desk::report> sales_report(const desk::sales_report& query, const runtime::asking& from, std::string_view tenant,
                                  const runtime::projection_view& view) {
  BV_ASSIGN(const auto days, period_of(query.from, query.until, from, tenant));
  const auto& zone = days.zone;
  std::vector<timestamp> midnights;
  for (auto one = days.first; one <= days.last + std::chrono::days{1}; ++one)
    midnights.push_back(common::beginning_of(one, zone));
  const auto is_open = [&](timestamp ends) { return from.now < ends + day_closes_after; };

  std::map<std::pair<std::string, std::string>, figures> rows, totals;
  const auto enter = [](auto& into, std::string key, const stored_figures& one, bool open) {
    auto& row = into.try_emplace({key, std::string(one.currency)},
                                 figures{.key = key, .currency = std::string(one.currency), .provisional = open})
                    .first->second;
    add(row, one.counted);
  };
  BV_TRY(each_between(view, figures_of(tenant, query.by), midnights.front(), midnights.back(),
                      [&](const stored_figures& one) {
                        const auto ends = std::max(std::ranges::upper_bound(midnights, one.at), midnights.begin() + 1);
                        const auto slash = one.name.find('/');
                        switch (query.by) {
                          case grouping::day:
                            enter(rows, common::day_text(days.first + std::chrono::days{ends - midnights.begin() - 1}),
                                  one, is_open(*ends));
                            break;
                          case grouping::category:
                            enter(rows, std::string(one.name.substr(slash + 1)), one, is_open(midnights.back()));
                            break;
                          case grouping::product:
                          case grouping::channel:
                            enter(rows, std::string(one.name.substr(0, slash)), one, is_open(midnights.back()));
                            break;
                        }
                        enter(totals, "", one, is_open(midnights.back()));
                      }));
  desk::report made{zone, common::day_text(days.first), common::day_text(days.last)};
  for (auto& [_, row] : rows) made.rows.push_back(std::move(row));
  for (auto& [_, row] : totals) made.totals.push_back(std::move(row));
  return made;
}

void add_tax_figures(desk::tax_figures& to, const figures& more) {
  to.sales_minor += more.gross_minor;
  to.sales_tax_minor += more.tax_minor;
  to.refunds_minor += more.refunds_minor - more.refunded_tax_minor;
  to.refunds_tax_minor += more.refunded_tax_minor;
  to.net_minor = to.sales_minor - to.refunds_minor;
  to.tax_minor = to.sales_tax_minor - to.refunds_tax_minor;
}

result<desk::tax_report> tax_by_rate(const desk::tax_by_rate& query, const runtime::asking& from,
                                     std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto days, period_of(query.from, query.until, from, tenant));
  std::map<std::array<std::string, 4>, desk::tax_figures> rows;
  std::map<std::string, desk::tax_figures> totals;
  std::map<std::string, std::pair<timestamp, timestamp>, std::less<>> periods;
  const auto is_in_period = [&](timestamp at, std::string_view zone) {
    auto found = periods.find(zone);
    if (found == periods.end()) {
      const report_period local{zone.empty() ? days.zone : std::string(zone), days.first, days.last};
      found = periods.emplace(zone, std::pair(local.begins(), local.ends())).first;
    }
    return found->second.first <= at && at < found->second.second;
  };
  const auto begins = days.begins() - zones_differ_max, ends = days.ends() + zones_differ_max;
  BV_TRY(each_between(view, tax_figures_of(tenant), begins, ends, [&](stored_figures one) {
    const auto end = std::min(one.name.find('\n'), one.name.size());
    if (!is_in_period(one.at, one.name.substr(std::min(end + 1, one.name.size())))) return;
    one.name = one.name.substr(0, end);
    const auto first = one.name.find('/'), second = one.name.find('/', first + 1);
    const std::string currency(one.currency), country(one.name.substr(0, first)),
        percent(one.name.substr(first + 1, second - first - 1)), region(one.name.substr(second + 1));
    const desk::tax_figures empty{currency, country, region, percent};
    add_tax_figures(rows.try_emplace({currency, country, region, percent}, empty).first->second, one.counted);
    add_tax_figures(totals.try_emplace(currency, desk::tax_figures{currency}).first->second, one.counted);
  }));
  desk::tax_report made{days.zone, common::day_text(days.first), common::day_text(days.last)};
  made.provisional = from.now < days.ends() + day_closes_after;
  for (auto& [_, row] : rows) made.rows.push_back(std::move(row));
  for (auto& [_, row] : totals) made.totals.push_back(std::move(row));
  return made;
}

result<desk::shortages> running_out(const desk::running_out& query, const runtime::asking& from,
                                    std::string_view tenant, const runtime::projection_view& view) {
  std::map<std::string, std::int64_t, std::less<>> sold;
  BV_TRY(each_between(view, figures_of(tenant, grouping::product), from.now - std::chrono::days{query.past_days},
                      from.now + quarter, [&](const stored_figures& one) {
                        sold[std::string(one.name.substr(0, one.name.find('/')))] += one.counted.net_units;
                      }));
  desk::shortages found;
  for (const auto& [sku, units] : sold) {
    const auto stock = find_stock(from, tenant, sku);
    if (units <= 0 || !stock || !stock->on_sale || stock->untracked) continue;
    const auto hours = stock->available * query.past_days * 24 / units;
    if (hours < query.within_days * 24)
      found.items.push_back({sku, name_in(*stock, ""), stock->available, units, hours});
  }
  std::ranges::stable_sort(found.items, {}, &desk::shortage::hours_left);
  found.items.resize(std::min<std::size_t>(found.items.size(), query.limit));
  return found;
}

}  // namespace

result<report_period> period_of(const std::optional<std::string>& first, const std::optional<std::string>& last,
                                const runtime::asking& from, std::string_view tenant) {
  const auto terms = from.known ? find_terms(*from.known, tenant) : nullptr;
  const auto zone = terms ? terms->seller.time_zone : "UTC";
  BV_ASSIGN(const auto days, days_of({.from = first, .until = last}, common::day_of(from.now, zone)));
  return report_period{zone, days.first, days.second, terms ? terms->seller.name : std::string()};
}

result<std::vector<figures>> sales_totals(const runtime::projection_view& view, std::string_view tenant, timestamp from,
                                          timestamp until) {
  std::vector<figures> totals;
  BV_TRY(each_between(view, figures_of(tenant, grouping::day), from, until, [&](const stored_figures& row) {
    auto total = std::ranges::lower_bound(totals, std::string(row.currency), {}, &figures::currency);
    if (total == totals.end() || total->currency != row.currency)
      total = totals.insert(total, figures{.currency = std::string(row.currency)});
    add(*total, row.counted);
  }));
  return totals;
}

std::string tax_country_of(const order::state& sold) {
  if (!sold.particulars) return {};
  const auto& who = sold.particulars->parties;
  return who.ship_to   ? who.ship_to->country
         : who.bill_to ? who.bill_to->country
         : who.seller  ? who.seller->country
                       : "";
}

std::string_view document_time_zone(const order::state& sold) {
  if (!sold.particulars || !sold.particulars->parties.seller) return {};
  const auto& zone = sold.particulars->parties.seller->time_zone;
  return zone.empty() ? std::string_view("UTC") : zone;
}

std::optional<order::unit_list> units_to_compare(const desk::kept_order& kept, const order::event& happened) {
  using namespace order;
  const bool moves_units =
      std::holds_alternative<refund_recorded>(happened) || std::holds_alternative<settled_without_money>(happened) ||
      std::holds_alternative<goods_returned>(happened) || std::holds_alternative<parcel_sent>(happened) ||
      std::holds_alternative<cancelled>(happened) || std::holds_alternative<refunded>(happened);
  if (!moves_units) return std::nullopt;
  return kept.counted ? units_with_customer(kept.order) : rest_of(kept.order, {});
}

result<void> count_unit_changes(std::string_view tenant, const desk::kept_order& kept, const order::unit_list& before,
                                timestamp at, runtime::projection_rows& rows) {
  if (!kept.counted) return {};
  const auto after = units_with_customer(kept.order);
  return booking(tenant, kept.order, at, rows).unit_changes(order::less(after, before), order::less(before, after));
}

result<void> count_sales(std::string_view tenant, desk::kept_order& kept, const order::event& happened,
                         runtime::projection_rows& rows) {
  const auto& before = kept.order;
  const auto* const made = std::get_if<order::refund_recorded>(&happened);
  const auto* const ended = std::get_if<order::refunded>(&happened);
  const auto* const paid = std::get_if<order::paid>(&happened);
  if (!made && !ended && !paid) return {};
  const auto at = made ? made->at : ended ? ended->at : paid->at;
  booking now(tenant, before, at, rows);
  if (!kept.counted) kept.counted_at = at;
  // A customer may cancel between the taking of his money and the order's hearing of it: then the refund tells of the sale.
  if (!std::exchange(kept.counted, true)) BV_TRY(now.sale());
  if (made && (made->left.minor == 0 || !mutated("refund-not-reported"))) return now.refund(made->parts);
  // Before orders heard of refunds, they were only told that all had gone back.
  if (ended && before.refunds.empty()) return now.refund(refund_parts(before, "", ended->amount.minor));
  return {};
}

std::unique_ptr<runtime::query_handler> make_sales_report(view_handle view) {
  return std::make_unique<common::query_of<desk::sales_report, desk::report>>(std::move(view), sales_report);
}

std::unique_ptr<runtime::query_handler> make_tax_by_rate(view_handle view) {
  return std::make_unique<common::query_of<desk::tax_by_rate, desk::tax_report>>(std::move(view), tax_by_rate);
}

std::unique_ptr<runtime::query_handler> make_running_out(view_handle view) {
  return std::make_unique<common::query_of<desk::running_out, desk::shortages>>(std::move(view), running_out);
}

}  // namespace bv::commerce
