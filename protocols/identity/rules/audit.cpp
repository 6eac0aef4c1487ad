// The audit trail numbers what it is told, and chains it.

#include "protocols/identity/contracts/audit.hpp"

#include "protocols/identity/contracts/audit_chain.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::audit {
namespace {

using decision = result<std::vector<event>>;

decision on(const state& now, const append& wish, const runtime::context& about) {
  std::vector<event> events;
  auto [count, hash] = now;
  if (hash.empty()) {
    events.emplace_back(begun{std::string(about.self.tenant())});
    hash = first_hash(about.self.tenant());
  }
  for (const auto& one : wish.entries) {
    hash = next_hash(hash, ++count, one);
    events.emplace_back(noted{count, one, hash});
  }
  return events;
}
decision on(const state& now, const note_loss& told, const runtime::context& about) {
  return on(now,
            append{{{about.now, {}, "audit.lost", {}, "overloaded", {}, {}, std::to_string(told.count) + " entries"}}},
            about);
}

void apply(state& now, const begun& fact) { now.hash = first_hash(fact.tenant); }
void apply(state& now, const noted& fact) { now = {fact.number, fact.hash}; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::identity::audit

std::unique_ptr<bv::runtime::aggregate_type> bv::identity::make_audit() {
  return std::make_unique<runtime::typed_aggregate<audit::contract>>();
}
