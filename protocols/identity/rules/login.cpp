// An e-mail address belongs to who has claimed it first.

#include "protocols/identity/contracts/login.hpp"

#include "protocols/identity_aggregates.hpp"

namespace bv::identity::login {
namespace {

using decision = result<std::vector<event>>;

decision on(const state& now, const claim& wish, const runtime::context&) {
  if (now.person != wish.replaces) return std::vector<event>{};
  return std::vector<event>{claimed{wish.person}};
}
decision on(const state& now, const release& wish, const runtime::context&) {
  if (now.person.empty() || now.person != wish.person) return std::vector<event>{};
  return std::vector<event>{released{}};
}

void apply(state& now, const claimed& fact) { now.person = fact.person; }
void apply(state& now, const released&) { now.person.clear(); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::identity::login

std::unique_ptr<bv::runtime::aggregate_type> bv::identity::make_login() {
  return std::make_unique<runtime::typed_aggregate<login::contract>>();
}
