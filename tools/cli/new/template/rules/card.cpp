// What a card decides, and what it remembers.
#include "contracts/card.hpp"

#include <bitvelocity/aggregate.hpp>

#include "parts.hpp"

namespace my_project::card {
namespace {

using decision = bv::decision<event>;
using events = std::vector<event>;

decision on(const state&, const earn& wish, const bv::context&) { return events{earned{wish.points}}; }

decision on(const state&, const give& wish, const bv::context& about) {
  return events{gift_asked{wish.gift_id, std::string(about.self.id()), wish.to, wish.points}};
}

decision on(const state& now, const hold& wish, const bv::context&) {
  if (wish.points > now.points) return rejected("too_few_points", "the card has " + std::to_string(now.points));
  return events{held{wish.gift_id, wish.points}};
}

// What takes a step back must not mind if the step never happened.
decision on(const state& now, const release& wish, const bv::context&) {
  const auto* open = now.holds.find(wish.gift_id);
  return open ? events{released{wish.gift_id, open->points}} : events{};
}

decision on(const state&, const settle& wish, const bv::context&) { return events{settled{wish.gift_id}}; }

void remember(state& now, const earned& fact) { now.points += fact.points; }
void remember(state&, const gift_asked&) {}  // the saga begins with it
void remember(state& now, const held& fact) {
  now.points -= fact.points;
  now.holds.put({fact.gift_id, fact.points});
}
void remember(state& now, const released& fact) {
  now.points += fact.points;
  now.holds.erase(fact.gift_id);
}
void remember(state& now, const settled& fact) { now.holds.erase(fact.gift_id); }

}  // namespace

decision decide(const state& now, const command& asked, const bv::context& about) {
  return std::visit([&](const auto& wish) { return on(now, wish, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& fact) { remember(now, fact); }, happened);
}

}  // namespace my_project::card

bv::aggregate my_project::card_rules() { return bv::make_aggregate<card::contract>(); }
