// The keys that sign tokens: each is published before it signs, and for as long as its tokens last.

#include "protocols/identity/contracts/issuer.hpp"

#include <algorithm>
#include <chrono>

#include "protocols/identity_aggregates.hpp"

namespace bv::identity::issuer {
namespace {

using decision = result<std::vector<event>>;

/// No token lives longer.
constexpr duration published_after = std::chrono::hours{24};

bool has_served(const signing_key& key, const state& now, timestamp at) {
  return std::ranges::any_of(now.keys, [&](const signing_key& next) {
    return next.algorithm == key.algorithm && next.signs_from > key.signs_from &&
           next.signs_from + published_after <= at;
  });
}

decision on(const state& now, const add_keys& wish, const runtime::context& about) {
  if (!now.key_file.empty() && now.key_file != wish.key_file)
    return rejected("wrong_key_file", "this data belongs to another key file");
  keys_dropped old{{}};
  for (const auto& key : now.keys)
    if (wish.alone || has_served(key, now, about.now)) old.ids.push_back(key.id);
  std::vector<event> events{keys_added{wish.key_file, wish.keys}};
  if (!old.ids.empty()) events.emplace_back(std::move(old));
  return events;
}
decision on(const state&, const destroy_key& wish, const runtime::context&) {
  return std::vector<event>{key_destroyed{wish.tenant, wish.person}};
}

void apply(state& now, const keys_added& fact) {
  now.key_file = fact.key_file;
  now.keys.insert(now.keys.end(), fact.keys.begin(), fact.keys.end());
}
void apply(state& now, const keys_dropped& fact) {
  std::erase_if(now.keys, [&](const signing_key& key) { return std::ranges::count(fact.ids, key.id) > 0; });
}
void apply(state&, const key_destroyed&) {}  // each node does it to its key file

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::identity::issuer

std::unique_ptr<bv::runtime::aggregate_type> bv::identity::make_issuer() {
  const runtime::failover_rules failover{
      .revocations = {{.event = "keyDestroyed", .command = "destroyKey", .is_final = true}, {.event = "keysDropped"}},
      .always_exists = true};
  return std::make_unique<runtime::typed_aggregate<issuer::contract>>(failover);
}
