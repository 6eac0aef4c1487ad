// A client is what it was last registered as.

#include "protocols/identity/contracts/client.hpp"

#include "protocols/identity_aggregates.hpp"

namespace bv::identity::client {
namespace {

using decision = result<std::vector<event>>;

bool is_there(const state& now) { return now.since != timestamp{} && !now.removed; }

decision on(const state& now, const register_& wish, const runtime::context& about) {
  if (is_there(now) && now.registration == wish.registration) return std::vector<event>{};
  return std::vector<event>{registered{wish.registration, about.now}};
}
decision on(const state& now, const remove&, const runtime::context&) {
  return is_there(now) ? std::vector<event>{removed{}} : std::vector<event>{};
}

void apply(state& now, const registered& fact) {
  now = {fact.registration, is_there(now) ? now.since : fact.at, false};
}
void apply(state& now, const removed&) { now = {{}, {}, true}; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::identity::client

std::unique_ptr<bv::runtime::aggregate_type> bv::identity::make_client() {
  const runtime::failover_rules failover{
      .revocations = {{.event = "registered"}, {.event = "removed", .command = "remove"}}};
  return std::make_unique<runtime::typed_aggregate<client::contract>>(failover);
}
