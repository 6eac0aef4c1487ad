// Counts carts, checkouts and payments in windows (ADR 0052). Each event counts by itself, so there is no row for a
// cart or an order: a checkout changes only the current panes, and retention may drop the events of carts.
//
// The measures are "carts", "checkouts", and the code of each currency, whose samples are the amounts of payments.
#include "actors/shop/analytics/views/live_sales.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/view.hpp>
#include <bitvelocity/window.hpp>

#include "actors/shop/analytics/contracts/bv_analytics.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::analytics {
namespace {

using bv_analytics::bv_live_sales;
using bv_analytics::bv_sales_period;
using bv_analytics::bv_sales_window;
using bv_analytics::get_bv_live_sales;

constexpr window_series by_minute{.name = "m", .pane = std::chrono::minutes{1}, .keep = std::chrono::hours{2}};
constexpr window_series by_quarter{.name = "q", .pane = std::chrono::minutes{15}, .keep = std::chrono::days{31}};

constexpr std::string_view carts_measure = "carts", checkouts_measure = "checkouts";
/// `bv probe` fills and empties the carts whose IDs start with this.
constexpr std::string_view probe_cart_prefix = "bv-probe";

result<void> count_sample(const runtime::logged_event& logged, runtime::projection_rows& stored, window_sample sample) {
  bv::rows all(stored, logged.entity.tenant());
  BV_TRY(by_minute.add(all, "", logged.at, {sample}));
  return by_quarter.add(all, "", logged.at, {sample});
}

result<void> count_cart(const runtime::logged_event& logged, runtime::projection_rows& stored) {
  if (logged.entity.id().starts_with(probe_cart_prefix)) return {};
  // Events of earlier releases lack `opens_cart`, but a shopper's very first event can only have opened the cart.
  if (logged.version != 1 || logged.principal.empty()) {
    commerce::cart::event evt;
    BV_TRY(commerce::cart::contract::decode(logged.payload, evt));
    if (!std::get<commerce::cart::item_added>(evt).opens_cart && !mutated("funnel-counts-items")) return {};
  }
  return count_sample(logged, stored, {carts_measure});
}

result<void> count_payment(const runtime::logged_event& logged, runtime::projection_rows& stored) {
  commerce::payment::event evt;
  BV_TRY(commerce::payment::contract::decode(logged.payload, evt));
  const auto& amount = std::get<commerce::payment::captured>(evt).amount;
  return count_sample(logged, stored, {amount.currency, amount.minor});
}

class live_sales_projection final : public runtime::projection {
 public:
  std::string name() const override { return "bv_analytics"; }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  bool tolerates_retention() const override { return true; }
  bool loses_dropped_events() const override { return true; }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<commerce::cart::contract, commerce::cart::item_added>(),
            runtime::interest_in<commerce::order::contract, commerce::order::placed>(),
            runtime::interest_in<commerce::payment::contract, commerce::payment::captured>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& stored) const override {
    const auto type = logged.entity.type();
    if (type == "order") return count_sample(logged, stored, {checkouts_measure});
    return type == "cart" ? count_cart(logged, stored) : count_payment(logged, stored);
  }
};

void add_summary(bv_sales_window& figures, const window_summary& summary) {
  if (summary.name == carts_measure) {
    figures.carts += summary.count;
  } else if (summary.name == checkouts_measure) {
    figures.checkouts += summary.count;
  } else {
    figures.payments += summary.count;
    auto found = std::ranges::lower_bound(figures.paid, summary.name, {}, &common::money::currency);
    if (found == figures.paid.end() || found->currency != summary.name)
      found = figures.paid.insert(found, common::money{0, summary.name});
    found->minor += summary.sum;
  }
}

result<std::vector<time_window>> windows_of(bv_sales_period period, const bv::table& all, std::string_view zone) {
  if (period == bv_sales_period::hour) return by_minute.read(all, "", {.size = std::chrono::minutes{1}, .count = 60});
  if (period == bv_sales_period::day) return by_quarter.read(all, "", {.size = std::chrono::hours{1}, .count = 24});
  const std::size_t day_count = period == bv_sales_period::week ? 7 : 30;
  return by_quarter.read(all, "", {.size = std::chrono::days{1}, .count = day_count, .zone = zone});
}

result<bv_live_sales> get_live_sales(const get_bv_live_sales& query, const runtime::asking& request,
                                     std::string_view tenant, const runtime::projection_view& stored) {
  const auto terms = request.known ? commerce::find_terms(*request.known, tenant) : nullptr;
  bv_live_sales sales;
  sales.time_zone = terms && common::is_time_zone(terms->seller.time_zone) ? terms->seller.time_zone : "UTC";
  BV_ASSIGN(const auto windows, windows_of(query.period, bv::table(stored, tenant, request), sales.time_zone));
  sales.total.from = windows.front().begin;
  sales.total.until = windows.back().end;
  for (const auto& window : windows) {
    auto& figures = sales.windows.emplace_back();
    figures.from = window.begin;
    figures.until = window.end;
    for (const auto& summary : window.summaries) {
      add_summary(figures, summary);
      add_summary(sales.total, summary);
    }
  }
  return sales;
}

std::unique_ptr<runtime::query_handler> make_get_live_sales(common::view_handle stored) {
  return std::make_unique<common::query_of<get_bv_live_sales, bv_live_sales>>(std::move(stored), get_live_sales);
}

}  // namespace

domain_view live_sales() { return {std::make_shared<const live_sales_projection>(), {make_get_live_sales}}; }

}  // namespace bv::analytics
