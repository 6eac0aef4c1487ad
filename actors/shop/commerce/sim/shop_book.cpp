#include "actors/shop/commerce/sim/shop_book.hpp"

#include <algorithm>
#include <bitvelocity/simulation/checker.hpp>
#include <optional>
#include <type_traits>

#include "actors/shop/commerce/contracts/checkout.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/sim/contradictions.hpp"

namespace bv::sim {
namespace {

bool take(cart_facts& facts, const observed_record& record) {
  using namespace commerce::cart;
  return for_each_event<contract>(record, [&](const event& happened) {
    if (const auto* started = std::get_if<checkout_started>(&happened)) ++facts.checkouts[started->order_id];
    fold(facts.now, happened);
  });
}

bool take(shelf_facts& facts, const observed_record& record) {
  using namespace commerce::inventory;
  return for_each_event<contract>(record, [&](const event& happened) {
    std::visit(cases{[&](const reserved& fact) { ++facts.by_order[fact.reservation_id].times_reserved; },
                     [&](const committed& fact) {
                       auto& dealt = facts.by_order[fact.reservation_id];
                       ++dealt.times_committed;
                       dealt.committed += fact.quantity;
                     },
                     [&](const restocked& fact) {
                       auto& dealt = facts.by_order[fact.return_id];
                       ++dealt.times_restocked;
                       dealt.restocked += fact.quantity;
                     },
                     [&](const initialised& fact) {
                       if (facts.now.available > 0)
                         facts.wrong.push_back("passed to product/" + fact.product_id + " with " +
                                               std::to_string(facts.now.available) + " units of the previous product");
                     },
                     [](const auto&) {}},
               happened);
    fold(facts.now, happened);
  });
}

/// Goods that a refund brings back to the shelf, and that are somewhere else.
std::string conjured(const commerce::order::state& before, const commerce::order::goods_returned& fact) {
  for (const auto& one : fact.lines) {
    const auto* said = before.granted && before.granted->restock ? before.granted->lines.find(one.sku) : nullptr;
    if (!said || said->quantity < one.quantity)
      return "had " + std::to_string(one.quantity) + " units of " + one.sku + " restocked that were never returned";
  }
  return {};
}

bool take(order_facts& facts, const observed_record& record) {
  using namespace commerce::order;
  const auto before = facts.now;
  bool refund = false;
  return for_each_event<contract>(record, [&](const event& happened) {
    std::visit(cases{[&](const placed&) { ++facts.times_placed; }, [&](const confirmed&) { ++facts.times_confirmed; },
                     [&](const paid&) { ++facts.times_paid; },
                     [&](const cancellation_requested& fact) {
                       facts.wishes.push_back({"cancel-order", fact.at});
                     },
                     [&](const refund_accepted& fact) {
                       facts.wishes.push_back({"refund-order", fact.at});
                     },
                     [&](const shipped&) { facts.sent = true; },
                     [&](const refund_recorded& fact) { refund = refund || fact.amount.minor != 0; },
                     [&](const goods_returned& fact) {
                       facts.returns.push_back(fact.id);
                       if (auto wrong = refund && facts.sent ? conjured(before, fact) : ""; !wrong.empty())
                         facts.wrong.push_back(std::move(wrong));
                     },
                     [](const auto&) {}},
               happened);
    fold(facts.now, happened);
  });
}

bool take(payment_facts& facts, const observed_record& record) {
  using namespace commerce::payment;
  return for_each_event<contract>(record, [&](const event& happened) {
    std::visit(cases{[&](const requested&) { ++facts.times_requested; },
                     [&](const captured& fact) {
                       ++facts.times_captured;
                       facts.captured_minor += fact.amount.minor;
                     },
                     [&](const refund_made& fact) {
                       facts.refunded_minor += fact.amount.minor;
                       if (!is_sagas_refund(fact.refund_id)) facts.refunds_by_hand.push_back(fact.refund_id);
                     },
                     [](const auto&) {}},
               happened);
    fold(facts.now, happened);
  });
}

bool take(product_facts& facts, const observed_record& record) {
  using namespace commerce::product;
  return for_each_event<contract>(record, [&](const event& happened) {
    if (const auto* made = std::get_if<created>(&happened)) {
      facts.id = made->id;
      facts.sku = made->sku;
    }
  });
}

template <class Contract>
std::string compare(const typename Contract::state_type& folded, bytes_view shown) {
  typename Contract::state_type decoded;
  if (!Contract::decode(shown, decoded)) return "a state that can't be read";
  return decoded == folded ? std::string() : "a state that does not match its events";
}

template <class Facts>
bool take(std::map<std::string, Facts, std::less<>>& all, const observed_record& record) {
  return take(all[std::string(record.entity.id())], record);
}

bool take_order(shop& into, const observed_record& record) {
  auto& facts = into.orders[std::string(record.entity.id())];
  const bool readable = take(facts, record);
  const auto* payment = find(into.payments, facts.now.payment_id);
  if (facts.times_confirmed > 0 && (!payment || payment->times_requested == 0)) facts.confirmed_before_payment = true;
  return readable;
}

// --- Time ------------------------------------------------------------------------------------------------------------

using std::chrono::days;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr duration unpaid_max = minutes{30};  // then an order is cancelled
constexpr duration idle_max = days{30};       // then a cart is emptied
/// Between two looks at the clock for one record.
constexpr duration same_moment = seconds{1};

/// Who paid late is told when he was to; old orders say nothing of it.
timestamp unpaid_until(timestamp asked_at, timestamp expires_at) {
  return expires_at == timestamp{} ? asked_at + unpaid_max : expires_at;
}

timestamp due_of(const cart_facts& of) {
  return of.now.lines.empty() || !of.now.checking_out.empty() ? timestamp{} : of.now.touched_at + idle_max;
}
timestamp due_of(const shelf_facts& of) {
  return of.now.reservations.empty() ? timestamp{} : of.now.reservations.front().expires_at;
}
timestamp due_of(const order_facts& of) {
  using commerce::order::status;
  return of.now.status == status::pending ? unpaid_until(of.now.placed_at, of.now.expires_at) : timestamp{};
}
timestamp due_of(const payment_facts& of) {
  using commerce::payment::status;
  return of.now.status == status::requested ? unpaid_until(of.now.requested_at, of.now.expires_at) : timestamp{};
}

/// The timer that fires with an event, if one does.
std::optional<firing> fired_with(const cart_facts& of, const commerce::cart::event& event) {
  const auto* fact = std::get_if<commerce::cart::expired>(&event);
  return fact ? std::optional(firing{of.now.touched_at + idle_max, fact->at}) : std::nullopt;
}
std::optional<firing> fired_with(const shelf_facts& of, const commerce::inventory::event& event) {
  const auto* fact = std::get_if<commerce::inventory::reservation_expired>(&event);
  const auto* held = fact ? of.now.reservations.find(fact->reservation_id) : nullptr;
  return held ? std::optional(firing{held->expires_at, fact->at}) : std::nullopt;
}
std::optional<firing> fired_with(const order_facts& of, const commerce::order::event& event) {
  const auto* fact = std::get_if<commerce::order::cancelled>(&event);
  return fact && fact->reason == "unpaid"
             ? std::optional(firing{unpaid_until(of.now.placed_at, of.now.expires_at), fact->at})
             : std::nullopt;
}
std::optional<firing> fired_with(const payment_facts& of, const commerce::payment::event& event) {
  const auto* fact = std::get_if<commerce::payment::timed_out>(&event);
  return fact ? std::optional(firing{unpaid_until(of.now.requested_at, of.now.expires_at), fact->at}) : std::nullopt;
}

template <class Facts>
using contract_of = typename std::decay_t<Facts>::contract;

}  // namespace

bool shop_book::take(const observed_record& record) {
  const auto type = record.entity.type();
  if (type != "cart" && type != "inventory" && type != "order" && type != "payment" && type != "product") return true;
  auto& into = shops_[system_of(record.node, record.entity)];
  if (type == "cart") return sim::take(into.carts, record);
  if (type == "inventory") return sim::take(into.shelves, record);
  if (type == "order") return take_order(into, record);
  if (type == "payment") return sim::take(into.payments, record);
  return sim::take(into.products, record);
}

const shop* shop_book::shop_of(std::uint16_t node, const entity_key& entity) const {
  const auto found = shops_.find(system_of(node, entity));
  return found == shops_.end() ? nullptr : &found->second;
}

template <class Look>
void shop_book::with_facts(std::uint16_t node, const entity_key& entity, Look look) const {
  const auto* of = shop_of(node, entity);
  if (of == nullptr) return;
  const auto one = [&](const auto& all) {
    if (const auto* facts = find(all, entity.id())) look(*facts);
  };
  const auto type = entity.type();
  if (type == "cart") one(of->carts);
  if (type == "inventory") one(of->shelves);
  if (type == "order") one(of->orders);
  if (type == "payment") one(of->payments);
}

std::string shop_book::wrong_with_shown(std::uint16_t node, const entity_key& entity, bytes_view state) const {
  std::string wrong;
  with_facts(node, entity, [&](const auto& facts) { wrong = compare<contract_of<decltype(facts)>>(facts.now, state); });
  return wrong;
}

timestamp shop_book::due(std::uint16_t node, const entity_key& entity) const {
  timestamp wish;
  with_facts(node, entity, [&](const auto& facts) { wish = due_of(facts); });
  return wish;
}

void shop_book::each_due(const look_at_due& look) const {
  for (const auto& [system, of] : shops_) {
    const auto each = [&, node = system.first](const std::string& type, const auto& all) {
      for (const auto& [id, facts] : all) look(node, type + "/" + id, due_of(facts));
    };
    each("cart", of.carts);
    each("inventory", of.shelves);
    each("order", of.orders);
    each("payment", of.payments);
  }
}

std::vector<firing> shop_book::fired(const observed_record& record) const {
  std::vector<firing> all;
  with_facts(record.node, record.entity, [&](const auto& facts) {
    for_each_event<contract_of<decltype(facts)>>(record, [&](const auto& event) {
      if (const auto one = fired_with(facts, event)) all.push_back(*one);
    });
  });
  return all;
}

/// Goods are held for five minutes, or as long as those that were held before: they are freed in order. Afterwards
/// nothing is sold on that hold, even if its timer is late.
std::vector<std::string> shop_book::untimely(const observed_record& record) const {
  std::vector<std::string> all;
  if (record.entity.type() != "inventory") return all;
  commerce::inventory::state before;
  with_facts(record.node, record.entity, cases{[&](const shelf_facts& of) { before = of.now; }, [](const auto&) {}});
  const auto least = before.reservations.empty() ? timestamp{} : before.reservations.back().expires_at;
  const auto held = [&](const commerce::inventory::reserved& now) {
    if (now.expires_at == timestamp{} && now.by.empty()) return;  // a saga's hold
    const auto right = std::max(least, record.decided_at + goods_held_for);
    if (now.expires_at < right - same_moment || now.expires_at > right + same_moment)
      all.push_back("reservation " + now.reservation_id + " is held until " + to_rfc3339(now.expires_at) +
                    ", it should be until " + to_rfc3339(right));
  };
  const auto sold = [&](const commerce::inventory::committed& now) {
    const auto* const held_before = before.reservations.find(now.reservation_id);
    if (held_before && now.at >= held_before->expires_at)
      all.push_back("reservation " + now.reservation_id + " is sold at " + to_rfc3339(now.at) + ", it was held until " +
                    to_rfc3339(held_before->expires_at));
  };
  for_each_event<commerce::inventory::contract>(record, [&](const auto& event) {
    std::visit(cases{held, sold, [](const auto&) {}}, event);
  });
  return all;
}

std::vector<domain_book::contradiction> shop_book::contradictions(const saga_book& sagas) const {
  std::vector<contradiction> all;
  for (const auto& [system, of] : shops_)
    for (auto& wrong : sim::contradictions(of, sagas.of(system))) all.push_back({system.first, std::move(wrong)});
  return all;
}

std::int64_t shop_book::money_kept() const {
  std::int64_t sum = 0;
  for (const auto& [_, of] : shops_)
    for (const auto& [_, payment] : of.payments)
      if (!payment.now.transfer) sum += payment.captured_minor - payment.refunded_minor;
  return sum;
}

domain_book::money_asked shop_book::money_of(const saga_facts& saga) const {
  commerce_sagas::purchase bought;
  commerce_sagas::payout paid;
  commerce_sagas::reversal reversed;
  if (saga.definition == "checkout" && decode(saga.input, bought)) return {bought.total.minor, true};
  if (saga.definition == "pay-out" && decode(saga.input, paid)) return {paid.amount.minor, false};
  if ((saga.definition == "cancel-order" || saga.definition == "refund-order") && decode(saga.input, reversed))
    return {reversed.total.minor, false};
  return {};
}

}  // namespace bv::sim
