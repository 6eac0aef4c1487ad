// An API key is made once, and revoked for ever.

#include "protocols/identity/contracts/apikey.hpp"

#include <chrono>

#include "protocols/identity_aggregates.hpp"

namespace bv::identity::apikey {
namespace {

using decision = result<std::vector<event>>;

/// Every node says now and then that it was shown.
constexpr duration between_notes_min = std::chrono::minutes{4};

decision on(const state& now, const create& wish, const runtime::context& about) {
  if (!now.owner.empty()) return rejected("key_exists", "a key with this id already exists");
  return std::vector<event>{created{wish.owner, wish.name, wish.scopes, wish.roles, wish.expires_at, wish.hash,
                                    about.now, wish.client, wish.consent_since, wish.client_since}};
}
decision on(const state& now, const note_use&, const runtime::context& about) {
  if (now.owner.empty() || now.revoked || about.now < now.last_used_at + between_notes_min) return std::vector<event>{};
  return std::vector<event>{used{about.now}};
}
decision on(const state& now, const revoke&, const runtime::context& about) {
  if (now.owner.empty()) return unknown("key_unknown", "there is no key " + std::string(about.self.id()));
  return now.revoked ? std::vector<event>{} : std::vector<event>{revoked{}};
}

void apply(state& now, const created& fact) {
  now = {fact.owner, fact.name, fact.scopes, fact.roles, fact.at, fact.expires_at, {}, false, fact.hash};
  now.client = fact.client;
  now.consent_since = fact.consent_since;
  now.client_since = fact.client_since;
}
void apply(state& now, const used& fact) { now.last_used_at = fact.at; }
void apply(state& now, const revoked&) { now.revoked = true; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::identity::apikey

std::unique_ptr<bv::runtime::aggregate_type> bv::identity::make_apikey() {
  const runtime::failover_rules failover{.revocations = {{.event = "revoked", .command = "revoke", .is_final = true}}};
  return std::make_unique<runtime::typed_aggregate<apikey::contract>>(failover);
}
