// What staff write down about an order.

#include "actors/shop/commerce/contracts/order_notes.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::commerce::order_notes {
namespace {

using decision = result<std::vector<event>>;

constexpr std::size_t notes_max = 200;

decision on(const state& now, const add_note& wish, const runtime::context& about) {
  if (!find_order(about, about.self.id())) return unknown("order_unknown", "there is no such order");
  if (now.notes.size() >= notes_max)
    return rejected("too_many_notes", "an order has at most " + std::to_string(notes_max) + " notes");
  return std::vector<event>{
      written{{std::to_string(about.version + 1), wish.text, std::string(about.principal), about.now}}};
}

decision on(const state& now, const strike& wish, const runtime::context&) {
  return now.notes.find(wish.note_id) ? std::vector<event>{struck{wish.note_id}} : std::vector<event>{};
}

void apply(state& now, const written& fact) { now.notes.put(fact.note); }
void apply(state& now, const struck& fact) { now.notes.erase(fact.note_id); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::order_notes

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_order_notes() {
  return std::make_unique<runtime::typed_aggregate<order_notes::contract>>();
}
