// A sale. One actor decides who gets its units and how many one customer does, from its memory alone: a claim looks into no
// read model, so a refusal is not held up, and writes nothing. Claims end in the order in which they were made.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "actors/shop/commerce/rules/inventory_limits.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce::sale {
namespace {

using decision = result<std::vector<event>>;

using sale_ticker::phase;

constexpr duration between_announcements = std::chrono::milliseconds{200};

std::uint32_t units_left(const state& now) { return now.plan->quota - now.held - now.sold; }

phase phase_at(const plan& of, timestamp moment) {
  return moment >= of.until ? phase::over : moment >= of.from ? phase::running : phase::planned;
}

std::uint32_t bought_by(const state& now, const std::string& customer) {
  const auto* const found = now.buyers.find(customer);
  return found ? found->quantity : 0;
}

result<void> check_goods(const plan& wish, const runtime::context& about) {
  const auto product = find_stock(about, wish.sku);
  if (!product || !product->on_sale) return unknown("product_unknown", "the catalogue has no product " + wish.sku);
  // Its plan and its ticker are everybody's.
  if (product->draft) return unknown("product_unknown", wish.sku + " is a draft: publish it, or give it a date");
  const auto regular = price_in(*product, wish.price.currency);
  if (!regular || wish.price.minor <= 0 || wish.price.minor > regular->minor)
    return rejected("plan_unsound",
                    "the sale price must be above 0, at most the regular price, and in one of the product's currencies",
                    "schedule.price");
  if (wish.quota > units_for_sale(*product))
    return rejected("quota_above_stock",
                    "product " + wish.sku + " has only " + std::to_string(product->available) + " units available");
  std::size_t to_come = 0;
  for (const auto& [id, other, _] : sales_of(about.known, about.self.tenant(), wish.sku)) {
    if (other.until <= std::max(about.now, other.from)) continue;
    if (other.from < wish.until && wish.from < other.until)
      return rejected("sales_overlap", "sale " + id + " overlaps this period");
    if (++to_come == sales_of_a_product_max)
      return rejected("sales_overlap",
                      "a product can have at most " + std::to_string(sales_of_a_product_max) + " upcoming sales");
  }
  return {};
}

decision on(const state& now, plan wish, const runtime::context& about) {
  if (wish.from == timestamp{}) wish.from = now.plan ? now.plan->from : about.now;
  if (now.plan == wish) return std::vector<event>{};
  if (now.plan) return rejected("sale_exists", "another sale already has this id");
  if (wish.until <= std::max(wish.from, about.now))
    return malformed("plan_unsound", "a sale must end after it begins, and in the future", "schedule.until");
  if (wish.quota == 0 && wish.per_customer_max > 0)
    return malformed("plan_unsound", "a limit for each customer needs a quota", "schedule.quota");
  BV_TRY(check_goods(wish, about));
  return std::vector<event>{scheduled{std::string(about.self.id()), wish, about.now},
                            announced{phase_at(wish, about.now), wish.quota, 1, about.now}};
}

decision on(const state& now, const withdraw&, const runtime::context& about) {
  if (!now.plan || now.plan->until <= about.now) return std::vector<event>{};
  return std::vector<event>{withdrawn{now.plan->sku, about.now}};
}

result<void> require_running(const state& now, timestamp moment) {
  if (!now.plan) return runtime::for_now(unknown("sale_unknown", "there is no such sale"));
  switch (phase_at(*now.plan, moment)) {
    case phase::planned:
      return runtime::for_now(rejected("sale_not_begun", "the sale begins at " + to_rfc3339(now.plan->from)));
    case phase::over: return rejected("sale_over", "the sale ended at " + to_rfc3339(now.plan->until));
    case phase::running: break;
  }
  return {};
}

/// Claiming again changes how many, not for how long: nobody keeps units by asking.
decision on(const state& now, const claim& wish, const runtime::context& about) {
  BV_TRY(require_running(now, about.now));
  if (now.plan->quota == 0) return std::vector<event>{};
  const std::string customer(about.principal);
  const auto* const before = now.holds.find(customer);
  const bool holds = before && before->quantity > 0 && about.now < before->expires_at;
  if (holds && before->quantity == wish.quantity) return std::vector<event>{};
  if (const auto most = now.plan->per_customer_max; most > 0 && bought_by(now, customer) + wish.quantity > most)
    return runtime::for_now(rejected("customer_limit", "the limit per customer is " + std::to_string(most)));
  if (const auto free = units_left(now) + (before ? before->quantity : 0);
      wish.quantity > free && !mutated("quota-unchecked"))
    return runtime::for_now(rejected("sold_out", std::to_string(free) + " units are left"));
  if (holds) return std::vector<event>{claimed{{customer, wish.quantity, before->expires_at}}};
  std::vector<event> events;
  if (before) events.push_back(claim_expired{customer});
  const auto until = about.now + std::chrono::minutes{rules_of(about).reservation_minutes};
  events.push_back(
      claimed{{customer, wish.quantity, now.holds.empty() ? until : std::max(until, now.holds.back().expires_at)}});
  return events;
}

decision on(const state& now, const buy& wish, const runtime::context& about) {
  if (now.purchases.find(wish.order_id)) return std::vector<event>{};
  const auto* const held = now.holds.find(wish.customer);
  if (!held || held->quantity < wish.quantity || held->expires_at <= about.now)
    return rejected("claim_expired", "the units are not held for " + wish.customer + " any more");
  return std::vector<event>{bought{now.plan->sku, {wish.order_id, wish.customer, wish.quantity, held->expires_at}}};
}

/// Whose card was declined tries another one while his claim lasts.
decision on(const state& now, const give_back& wish, const runtime::context& about) {
  const auto* const made = now.purchases.find(wish.order_id);
  if (!made) return std::vector<event>{};
  const auto* const held = now.holds.find(made->customer);
  return std::vector<event>{
      given_back{now.plan->sku, *made, held && held->expires_at == made->held_until && about.now < made->held_until}};
}

/// When its ticker has to be told something; nothing while it knows all.
std::optional<timestamp> next_announcement(const state& now) {
  if (now.told->phase == phase::over) return std::nullopt;
  const auto turn = now.told->phase == phase::planned ? std::min(now.plan->from, now.plan->until) : now.plan->until;
  return now.told->left == units_left(now) ? turn : std::min(turn, now.told->at + between_announcements);
}

decision on(const state& now, const tick&, const runtime::context& about) {
  std::vector<event> events;
  if (!now.plan) return events;
  for (const auto& oldest : now.holds) {
    if (about.now < oldest.expires_at || events.size() == expiries_per_wake_up_max) break;
    events.push_back(claim_expired{oldest.customer});
  }
  if (const auto due = next_announcement(now); events.empty() && due && *due <= about.now)
    events.push_back(announced{phase_at(*now.plan, about.now), units_left(now), now.told->number + 1, about.now});
  return events;
}

void apply(state& now, const scheduled& fact) {
  now.id = fact.id;
  now.plan = fact.plan;
}
void apply(state& now, const withdrawn& fact) { now.plan->until = fact.at; }
void apply(state& now, const claimed& fact) {
  if (const auto* const before = now.holds.find(fact.hold.customer)) now.held -= before->quantity;
  now.held += now.holds.put(fact.hold).quantity;
}
void apply(state& now, const claim_expired& fact) {
  now.held -= now.holds.find(fact.customer)->quantity;
  now.holds.erase(fact.customer);
}
void apply(state& now, const bought& fact) {
  const auto& made = now.purchases.put(fact.purchase);
  now.holds.find(made.customer)->quantity -= made.quantity;
  now.held -= made.quantity;
  now.sold += made.quantity;
  now.buyers.put({made.customer, bought_by(now, made.customer) + made.quantity});
}
void apply(state& now, const given_back& fact) {
  const auto& made = fact.purchase;
  now.purchases.erase(made.order_id);
  now.sold -= made.quantity;
  if ((now.buyers.find(made.customer)->quantity -= made.quantity) == 0) now.buyers.erase(made.customer);
  if (!fact.held_again) return;
  now.holds.find(made.customer)->quantity += made.quantity;
  now.held += made.quantity;
}
void apply(state& now, const announced& fact) { now.told = fact; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (!now.plan) return std::nullopt;
  auto at = next_announcement(now);
  if (!now.holds.empty() && (!at || now.holds.front().expires_at < *at)) at = now.holds.front().expires_at;
  if (!at) return std::nullopt;
  return runtime::wake_up_at<command>{*at, tick{}};
}

}  // namespace bv::commerce::sale

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_sale() {
  return std::make_unique<runtime::typed_aggregate<sale::contract>>();
}
