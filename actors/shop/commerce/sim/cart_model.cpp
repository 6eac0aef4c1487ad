#include "actors/shop/commerce/sim/cart_model.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/simulation/checker.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <set>
#include <string_view>

namespace bv::sim {
namespace {

namespace cart = commerce::cart;
using cart_state = cart_model::state;

/// As the cart has them: it takes no more of an item, and no more lines.
constexpr std::uint32_t quantity_max = 10;
constexpr std::size_t lines_max = 100;
/// Each command without a response can double the search. If a cart has more, their log records take their place.
constexpr std::ptrdiff_t searched_unknown_commands_max = 6;

cart_state emptied(const cart_state& now) { return {now.version + 1, {}, {}}; }

/// What a command makes of the cart if products are no obstacle; nothing: it is refused. The version counts the events.
class wish {
 public:
  explicit wish(const cart_state& now) : now_(now) {}

  std::optional<cart_state> operator()(const cart::add_item& of) const {
    const auto held = now_.lines.find(of.sku);
    const auto quantity = of.quantity + (held == now_.lines.end() ? 0 : held->second);
    if (held == now_.lines.end() && now_.lines.size() >= lines_max) return std::nullopt;
    return quantity > quantity_max ? std::nullopt : open_with(of.sku, quantity);
  }
  std::optional<cart_state> operator()(const cart::set_quantity& of) const {
    return now_.lines.contains(of.sku) && of.quantity <= quantity_max ? open_with(of.sku, of.quantity) : std::nullopt;
  }
  std::optional<cart_state> operator()(const cart::remove_item& of) const {
    if (!now_.lines.contains(of.sku)) return now_;
    if (locked()) return std::nullopt;
    auto then = now_;
    then.version += then.lines.erase(of.sku);
    return then;
  }
  std::optional<cart_state> operator()(const cart::clear&) const {
    if (now_.lines.empty()) return now_;
    return locked() ? std::nullopt : std::optional(emptied(now_));
  }
  std::optional<cart_state> operator()(const cart::checkout& of) const {
    if (locked() || now_.lines.empty()) return std::nullopt;
    auto then = now_;
    then.checking_out = of.order_id;
    ++then.version;
    return then;
  }
  std::optional<cart_state> operator()(const cart::complete_checkout& of) const {
    return now_.checking_out == of.order_id ? emptied(now_) : now_;
  }
  std::optional<cart_state> operator()(const cart::reopen_after_checkout& of) const {
    auto then = now_;
    if (then.checking_out != of.order_id) return then;
    then.checking_out.clear();
    ++then.version;
    return then;
  }
  std::optional<cart_state> operator()(const cart::ask_quote&) const {
    if (locked() || now_.lines.empty()) return std::nullopt;
    return cart_state{now_.version + 1, now_.checking_out, now_.lines};
  }
  /// Whether its time has come is not for the model to say: nobody but the cart's own timer asks.
  std::optional<cart_state> operator()(const cart::expire&) const { return now_; }
  /// No client asks for these either: what they do is seen in the log.
  std::optional<cart_state> operator()(const cart::hand_over&) const { return now_; }
  std::optional<cart_state> operator()(const cart::take_over&) const { return now_; }

 private:
  [[nodiscard]] bool locked() const { return !now_.checking_out.empty(); }
  [[nodiscard]] std::optional<cart_state> open_with(const std::string& sku, std::uint32_t quantity) const {
    if (locked()) return std::nullopt;
    auto then = now_;
    then.lines[sku] = quantity;
    ++then.version;
    return then;
  }
  const cart_state& now_;
};

/// Whether the cart may refuse so. What is not about the cart itself is
/// believed, if only the cart is open: whether it is, is looked at first.
bool may_refuse(const cart_state& now, const cart::command& asked, std::string_view code) {
  constexpr std::array<std::string_view, 7> about_products{
      "product_unknown",     "product_unavailable", "currency_mixed", "order_too_many_lines",
      "order_below_minimum", "order_above_maximum", "price_changed"};
  const bool locked = !now.checking_out.empty();
  const auto held = [&](const std::string& sku) {
    const auto found = now.lines.find(sku);
    return found == now.lines.end() ? 0u : found->second;
  };
  if (const auto* gone = std::get_if<cart::remove_item>(&asked); gone && held(gone->sku) == 0) return false;
  if (code == "cart_checking_out") return locked;
  if (code == "cart_empty") return !locked && now.lines.empty();
  if (code == "cart_full") return !locked && now.lines.size() >= lines_max;
  if (const auto* add = std::get_if<cart::add_item>(&asked); add && code == "item_limit")
    return !locked && held(add->sku) + add->quantity > quantity_max;
  if (const auto* set = std::get_if<cart::set_quantity>(&asked); set && code == "item_not_in_cart")
    return !locked && held(set->sku) == 0;
  if (const auto* set = std::get_if<cart::set_quantity>(&asked); set && code == "item_limit")
    return !locked && held(set->sku) > 0 && set->quantity > quantity_max;
  return std::ranges::find(about_products, code) == about_products.end() || !locked;
}

/// Who finds the cart locked by an order that is paid goes on with an empty one, before the cart hears of it.
std::optional<cart_state> step(const cart_state& now, const cart_model::command& asked) {
  const bool locked = !now.checking_out.empty();
  if (const auto* said = std::get_if<cart_model::refused>(&asked.answer))
    return may_refuse(now, asked.what, said->code) || (locked && may_refuse(emptied(now), asked.what, said->code))
               ? std::optional(now)
               : std::nullopt;
  auto then = std::visit(wish(now), asked.what);
  if (!then && locked) then = std::visit(wish(emptied(now)), asked.what);
  if (then && asked.is_assessed) ++then->version;
  const auto* said = std::get_if<cart_model::accepted>(&asked.answer);
  if (then && said && (then->version != said->version || then->version - now.version != said->events))
    return std::nullopt;
  return then;
}

std::optional<cart_state> step(const cart_state& now, const cart_model::view& seen) {
  return seen.shown == now ? std::optional(now) : std::nullopt;
}

std::optional<cart_state> step(const cart_state& now, const cart_model::record& what) {
  if (now.version + what.events.size() != what.version) return std::nullopt;
  auto then = now;
  then.version = what.version;
  for (const auto& event : what.events)
    std::visit(cases{[&](const cart::item_added& fact) { then.lines[fact.line.sku] = fact.line.quantity; },
                     [&](const cart::quantity_set& fact) { then.lines[fact.line.sku] = fact.line.quantity; },
                     [&](const cart::item_removed& fact) { then.lines.erase(fact.sku); },
                     [&](const cart::cleared&) { then.lines.clear(); },
                     [&](const cart::checkout_started& fact) { then.checking_out = fact.order_id; },
                     [&](const cart::checkout_completed&) {
                       then.lines.clear();
                       then.checking_out.clear();
                     },
                     [&](const cart::checkout_reopened&) { then.checking_out.clear(); }, [](const cart::quoted&) {},
                     [](const cart::risk_assessed&) {}, [&](const cart::handed_over&) { then.lines.clear(); },
                     [&](const cart::expired&) { then.lines.clear(); }},
               event);
  return then;
}

}  // namespace

std::optional<cart_model::state> cart_model::step(const state& now, const operation& what) {
  return std::visit([&](const auto& one) { return sim::step(now, one); }, what);
}

bool cart_model::only_looks(const operation& what) {
  const auto* asked = std::get_if<command>(&what);
  return std::holds_alternative<view>(what) || (asked && std::holds_alternative<refused>(asked->answer));
}

std::uint64_t cart_model::hash(const state& of) {
  auto sum = hash64(of.checking_out) + of.version;
  for (const auto& [sku, quantity] : of.lines) sum = sum * 0x9e3779b97f4a7c15u + hash64(sku) + quantity;
  return sum;
}

cart_model::state cart_shown(std::uint64_t version, const cart::state& shown) {
  cart_model::state seen{version, shown.checking_out, {}};
  for (const auto& line : shown.lines) seen.lines[line.sku] = line.quantity;
  return seen;
}

namespace {

std::set<std::string> assessed_orders(const entity_history& history) {
  std::set<std::string> orders;
  for (const auto& record : history.records) {
    std::string order_id;
    for_each_event<cart::contract>(*record.what, [&](const cart::event& event) {
      if (const auto* started = std::get_if<cart::checkout_started>(&event)) order_id = started->order_id;
      if (std::holds_alternative<cart::risk_assessed>(event)) orders.insert(order_id);
    });
  }
  return orders;
}

std::optional<cart_model::operation> cart_operation(const operation& asked, const std::set<std::string>& assessed) {
  if (const auto* said = std::get_if<operation::seen>(&asked.outcome)) {
    commerce::cart::state shown;
    if (!decode(said->state, shown)) return std::nullopt;
    return cart_model::view{cart_shown(said->version, shown)};
  }
  cart_model::command made;
  if (asked.command.empty() || !decode(asked.body, made.what)) return std::nullopt;
  if (const auto* checkout = std::get_if<cart::checkout>(&made.what))
    made.is_assessed = assessed.contains(checkout->order_id);
  if (const auto* said = std::get_if<operation::accepted>(&asked.outcome))
    made.answer = cart_model::accepted{said->version, said->events.size()};
  if (const auto* said = std::get_if<operation::refused>(&asked.outcome))
    made.answer = cart_model::refused{said->why.code};
  return made;
}

}  // namespace

history_verdict judge_cart(const entity_history& of) {
  search_input<cart_model> made;
  auto asked = merged(of.asked);
  const auto is_unknown = [](const operation& one) { return std::holds_alternative<operation::unknown>(one.outcome); };
  std::erase_if(asked, [&](const operation& one) { return one.command.empty() && is_unknown(one); });
  if (std::ranges::count_if(asked, is_unknown) > searched_unknown_commands_max) std::erase_if(asked, is_unknown);
  const auto assessed = assessed_orders(of);
  for (const auto& one : asked)
    if (auto read = cart_operation(one, assessed)) made.add(*std::move(read), one);
  const auto stands_for = [&](const operation& one, const observed_record& record) {
    return answered_with(one, record) || is_unknown(one);
  };
  for (const auto& record : by_others(of, asked, stands_for)) {
    cart_model::record what{record.what->version, {}};
    for_each_event<commerce::cart::contract>(*record.what, [&](const auto& event) { what.events.push_back(event); });
    made.add(std::move(what), record);
  }
  return made.search();
}

}  // namespace bv::sim
