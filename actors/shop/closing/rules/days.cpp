#include "actors/shop/closing/rules/days.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/calendar.hpp>
#include <chrono>
#include <tuple>

namespace bv::closing::bv_day_end {

period next_period(const state& current, const std::string& zone) {
  using std::chrono::days;
  common::day date = common::day_of(current.enabled_at, zone) - days{current.past_days};
  auto begins = common::beginning_of(date, zone);
  if (const auto& last = current.last_closed) {
    const common::day following = common::parse_day(last->day).value_or(date) + days{1};
    if (date <= following || begins < last->ends) {
      date = std::max(following, common::day_of(last->ends, zone));
      begins = mutated("day-begins-in-new-zone") ? common::beginning_of(date, zone) : last->ends;
    }
  }
  return {common::day_text(date), zone, begins, common::beginning_of(date + days{1}, zone)};
}

void add_comparison(summary& total, const comparison& amounts) {
  const auto key_of = [](const comparison& row) { return std::tie(row.currency, row.book, row.flow); };
  auto& rows = total.comparisons;
  auto row = std::ranges::find_if(rows, [&](const comparison& other) { return key_of(other) >= key_of(amounts); });
  if (row == rows.end() || key_of(*row) != key_of(amounts))
    row = rows.insert(row, comparison{amounts.book, amounts.flow, amounts.currency, 0, 0});
  row->expected_minor += amounts.expected_minor;
  row->found_minor += amounts.found_minor;
  if (row->expected_minor == 0 && row->found_minor == 0) rows.erase(row);
}

void add_unmatched_order(summary& total, const std::string& order_id) {
  constexpr std::size_t orders_max = 20;
  auto& orders = total.unmatched_orders;
  if (orders.size() < orders_max && std::ranges::count(orders, order_id) == 0) orders.push_back(order_id);
}

void add_page(summary& total, const summary& page) {
  total.sales.insert(total.sales.end(), page.sales.begin(), page.sales.end());
  for (const auto& amounts : page.comparisons) add_comparison(total, amounts);
  for (const auto& order_id : page.unmatched_orders) add_unmatched_order(total, order_id);
}

bool books_agree(const summary& total) {
  const auto is_equal = [](const comparison& row) { return row.expected_minor == row.found_minor; };
  return total.unmatched_orders.empty() && std::ranges::all_of(total.comparisons, is_equal);
}

}  // namespace bv::closing::bv_day_end
