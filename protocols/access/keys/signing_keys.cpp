#include "protocols/access/keys/signing_keys.hpp"

#include <algorithm>

#include "protocols/edge/door/credentials.hpp"

namespace bv::access {

namespace issuer = identity::issuer;

constexpr int first_keys_tries_max = 3;

entity_key issuer_entity() { return entity_key::trusted(entity_key::default_tenant, "bv_issuer", "main"); }

/// If another node is quicker, its keys are as good.
result<void> signing_keys::add(timestamp signs_from, bool alone, std::optional<std::uint64_t> version) const {
  issuer::add_keys wish{keys_.fingerprint(), {}, alone};
  for (const auto* algorithm : {"RS256", "ES256"}) {
    const auto made = signature_key::generate(algorithm);
    wish.keys.push_back({made.id(), algorithm, keys_.ticket("signing key", {made.private_der()}), signs_from});
  }
  const auto told = kept_.tell<issuer::contract>(entity_key::default_tenant, "main", std::move(wish),
                                                 version ? "" : by_operator, version);
  return told || told.error().code == "version_mismatch" ? result<void>() : failure(told.error());
}

result<std::shared_ptr<const signing_keys::key_set>> signing_keys::take_up(const seen<issuer::state>& now) {
  const std::lock_guard lock(changing_);
  const auto before = now_.get();
  if (before && before->version >= now.version) return before;
  auto gone = before ? before->keys : std::vector<one_key>();
  auto next = std::make_shared<key_set>(key_set{now.version, {}});
  for (const auto& one : now.keys) {
    if (const auto known = std::ranges::find(gone, one.id, [](const one_key& it) { return it.key.id(); });
        known != gone.end()) {
      next->keys.push_back(*known);
      gone.erase(known);
      continue;
    }
    const auto der = keys_.fields_of("signing key", one.sealed, {});
    if (!der)
      return failure(error_kind::unavailable, "wrong_key_file",
                     "this node's [access] key_file does not match the data");
    BV_ASSIGN(auto key, signature_key::from_private_der(der->front()));
    // Making, committing and hearing of a key take their time, which must not come out of the notice.
    const auto from = before ? std::max(one.signs_from, edge::machine_time() + notice_) : one.signs_from;
    next->keys.push_back({std::move(key), from, std::make_shared<std::atomic<bool>>(false)});
  }
  now_.set(next);
  for (const auto& one : gone) *one.dropped = true;
  return next;
}

result<std::shared_ptr<const signing_keys::key_set>> signing_keys::load(bool anew) {
  if (auto known = now_.get(); known && !anew) return known;
  const auto look = [this] { return kept_.look<issuer::contract>(entity_key::default_tenant, "main"); };
  BV_ASSIGN(auto now, look());
  // An erasure changes the version, too.
  for (int tries = 0; now.keys.empty(); ++tries) {
    if (tries == first_keys_tries_max)
      return failure({error_kind::unavailable, "no_signing_key", "the first keys could not be stored yet", {}, 1000});
    BV_TRY(add(edge::machine_time(), false, now.version));
    BV_ASSIGN(now, look());
  }
  return take_up(now);
}

result<std::string> signing_keys::sign(std::string_view algorithm, std::string_view type, const json::object& claims) {
  BV_ASSIGN(const auto all, load());
  const auto now = edge::machine_time();
  const signature_key* newest = nullptr;
  for (const auto& one : all->keys)
    if (one.key.algorithm() == algorithm && (!newest || one.signs_from <= now)) newest = &one.key;
  if (!newest) return failure(error_kind::internal, "no_signing_key", "there is no key for " + std::string(algorithm));
  return sign_jwt(*newest, type, claims);
}

result<edge::revocation> signing_keys::check_signature(const jws& token) {
  // Another node may have heard of a key before this one.
  for (const bool anew : {false, true}) {
    BV_ASSIGN(const auto all, load(anew));
    for (const auto& one : all->keys)
      if (one.key.id() == text_in(token.header, "kid"))
        return token.check_signature({one.key}).map([&] { return edge::revocation(one.dropped); });
  }
  return bad_token("is signed with an unknown or retired key");
}

result<json::object> signing_keys::published() {
  BV_ASSIGN(const auto all, load());
  json::array keys;
  for (const auto& one : all->keys) keys.push_back(one.key.jwk());
  return json::object{{"keys", std::move(keys)}};
}

result<timestamp> signing_keys::rotate(bool alone) {
  BV_TRY(load());
  const auto from = edge::machine_time() + (alone ? duration{} : notice_);
  BV_TRY(add(from, alone, std::nullopt));
  return reload().map([&] { return from; });
}

result<void> signing_keys::rotate_if_older(duration age_max) {
  BV_ASSIGN(const auto all, load());
  const auto now = edge::machine_time();
  if (now < all->keys.back().signs_from + age_max) return {};
  BV_TRY(add(now + notice_, false, all->version));
  return reload();
}

}  // namespace bv::access
