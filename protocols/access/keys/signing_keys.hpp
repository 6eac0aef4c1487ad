#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <vector>

#include "protocols/access/crypto/jwt.hpp"
#include "protocols/access/keys/keyring.hpp"
#include "protocols/access/store/records.hpp"
#include "protocols/identity/contracts/issuer.hpp"

namespace bv::access {

/// bv_issuer/main
entity_key issuer_entity();

/// The keys with which the provider signs, as the aggregate `issuer` has them. The first are made when they are needed.
/// Threads: those that may wait. Errors: those of records; `wrong_key_file`.
class signing_keys {
 public:
  /// `notice`: for so long a key is published before it signs, unless there is no older one.
  signing_keys(const records& kept, const keyring& keys, duration notice) : kept_(kept), keys_(keys), notice_(notice) {}

  /// `algorithm`: RS256 or ES256.
  result<std::string> sign(std::string_view algorithm, std::string_view type, const json::object& claims);
  /// Gives what is set when that key is dropped. Error also: `bad_token`.
  result<edge::revocation> check_signature(const jws& token);
  /// A JWK Set.
  result<json::object> published();

  /// Adds keys, which sign from the moment that it gives, or a little later. `alone`: at once, and the others are dropped.
  result<timestamp> rotate(bool alone);
  /// That, if the newest are older than `age_max`.
  result<void> rotate_if_older(duration age_max);
  /// From then on the data says which key file is its own, and it is this node's.
  result<void> bind_key_file() {
    return load().map([](const auto&) {});
  }
  /// After the aggregate has changed.
  result<void> reload() {
    return load(true).map([](const auto&) {});
  }

 private:
  struct one_key {
    signature_key key;
    timestamp signs_from;
    std::shared_ptr<std::atomic<bool>> dropped;
  };
  struct key_set {
    std::uint64_t version = 0;
    std::vector<one_key> keys;  ///< oldest first
  };
  result<std::shared_ptr<const key_set>> load(bool anew = false);
  result<void> add(timestamp signs_from, bool alone, std::optional<std::uint64_t> version) const;
  result<std::shared_ptr<const key_set>> take_up(const seen<identity::issuer::state>& now);

  const records& kept_;
  const keyring& keys_;
  const duration notice_;
  std::mutex changing_;
  edge::replaceable<key_set> now_;
};

}  // namespace bv::access
