// A shopper's cart. What it knows of products comes from the stock view, which trails the truth a little: it
// advises. That stock is really there is settled by the reservation in the checkout saga; that the price is
// the one that the shopper saw is settled here, at checkout.

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>

#include "actors/shared/risk/rules/history.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/rules/cart_checkout.hpp"
#include "actors/shop/commerce/rules/pricing/goods.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::commerce::cart {

void evolve(state& now, const event& happened);

namespace {

constexpr duration idle_max = std::chrono::days{30};

using decision = result<std::vector<event>>;

constexpr const char* locked_code = "cart_checking_out";

result<void> require_open(const state& now) {
  if (now.checking_out.empty()) return {};
  return runtime::for_now(rejected(
      locked_code, "the cart is locked by the checkout of order " + now.checking_out + "; retry when it has finished"));
}

/// Whether the order that is being made of the cart is paid, and the cart
/// has not heard it yet. Its owner may have seen that, and goes on shopping.
bool is_ordered(const state& now, const runtime::context& about) {
  const auto made = find_order(about, now.checking_out);
  if (!made || made->customer != about.self.id()) return false;
  return made->status == order::status::paid || made->status == order::status::shipped ||
         made->status == order::status::delivered || made->status == order::status::refunded;
}

/// More at once than any cart takes is wrong whatever this one holds, as if the contract said so.
result<void> check_asked(std::uint32_t quantity, const shop_rules& rules) {
  const auto most = rules.item_quantity_max;
  if (quantity <= most) return {};
  return malformed("above_max", "must be at most " + std::to_string(most) + ", but is " + std::to_string(quantity),
                   "quantity");
}

/// The cart's line for `quantity` units at today's price. A cart takes nothing that a checkout then refuses.
result<line> line_of(const state& now, const std::string& sku, std::uint32_t quantity, const shop_rules& rules,
                     const std::optional<std::string>& currency, const std::optional<std::string>& language,
                     const runtime::context& about) {
  const auto most = rules.item_quantity_max;
  if (quantity > most)
    return rejected("item_limit",
                    "a cart holds at most " + std::to_string(most) + " of an item, but the quantity would be " +
                        std::to_string(quantity),
                    sku);
  const auto wanted = currency.value_or(now.total ? now.total->currency : "");
  BV_ASSIGN(auto product, offered(sku, quantity, wanted, language.value_or(""), about));
  if (currency && product.unit_price.currency != wanted)
    return rejected("currency_mixed", sku + " has no price in " + wanted, sku);
  if (product.available < quantity)
    return rejected("product_unavailable",
                    "product " + sku + " has " + std::to_string(product.available) +
                        " units available, but the cart would hold " + std::to_string(quantity),
                    sku);
  for (const auto& other : now.lines)
    if (other.sku != sku) {
      BV_TRY(require_same_currency(other.unit_price, product.unit_price));
      break;  // all the others share its currency
    }
  const auto* held = now.lines.find(sku);
  const auto before = now.total ? now.total->minor : 0;
  BV_ASSIGN(auto total, times(product.unit_price, quantity));
  total.minor += before - (held ? held->unit_price.minor * held->quantity : 0);
  const auto most_minor = worth_of(about, total.currency).max_minor;
  if (total.minor > most_minor && total.minor > before)
    return rejected("order_above_maximum",
                    "the maximum order total is " + to_text(money{most_minor, total.currency}) +
                        ", but the cart would total " + to_text(total),
                    sku);
  return line(std::move(product));
}

decision on(const state& now, const add_item& wish, const runtime::context& about) {
  const auto rules = rules_of(about);
  BV_TRY(check_asked(wish.quantity, rules));
  BV_TRY(require_open(now));
  const auto* held = now.lines.find(wish.sku);
  if (const auto most = cart_lines_limit(rules); !held && now.lines.size() >= most)
    return rejected("cart_full", "a cart holds at most " + std::to_string(most) + " lines");
  BV_ASSIGN(auto made, line_of(now, wish.sku, (held ? held->quantity : 0) + wish.quantity, rules, wish.currency,
                               wish.language, about));
  return std::vector<event>{item_added{std::move(made), wish.quantity, about.now, {}, now.lines.empty()}};
}

decision on(const state& now, const set_quantity& wish, const runtime::context& about) {
  const auto rules = rules_of(about);
  BV_TRY(check_asked(wish.quantity, rules));
  BV_TRY(require_open(now));
  if (!now.lines.find(wish.sku)) return unknown("item_not_in_cart", "the cart has no " + wish.sku, wish.sku);
  BV_ASSIGN(auto made, line_of(now, wish.sku, wish.quantity, rules, {}, wish.language, about));
  return std::vector<event>{quantity_set{std::move(made), about.now}};
}

decision on(const state& now, const remove_item& wish, const runtime::context& about) {
  if (!now.lines.find(wish.sku)) return std::vector<event>{};
  BV_TRY(require_open(now));
  return std::vector<event>{item_removed{wish.sku, about.now}};
}

decision on(const state& now, const clear&, const runtime::context& about) {
  if (now.lines.empty()) return std::vector<event>{};
  BV_TRY(require_open(now));
  return std::vector<event>{cleared{about.now}};
}

decision on(const state& now, const checkout& wish, const runtime::context& about) {
  BV_TRY(require_open(now));
  if (now.lines.empty()) return rejected("cart_empty", "there is nothing in the cart to order");
  if (!placement_key_of(wish.order_id).empty()) BV_TRY(common::require_feature_level(about, runtime::level_after_0_3));
  // Of two who bring the same id at once, the saga gives it to one.
  if (find_order(about, wish.order_id))
    return rejected("order_exists", "order " + wish.order_id + " already exists; choose another id, or omit it",
                    "orderId");
  BV_ASSIGN(auto started, checkout_of(now, wish, about));
  auto verdict = assess_risk(now, started, about);
  if (verdict) started.screening = std::move(verdict->screened);
  std::vector<event> events;  // an initializer list would copy the bill
  events.reserve(verdict ? 2 : 1);
  events.emplace_back(std::move(started));
  if (verdict) events.emplace_back(risk_assessed{std::move(verdict->assessed), about.now});
  return events;
}

decision on(const state& now, const ask_quote& wish, const runtime::context& about) {
  BV_TRY(require_open(now));
  if (now.lines.empty()) return rejected("cart_empty", "the cart is empty; add an item before requesting a quote");
  BV_ASSIGN(auto made, quote_for(now, wish, about));
  return std::vector<event>{std::move(made)};
}

decision on(const state& now, const complete_checkout& done, const runtime::context& about) {
  if (now.checking_out != done.order_id) return std::vector<event>{};
  return std::vector<event>{checkout_completed{done.order_id, about.now}};
}

decision on(const state& now, const reopen_after_checkout& failed, const runtime::context& about) {
  if (now.checking_out != failed.order_id) return std::vector<event>{};
  return std::vector<event>{checkout_reopened{failed.order_id, about.now}};
}

decision on(const state& now, const expire&, const runtime::context& about) {
  if (now.lines.empty() || !now.checking_out.empty() || about.now < now.touched_at + idle_max)
    return std::vector<event>{};
  return std::vector<event>{expired{about.now}};
}

decision on(const state& now, const hand_over& wish, const runtime::context& about) {
  if (now.lines.empty() || !now.checking_out.empty()) return std::vector<event>{};
  return std::vector<event>{handed_over{wish.to, now.lines, about.now}};
}

/// Adds as many of the line's units as the limits and the stock allow; nothing if they allow none.
std::optional<item_added> add_what_fits(const state& now, const line& wanted, const runtime::context& about) {
  std::optional<item_added> best;
  // A binary search: a cart that accepts a quantity accepts every smaller one.
  for (std::uint32_t accepted = 0, most = wanted.quantity; accepted < most;) {
    const auto quantity = most - (most - accepted) / 2;
    if (const auto added = on(now, add_item{wanted.sku, quantity, wanted.unit_price.currency}, about)) {
      best = std::get<item_added>(added->front());
      best->opens_cart = false;  // the guest has opened it
      accepted = quantity;
    } else {
      most = quantity - 1;
    }
  }
  return best;
}

/// The units that do not fit are a field of existing events, which nodes of the previous version can read.
decision on(const state& now, const take_over& wish, const runtime::context& about) {
  std::vector<event> events;
  std::vector<line> left_out;
  auto then = now;
  for (auto rest : wish.lines) {
    if (auto added = add_what_fits(then, rest, about)) {
      rest.quantity -= added->added;
      evolve(then, events.emplace_back(std::move(*added)));
    }
    if (rest.quantity > 0) left_out.push_back(std::move(rest));
  }
  if (left_out.empty()) return events;
  if (then.lines.empty()) return std::vector<event>{cleared{about.now, std::move(left_out)}};
  if (events.empty()) events.emplace_back(item_added{*then.lines.begin(), 0, about.now, {}, false});
  std::get<item_added>(events.back()).left_out = std::move(left_out);
  return events;
}

/// The lines have changed.
void refresh_total(state& now) {
  now.quotes.clear();
  now.total.reset();
  if (now.lines.empty()) return;
  auto total = total_of(now.lines);
  BV_ASSERT(total.has_value(), "decide keeps a cart's sum in range and in one currency");
  now.total = std::move(*total);
}

void apply(state& now, const item_added& fact) {
  now.lines.put(fact.line);
  refresh_total(now);
}
void apply(state& now, const quantity_set& fact) {
  now.lines.put(fact.line);
  refresh_total(now);
}
void apply(state& now, const item_removed& fact) {
  now.lines.erase(fact.sku);
  refresh_total(now);
}
void apply(state& now, const cleared&) {
  now.lines.clear();
  refresh_total(now);
}
void apply(state& now, const checkout_started& fact) { now.checking_out = fact.order_id; }
void apply(state& now, const checkout_completed&) {
  now.checking_out.clear();
  if (!mutated("cart-not-emptied")) now.lines.clear();
  now.total.reset();
  now.quotes.clear();
}
void apply(state& now, const checkout_reopened&) {
  now.checking_out.clear();
  if (now.risk_history) risk::mark_failed(*now.risk_history, now.touched_at);  // still the time of the checkout
}
void apply(state& now, const risk_assessed& fact) {
  if (!now.risk_history) now.risk_history = risk::history{};
  risk::add_attempt(*now.risk_history, fact.assessment);
}
void apply(state& now, const expired&) {
  now.lines.clear();
  refresh_total(now);
}
void apply(state& now, const quoted& fact) {
  now.lines = fact.lines;
  refresh_total(now);
  now.quotes = fact.quotes;
}
void apply(state& now, const handed_over& fact) { apply(now, cleared{fact.at}); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  const auto decide_at = [&](const state& at) {
    return std::visit([&](const auto& one) { return on(at, one, about); }, asked);
  };
  auto decided = decide_at(now);
  if (decided || decided.error().code != locked_code || !is_ordered(now, about)) return decided;
  const event done = checkout_completed{now.checking_out, about.now};
  auto then = now;
  evolve(then, done);
  BV_ASSIGN(auto events, decide_at(then));
  events.insert(events.begin(), done);
  return events;
}

void evolve(state& now, const event& happened) {
  std::visit(
      [&](const auto& one) {
        apply(now, one);
        now.touched_at = one.at;
        if (!std::holds_alternative<quoted>(happened)) now.left_out.reset();
        if constexpr (requires { one.left_out; }) now.left_out = one.left_out;
      },
      happened);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (now.lines.empty() || !now.checking_out.empty()) return std::nullopt;
  return runtime::wake_up_at<command>{now.touched_at + idle_max, expire{}};
}

}  // namespace bv::commerce::cart

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_cart() {
  return std::make_unique<runtime::typed_aggregate<cart::contract>>(runtime::brief_rules{});
}
