// The stock of one SKU. A hot SKU has hundreds of thousands of open reservations, so every command looks at
// one of them at most, found by its id; and the oldest expires first: the front of the list is the whole
// timer queue. A clock that steps back, or a shorter time that is configured, must not break that order, so a
// reservation never expires before the one made before it. Sagas make holds instead, which are kept apart and never
// expire: a saga may have taken the customer's money by the time it can commit.
//
// When a SKU passes to another product, what is held for buyers of the former one still is theirs. If they
// don't take it, or send it back, it is written off.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/basics.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/rules/inventory_limits.hpp"
#include "actors/shop/commerce/rules/shelf_stock.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"

namespace bv::commerce::inventory {
namespace {

using decision = result<std::vector<event>>;

result<void> require_known(const state& now) {
  if (!now.sku.empty()) return {};
  return runtime::for_now(unknown("sku_unknown", "no inventory exists for this SKU"));
}

/// Adds the alert if `available` is where the units left first fall to the reorder point.
std::vector<event> with_alert(std::vector<event> events, const state& now, const std::string& sku,
                              std::int64_t available, const shop_rules& rules, timestamp at) {
  if (!now.low && available <= rules.reorder_point)
    events.push_back(reorder_needed{sku, available, at, rules.reorder_point});
  return events;
}

/// The product's own units come to the shelf, and no others stay there.
std::vector<event> hand_over(const state& now, const successor& to, const runtime::context& about) {
  const std::string sku(about.self.id());
  std::vector<event> events;
  const auto left = mutated("former-stock-kept") ? 0 : now.available;
  if (left > 0) events.push_back(adjusted{-left, "left of a product that was removed", about.now});
  events.push_back(initialised{sku, to.product_id, to.quantity, about.now, to.untracked});
  if (to.untracked) return events;
  return with_alert(std::move(events), now, sku, now.available - left + to.quantity, rules_of(about), about.now);
}

decision on(const state& now, const initialise& wish, const runtime::context& about) {
  if (now.product_id == wish.product_id) return std::vector<event>{};
  const successor next{wish.product_id, wish.quantity, wish.untracked};
  if (!now.product_id.empty()) {
    // Who removes a product and makes another of it may be heard here in the other order.
    if (now.successor && now.successor->product_id == wish.product_id) return std::vector<event>{};
    if (now.successor)
      return rejected("sku_taken",
                      "product " + now.product_id + " has this SKU, and product " + now.successor->product_id +
                          " is waiting for it",
                      "initialise.productId");
    return std::vector<event>{succeeding{next, about.now}};
  }
  BV_TRY(check_room({}, now.reserved + wish.quantity));
  return hand_over(now, next, about);
}

decision on(const state& now, const receive& wish, const runtime::context& about) {
  BV_TRY(require_known(now));
  BV_TRY(check_room(now, wish.quantity));
  return std::vector<event>{received{wish.quantity, wish.reference, about.now}};
}

decision on(const state& now, const adjust& wish, const runtime::context& about) {
  BV_TRY(require_known(now));
  const bool switches = wish.tracking && (wish.tracking == "untracked") != now.untracked;
  if (wish.delta == 0 && !switches) return std::vector<event>{};
  const auto available = now.available + wish.delta;
  if (available < 0)
    return runtime::for_now(
        rejected("stock_below_zero", "only " + std::to_string(now.available) + " units are available"));
  BV_TRY(check_room(now, wish.delta));
  std::vector<event> events{adjusted{wish.delta, wish.reason, about.now, switches ? wish.tracking : std::nullopt}};
  if (now.untracked != switches) return events;  // it is untracked afterwards
  return with_alert(std::move(events), now, now.sku, available, rules_of(about), about.now);
}

decision on(const state& now, const set_available& cmd, const runtime::context& ctx) {
  return on(now, adjust{std::int64_t{cmd.quantity} - now.available, cmd.reason}, ctx);
}

/// Completes an adjustment that changes a count or a claim. `shelves` is how many sensors the SKU has afterwards.
std::vector<event> follow_shelves(const state& now, adjusted change, const shelf_stock& stock, std::size_t shelves,
                                  const runtime::context& about) {
  if (now.untracked || shelves == 0) return {std::move(change)};
  const auto available = stock.available(now.reserved);
  change.delta = available - now.available;
  return with_alert({std::move(change)}, now, now.sku, available, rules_of(about), about.now);
}

decision on(const state& now, shelf_count count, const runtime::context& about) {
  BV_TRY(require_known(now));
  const auto* const before = now.shelves.find(count.sensor);
  if (before ? count.sequence <= before->sequence : count.removed) return std::vector<event>{};
  if (count.removed) count.units = 0;
  return follow_shelves(now, {0, "shelf sensor", about.now, {}, count}, shelf_stock_after(now, count),
                        now.shelves.size() + (before ? 0 : 1) - (count.removed ? 1 : 0), about);
}

decision on(const state& now, const shelf_claim& rest, const runtime::context& about) {
  if (now.holds.find(rest.id))
    return failure(error_kind::unavailable, "reservation_conflict", "the checkout has not committed these units yet");
  const auto* const claim = now.claims.find(rest.id);
  if (!claim || claim->quantity <= rest.quantity) return std::vector<event>{};
  return follow_shelves(now, {0, "order shipped or cancelled", about.now, {}, {}, rest}, shelf_stock_after(now, rest),
                        now.shelves.size(), about);
}

/// Units that `events` free become available only as far as the shelves hold them.
void limit_to_shelves(const state& now, std::vector<event>& events, const runtime::context& about) {
  if (now.shelves.empty() || now.untracked || mutated("release-ignores-shelves")) return;
  std::int64_t freed = 0, taken = 0, closed = 0;
  bool alerted = false;
  const auto close = [&](const auto& fact) {
    closed += fact.quantity;
    freed += fact.written_off ? 0 : fact.quantity;
  };
  for (const auto& happened : events)
    std::visit(
        overloaded{[&](const released& fact) { close(fact); }, [&](const reservation_expired& fact) { close(fact); },
                   [&](const restocked& fact) { freed += fact.written_off ? 0 : fact.quantity; },
                   [&](const reserved& fact) { taken += fact.quantity; },
                   [&](const reorder_needed&) { alerted = true; }, [](const auto&) {}},
        happened);
  const auto limit = shelf_stock_of(now).available(now.reserved - closed + taken);
  const auto excess = now.available + freed - taken - limit;
  if (freed == 0 || excess <= 0) return;
  events.push_back(adjusted{-excess, "not on the shelves", about.now});
  const bool low = alerted || (now.low && now.available + freed <= now.reorder_point);
  if (const auto point = rules_of(about).reorder_point; !low && limit <= point)
    events.push_back(reorder_needed{now.sku, limit, about.now, point});
}

/// Whether units that come back are not made available. Orders do not change an untracked count in either direction.
bool writes_off(const state& now, bool former) { return former || now.untracked; }

/// Whether what was ordered then was the product that had the SKU before.
bool is_of_former(const state& now, timestamp ordered_at) {
  return ordered_at != timestamp{} && ordered_at < now.owned_since;
}

/// An open reservation or hold.
struct open_units {
  std::string id, by;
  std::uint32_t quantity = 0;
  bool former = false;
  timestamp expires_at;  ///< 0 for a hold
};

/// Whether the units that are held come from the product that had the SKU before.
bool is_former(const state& now, const reservation& held) { return held.expires_at <= now.former_until; }

std::optional<open_units> find_open(const state& now, const std::string& id) {
  if (const auto* held = now.holds.find(id)) return open_units{id, {}, held->quantity, held->former, {}};
  const auto* open = now.reservations.find(id);
  if (!open) return std::nullopt;
  return open_units{id, open->by, open->quantity, is_former(now, *open), open->expires_at};
}

decision set_aside(const state& now, const reserve& wish, bool expires, const runtime::context& about) {
  // A checkout asks only for goods that the catalogue has: their stock is on its way here.
  if (now.sku.empty() && about.principal.empty())
    return failure(error_kind::unavailable, "sku_unknown", "no inventory exists for this SKU yet");
  BV_TRY(require_known(now));
  const auto open = find_open(now, wish.reservation_id);
  // A checkout's reservation has its order's id. Whoever has taken that before must not get in its way.
  const bool takes_over =
      open && about.principal.empty() && (!open->by.empty() || (!expires && open->expires_at != timestamp{}));
  if (open && !takes_over) {
    const bool same = open->quantity == wish.quantity && (open->by.empty() || open->by == about.principal);
    if (same) return std::vector<event>{};
    return rejected("reservation_conflict",
                    "reservation " + open->id + " already exists, for " + std::to_string(open->quantity) + " units");
  }
  std::vector<event> events;
  auto available = now.available;
  if (takes_over) {
    events.push_back(released{open->id, open->quantity, about.now, writes_off(now, open->former)});
    if (!writes_off(now, open->former)) available += open->quantity;
  }
  if (now.product_id.empty() || is_of_former(now, wish.ordered_at))
    return runtime::for_now(rejected("sku_retired", "the product is no longer sold"));
  // Untracked units are booked as an adjustment, so that the counts still add up.
  if (now.untracked) {
    events.push_back(adjusted{wish.quantity, "untracked stock", about.now});
    available += wish.quantity;
  }
  if (available < wish.quantity && !mutated("check-then-reserve"))
    return runtime::for_now(rejected("out_of_stock", std::to_string(available) + " units are available, but " +
                                                         std::to_string(wish.quantity) + " were requested"));
  if (now.reservations.size() + now.holds.size() + now.claims.size() >= reservations_max)
    return runtime::for_now(rejected("too_many_reservations",
                                     "a SKU has at most " + std::to_string(reservations_max) + " open reservations"));
  const auto rules = rules_of(about);
  auto expires_at = about.now + std::chrono::minutes{rules.reservation_minutes};
  if (!now.reservations.empty() && !mutated("clock-step-breaks-expiry"))
    expires_at = std::max(expires_at, now.reservations.back().expires_at);
  if (!expires) expires_at = {};
  events.push_back(reserved{wish.reservation_id, wish.quantity, expires_at, std::string(about.principal)});
  if (now.untracked) return events;
  // The units that a takeover has released may have armed the alert again.
  if (now.low && available > now.reorder_point && available - wish.quantity <= rules.reorder_point)
    events.push_back(reorder_needed{now.sku, available - wish.quantity, about.now, rules.reorder_point});
  return with_alert(std::move(events), now, now.sku, available - wish.quantity, rules, about.now);
}

decision on(const state& now, const reserve& wish, const runtime::context& about) {
  return set_aside(now, wish, true, about);
}

decision on(const state& now, const hold& wish, const runtime::context& about) {
  return set_aside(now, {wish.reservation_id, wish.quantity, wish.ordered_at}, mutated("checkout-hold-expires"), about);
}

decision on(const state& now, const release& wish, const runtime::context& about) {
  const auto open = find_open(now, wish.reservation_id);
  if (!open) return std::vector<event>{};
  if (!about.acts_for(open->by))
    return forbidden("forbidden",
                     "reservation " + open->id + " can be released only by its creator, its checkout or an operator");
  return std::vector<event>{released{open->id, open->quantity, about.now, writes_off(now, open->former)}};
}

decision on(const state& now, const commit& wish, const runtime::context& about) {
  BV_TRY(require_known(now));
  const auto open = find_open(now, wish.reservation_id);
  // Its time counts, not when the timer gets round to it.
  const bool in_time =
      open && (open->expires_at == timestamp{} || about.now < open->expires_at || mutated("expired-reservation-sold"));
  if (!in_time)
    return rejected("reservation_expired",
                    "reservation " + wish.reservation_id + " is no longer open or does not exist");
  return std::vector<event>{committed{open->id, open->quantity, about.now}};
}

decision on(const state& now, const restock& wish, const runtime::context& about) {
  BV_TRY(require_known(now));
  if (now.sold < wish.quantity)
    return rejected("more_than_sold", "only " + std::to_string(now.sold) + " units are sold");
  const bool written_off = writes_off(now, is_of_former(now, wish.ordered_at));
  if (!written_off) BV_TRY(check_room(now, wish.quantity));
  return std::vector<event>{restocked{wish.return_id, wish.quantity, about.now, written_off}};
}

decision on(const state& now, const retire& wish, const runtime::context& about) {
  if (now.successor && now.successor->product_id == wish.product_id)
    return std::vector<event>{retired{wish.product_id, about.now}};
  if (now.product_id != wish.product_id) return std::vector<event>{};
  std::vector<event> events{retired{wish.product_id, about.now}};
  if (now.successor)
    for (auto& one : hand_over(now, *now.successor, about)) events.push_back(std::move(one));
  return events;
}

decision on(const state& now, const expire&, const runtime::context& about) {
  std::vector<event> events;
  for (const auto& oldest : now.reservations) {
    if (about.now < oldest.expires_at || events.size() == expiries_per_wake_up_max) break;
    events.push_back(
        reservation_expired{oldest.id, oldest.quantity, about.now, writes_off(now, is_former(now, oldest))});
  }
  return events;
}

/// Units come to the shelf, or leave it if negative; a full shelf arms the alert again.
void shelve(state& now, std::int64_t units) {
  now.available += units;
  if (now.available > now.reorder_point) now.low = false;
  BV_ASSERT(now.available >= 0, "decide never gives away more than there is");
}

void close_reservation(state& now, const std::string& id, std::int64_t quantity) {
  now.reservations.erase(id);
  now.holds.erase(id);
  now.reserved -= quantity;
  BV_ASSERT(now.reserved >= 0, "only open reservations are closed");
}

void set_untracked(state& now, bool untracked) {
  now.untracked = untracked;
  if (untracked) now.low = false;
}

void note_count(state& now, const shelf_count& count) {
  now.unpicked = shelf_stock_after(now, count).unpicked;
  now.sensed = true;
  now.shelves.put(count);
  if (count.removed) now.shelves.erase(count.sensor);
}

void note_claim(state& now, const shelf_claim& rest) {
  const auto stock = shelf_stock_after(now, rest);
  now.claimed = stock.claimed;
  now.unpicked = stock.unpicked;
  now.claims.put(rest);
  if (rest.quantity == 0) now.claims.erase(rest.id);
}

void apply(state& now, const initialised& fact) {
  set_untracked(now, fact.untracked);
  if (!now.sku.empty()) now.owned_since = fact.at;
  now.sku = fact.sku;
  now.product_id = fact.product_id;
  now.received += fact.quantity;
  now.successor.reset();
  if (!now.reservations.empty()) now.former_until = now.reservations.back().expires_at;
  for (const auto& held : now.holds) now.holds.find(held.id)->former = true;
  shelve(now, fact.quantity);
}
void apply(state& now, const received& fact) {
  now.received += fact.quantity;
  shelve(now, fact.quantity);
}
void apply(state& now, const adjusted& fact) {
  if (fact.tracking) set_untracked(now, fact.tracking == "untracked");
  now.received += fact.delta;
  shelve(now, fact.delta);
  if (fact.shelf) note_count(now, *fact.shelf);
  if (fact.claim) note_claim(now, *fact.claim);
}
void apply(state& now, const reserved& fact) {
  shelve(now, -std::int64_t{fact.quantity});
  now.reserved += fact.quantity;
  if (fact.expires_at == timestamp{})
    now.holds.put(held_units{fact.reservation_id, fact.quantity, false});
  else
    now.reservations.put(reservation{fact.reservation_id, fact.quantity, fact.expires_at, fact.by});
}
/// Units that nobody has bought, or not for good.
void free(state& now, std::int64_t units, bool written_off) {
  if (written_off)
    now.received -= units;
  else
    shelve(now, units);
}
void apply(state& now, const released& fact) {
  close_reservation(now, fact.reservation_id, fact.quantity);
  free(now, fact.quantity, fact.written_off);
}
void apply(state& now, const committed& fact) {
  close_reservation(now, fact.reservation_id, fact.quantity);
  now.sold += fact.quantity;
  if (!now.sensed) return;
  now.claims.put({fact.reservation_id, fact.quantity, 0});
  now.claimed += fact.quantity;
  now.unpicked += fact.quantity;
}
void apply(state& now, const reservation_expired& fact) {
  close_reservation(now, fact.reservation_id, fact.quantity);
  free(now, fact.quantity, fact.written_off);
}
void apply(state& now, const restocked& fact) {
  now.sold -= fact.quantity;
  free(now, fact.quantity, fact.written_off);
}
void apply(state& now, const retired& fact) {
  if (now.successor && now.successor->product_id == fact.product_id) return now.successor.reset();
  now.product_id.clear();
}
void apply(state& now, const reorder_needed& fact) {
  now.low = true;
  now.reorder_point = fact.reorder_point;
}
void apply(state& now, const succeeding& fact) { now.successor = fact.successor; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  auto events = std::visit([&](const auto& one) { return on(now, one, about); }, asked);
  if (events) limit_to_shelves(now, *events, about);
  return events;
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (now.reservations.empty()) return std::nullopt;
  return runtime::wake_up_at<command>{now.reservations.front().expires_at, expire{}};
}

}  // namespace bv::commerce::inventory

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_inventory() {
  return std::make_unique<runtime::typed_aggregate<inventory::contract>>();
}
