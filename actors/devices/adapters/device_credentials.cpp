#include "actors/devices/adapters/device_credentials.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <bitvelocity/adapter/credentials.hpp>
#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/protocol.hpp>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <ctime>

#include "actors/devices/adapters/device_secrets.hpp"
#include "actors/devices/contracts/device.hpp"
#include "actors/devices/contracts/device_principal.hpp"
#include "actors/devices/contracts/group.hpp"

namespace bv::access {
namespace {

using device_contract = devices::device::contract;

/// OpenSSL's level 2: RSA keys of 2048 bits, curves of 224 bits, and no SHA-1.
constexpr int certificate_security_level = 2;

tl::unexpected<error> bad_certificate(const std::string& why) {
  return failure(error_kind::unauthenticated, "bad_token", "the client certificate " + why);
}

edge::bearer device_bearer(const environment& around, edge::proof shown, const secret_owner& device, grounds on) {
  auto made = around.roles.bearer_with(shown, device.tenant, devices::principal_of(device.id), {"device"});
  made.rests_on = std::move(on);
  return made;
}

timestamp time_of(const ASN1_TIME* time) {
  constexpr std::time_t seconds_max = 9'000'000'000;  // RFC 5280's "never", the year 9999, does not fit a timestamp
  std::tm fields{};
  const auto seconds = ASN1_TIME_to_tm(time, &fields) == 1 ? timegm(&fields) : 0;
  return timestamp{} + std::chrono::seconds{std::clamp<std::time_t>(seconds, 1, seconds_max)};
}

timestamp earliest_expiry(const STACK_OF(X509) * chain) {
  auto earliest = time_of(X509_get0_notAfter(sk_X509_value(chain, 0)));
  for (int i = 1; i < sk_X509_num(chain); ++i)
    earliest = std::min(earliest, time_of(X509_get0_notAfter(sk_X509_value(chain, i))));
  return earliest;
}

/// Each of `authorities` is a trust anchor, so a group can name an intermediate CA without trusting its root.
/// Returns when the certificate or its CA expires.
result<timestamp> verify_issuer(X509& certificate, std::string_view authorities) {
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(), X509_STORE_free);
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  const openssl::bio pem(BIO_new_mem_buf(authorities.data(), static_cast<int>(authorities.size())));
  BV_ASSERT(store && check && pem, "OpenSSL has memory");
  while (const openssl::certificate authority{PEM_read_bio_X509(pem.get(), nullptr, nullptr, nullptr)})
    X509_STORE_add_cert(store.get(), authority.get());
  X509_STORE_set_flags(store.get(), X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_set_purpose(store.get(), X509_PURPOSE_SSL_CLIENT);
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_get0_param(store.get()), certificate_security_level);
  const bool valid =
      X509_STORE_CTX_init(check.get(), store.get(), &certificate, nullptr) == 1 && X509_verify_cert(check.get()) == 1;
  ERR_clear_error();  // reading ends with an error
  if (valid) return earliest_expiry(X509_STORE_CTX_get0_chain(check.get()));
  return bad_certificate(std::string("is not valid for the group in its subject's OU: ") +
                         X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get())));
}

/// The device's own rules reject most of this too, but would journal each attempt.
result<void> check_not_revoked(const X509& certificate, const devices::device::state& device, std::string_view group) {
  if (device.principal.empty()) return {};
  if (device.removed || device.disabled || device.group != group)
    return bad_certificate("belongs to a device that is disabled, removed or in another group");
  if (time_of(X509_get0_notBefore(&certificate)) < device.removed_at)
    return bad_certificate("was revoked when its device was removed; issue one that is valid only after " +
                           to_rfc3339(device.removed_at));
  return {};
}

result<edge::bearer> check_device_token(const environment& around, std::string_view token) {
  const auto owner = owner_of_secret(device_token_prefix, token);
  if (!owner || !around.chosen.has_tenant(owner->tenant)) return bad_token("is not a known device token");
  grounds on;
  BV_ASSIGN(const auto device, look_and_watch<device_contract>(around, owner->tenant, owner->id, on));
  const auto hash = hash_of_secret(token);
  const auto* const stored = device.tokens.find(devices::token_id(hash));
  if (!stored || !same_secret(stored->hash, hash)) return bad_token("is not a known device token");
  if (device.disabled) return bad_token("belongs to a disabled device");
  return device_bearer(around, edge::proof::token, *owner, std::move(on));
}

/// Checks a DER certificate whose key the client has. Its subject names the device (CN), the group (OU) and, unless it
/// is the default one, the tenant (O). Registers the device at its first contact. If the subject names no group with
/// a CA, the certificate is no device's, and the bearer has `proof::nothing` until the group changes. Error: `bad_token`.
result<edge::bearer> check_device_certificate(const environment& around, bytes_view der) {
  const auto* next = reinterpret_cast<const unsigned char*>(der.data());
  const openssl::certificate certificate(d2i_X509(nullptr, &next, static_cast<long>(der.size())));
  if (!certificate) return bad_certificate("cannot be read");
  secret_owner owner{tls::subject_attribute(*certificate, NID_organizationName),
                     tls::subject_attribute(*certificate, NID_commonName)};
  if (!around.chosen.has_tenant(owner.tenant)) owner.tenant = entity_key::default_tenant;
  const auto group_id = tls::subject_attribute(*certificate, NID_organizationalUnitName);
  grounds on;
  BV_ASSIGN(const auto group, look_and_watch<devices::group::contract>(around, owner.tenant, group_id, on));
  if (group.authority.empty()) {
    auto unrelated = around.roles.bearer_with(edge::proof::nothing, owner.tenant, std::string(edge::anonymous), {});
    unrelated.rests_on = std::move(on);
    return unrelated;
  }
  BV_ASSIGN(const auto expires_at, verify_issuer(*certificate, group.authority));

  BV_ASSIGN(const auto device, look_and_watch<device_contract>(around, owner.tenant, owner.id, on));
  BV_TRY(check_not_revoked(*certificate, device, group_id));
  if (device.principal.empty() || device.provisionable) {
    const auto enrolled = around.kept.tell<device_contract>(owner.tenant, owner.id,
                                                            devices::device::enrol{group_id, "", "", device.generation},
                                                            devices::principal_of(owner.id));
    if (!enrolled && !runtime::is_refusal(enrolled.error().kind)) return failure(enrolled.error());
    if (!enrolled) return bad_certificate("cannot register its device: " + enrolled.error().message);
  }
  auto made = device_bearer(around, edge::proof::certificate, owner, std::move(on));
  made.expires_at = expires_at;
  return made;
}

}  // namespace

credential_source device_credentials() {
  namespace device = devices::device;
  namespace group = devices::group;
  using runtime::interest_in;
  return {
      .token_prefix = std::string(device_token_prefix),
      .check_token = check_device_token,
      .check_certificate = check_device_certificate,
      .unrelated_certificate_message = "the client certificate's subject has no OU that names a device group with a CA",
      .revoking_events = {
          interest_in<device::contract, device::token_revoked, device::disabled, device::moved, device::removed>(),
          interest_in<group::contract, group::authority_set, group::removed>()}};
}

}  // namespace bv::access
