// The keys that sign tokens: each is published before it signs, and for as long as its tokens last.

#include "protocols/identity/contracts/issuer.hpp"

#include <algorithm>
#include <chrono>

#include "protocols/identity_aggregates.hpp"
#include "runtime/common/rolling_upgrade.hpp"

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
decision on(const state& now, const expiring_key& key, const runtime::context& ctx) {
  if (std::ranges::count(now.expiring, key) > 0) return std::vector<event>{};
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  return std::vector<event>{key_expiry_set{key}};
}
decision on(const state& now, const destroy_expired_keys&, const runtime::context& ctx) {
  std::vector<event> events;
  for (const auto& key : now.expiring)
    if (key.at <= ctx.now) events.emplace_back(key_destroyed{key.tenant, key.name});
  return events;
}

void apply(state& now, const keys_added& fact) {
  now.key_file = fact.key_file;
  now.keys.insert(now.keys.end(), fact.keys.begin(), fact.keys.end());
}
void apply(state& now, const keys_dropped& fact) {
  std::erase_if(now.keys, [&](const signing_key& key) { return std::ranges::count(fact.ids, key.id) > 0; });
}
void apply(state& now, const key_expiry_set& fact) { now.expiring.push_back(fact.key); }
/// Each node destroys the key in its key file.
void apply(state& now, const key_destroyed& fact) {
  std::erase_if(now.expiring,
                [&](const expiring_key& key) { return key.tenant == fact.tenant && key.name == fact.person; });
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  const auto first = std::ranges::min_element(now.expiring, {}, &expiring_key::at);
  if (first == now.expiring.end()) return std::nullopt;
  return runtime::wake_up_at<command>{first->at, destroy_expired_keys{}};
}

}  // namespace bv::identity::issuer

std::unique_ptr<bv::runtime::aggregate_type> bv::identity::make_issuer() {
  const runtime::failover_rules failover{
      .revocations = {{.event = "keyDestroyed", .command = "destroyKey", .is_final = true}, {.event = "keysDropped"}},
      .always_exists = true};
  return std::make_unique<runtime::typed_aggregate<issuer::contract>>(failover);
}
