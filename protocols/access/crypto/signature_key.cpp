#include "protocols/access/crypto/signature_key.hpp"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/base64url.hpp"
#include "base/sha256.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/access/crypto/raw.hpp"
#include "protocols/access/crypto/symmetric.hpp"

namespace bv::access {

struct signature_algorithm {
  std::string_view name;
  const char *type, *digest;                ///< as OpenSSL calls them
  std::string_view curve = {}, group = {};  ///< as JOSE calls it, and as OpenSSL does
  int number_size = 0;                      ///< of ECDSA, in bytes
};

namespace {

constexpr signature_algorithm signature_algorithms[] = {
    {"RS256", "RSA", "SHA256"},
    {"RS384", "RSA", "SHA384"},
    {"RS512", "RSA", "SHA512"},
    {"PS256", "RSA", "SHA256"},
    {"PS384", "RSA", "SHA384"},
    {"PS512", "RSA", "SHA512"},
    {"ES256", "EC", "SHA256", "P-256", "prime256v1", 32},
    {"ES384", "EC", "SHA384", "P-384", "secp384r1", 48},
    {"ES512", "EC", "SHA512", "P-521", "secp521r1", 66},
    {"EdDSA", "ED25519", nullptr, "Ed25519"},
};
constexpr int rsa_bits_min = 2048, rsa_bits_max = 8192;

using big_number = owned<BIGNUM, BN_free>;
using ecdsa_signature = owned<ECDSA_SIG, ECDSA_SIG_free>;
using digest_context = owned<EVP_MD_CTX, EVP_MD_CTX_free>;

tl::unexpected<error> bad_key(std::string why) {
  ERR_clear_error();
  return failure(error_kind::invalid, "bad_key", std::move(why));
}

BIGNUM* to_number(bytes_view data) { return BN_bin2bn(raw(data), static_cast<int>(data.size()), nullptr); }
bytes from_number(const BIGNUM* number, int size) {
  bytes data(static_cast<std::size_t>(std::max(size, BN_num_bytes(number))), '\0');
  BN_bn2binpad(number, writable(data), static_cast<int>(data.size()));
  return data;
}

template <class T>
bytes to_der(const T* what, int (*write)(const T*, unsigned char**)) {
  bytes der(static_cast<std::size_t>(std::max(0, write(what, nullptr))), '\0');
  auto* at = writable(der);
  write(what, &at);
  return der;
}

/// Null if the numbers are no key.
EVP_PKEY* key_of_jwk(const json::object& jwk) {
  const auto member = [&](const char* name) { return strict_base64url(text_in(jwk, name)).value_or(""); };
  const auto type = text_in(jwk, "kty"), curve = text_in(jwk, "crv");
  const auto x = member("x"), point = '\4' + x + member("y");
  if (type == "OKP" && curve == "Ed25519")
    return EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, raw(x), x.size());
  const owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> said(OSSL_PARAM_BLD_new());
  const big_number modulus(to_number(member("n"))), exponent(to_number(member("e")));
  const auto* const of_curve = std::ranges::find(signature_algorithms, curve, &signature_algorithm::curve);
  if (type == "RSA" && BN_is_odd(exponent.get()) && !BN_is_one(exponent.get())) {
    OSSL_PARAM_BLD_push_BN(said.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(said.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  } else if (type == "EC" && of_curve != std::end(signature_algorithms) && of_curve->number_size > 0) {
    OSSL_PARAM_BLD_push_utf8_string(said.get(), OSSL_PKEY_PARAM_GROUP_NAME, of_curve->group.data(),
                                    of_curve->group.size());
    OSSL_PARAM_BLD_push_octet_string(said.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size());
  } else {
    return nullptr;
  }
  const owned<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(said.get()));
  const owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> maker(EVP_PKEY_CTX_new_from_name(nullptr, type.c_str(), nullptr));
  EVP_PKEY* made = nullptr;
  if (EVP_PKEY_fromdata_init(maker.get()) == 1)
    EVP_PKEY_fromdata(maker.get(), &made, EVP_PKEY_PUBLIC_KEY, parameters.get());
  return made;
}

digest_context begin_signature(EVP_PKEY* key, const signature_algorithm& by, bool signs) {
  digest_context made(EVP_MD_CTX_new());
  EVP_PKEY_CTX* how = nullptr;
  bool begun = (signs ? EVP_DigestSignInit_ex : EVP_DigestVerifyInit_ex)(made.get(), &how, by.digest, nullptr, nullptr,
                                                                         key, nullptr) == 1;
  if (begun && by.name.starts_with("PS"))
    begun = EVP_PKEY_CTX_set_rsa_padding(how, RSA_PKCS1_PSS_PADDING) == 1 &&
            EVP_PKEY_CTX_set_rsa_pss_saltlen(how, RSA_PSS_SALTLEN_DIGEST) == 1;
  return begun ? std::move(made) : nullptr;
}

}  // namespace

result<signature_key> signature_key::adopt(EVP_PKEY* key, std::string_view algorithm, std::string_view of_rsa) {
  if (!key) return bad_key("it is not an RSA, P-256, P-384, P-521 or Ed25519 key");
  signature_key made;
  made.key_.reset(key, EVP_PKEY_free);
  char group[32] = "";
  if (EVP_PKEY_is_a(key, "EC")) EVP_PKEY_get_group_name(key, group, sizeof group, nullptr);
  if (EVP_PKEY_is_a(key, "RSA")) {
    if (EVP_PKEY_get_bits(key) < rsa_bits_min || EVP_PKEY_get_bits(key) > rsa_bits_max)
      return bad_key("an RSA key must have 2048 to 8192 bits");
    if (algorithm.empty()) algorithm = of_rsa;
  }
  for (const auto& one : signature_algorithms)
    if (EVP_PKEY_is_a(key, one.type) && one.group == group &&
        (algorithm.empty() || algorithm == one.name || (algorithm == one.curve && !one.digest)))
      made.algorithm_ = &one;
  if (!made.algorithm_) return bad_key("its signature algorithm is not supported");
  return made;
}

result<signature_key> signature_key::from_jwk(const json::object& jwk, std::string_view of_rsa) {
  if ((jwk.contains("use") && text_in(jwk, "use") != "sig") ||
      (jwk.contains("key_ops") && std::ranges::count(words_in(jwk, "key_ops"), "verify") == 0))
    return bad_key("it is not for signatures");
  BV_ASSIGN(auto made, adopt(key_of_jwk(jwk), text_in(jwk, "alg"), of_rsa));
  made.id_ = text_in(jwk, "kid");
  return made;
}

result<signature_key> signature_key::from_public_der(bytes_view der) {
  const auto* at = raw(der);
  return adopt(d2i_PUBKEY(nullptr, &at, static_cast<long>(der.size())), {}, "RS256");
}

result<signature_key> signature_key::from_private_der(bytes_view der) {
  const auto* at = raw(der);
  BV_ASSIGN(auto made, adopt(d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size())), {}, "RS256"));
  made.id_ = made.thumbprint();
  return made;
}

signature_key signature_key::generate(std::string_view algorithm) {
  auto made = adopt(algorithm == "RS256" ? EVP_RSA_gen(rsa_bits_min) : EVP_EC_gen("P-256"), algorithm, {});
  BV_ASSERT(made.has_value(), "keys are made for RS256 and ES256");
  made->id_ = made->thumbprint();
  return *std::move(made);
}

std::string_view signature_key::algorithm() const { return algorithm_->name; }

/// In the order of their names, as the thumbprint wants them.
json::object signature_key::required_members() const {
  const auto number = [this](const char* name) {
    BIGNUM* found = nullptr;
    EVP_PKEY_get_bn_param(key_.get(), name, &found);
    return to_base64url(from_number(big_number(found).get(), algorithm_->number_size));
  };
  if (algorithm_->curve.empty())
    return {{"e", number(OSSL_PKEY_PARAM_RSA_E)}, {"kty", "RSA"}, {"n", number(OSSL_PKEY_PARAM_RSA_N)}};
  if (algorithm_->digest)
    return {{"crv", algorithm_->curve},
            {"kty", "EC"},
            {"x", number(OSSL_PKEY_PARAM_EC_PUB_X)},
            {"y", number(OSSL_PKEY_PARAM_EC_PUB_Y)}};
  bytes point(32, '\0');
  auto size = point.size();
  EVP_PKEY_get_raw_public_key(key_.get(), writable(point), &size);
  return {{"crv", algorithm_->curve}, {"kty", "OKP"}, {"x", to_base64url(point)}};
}

std::string signature_key::thumbprint() const { return to_base64url(sha256(json::serialize(required_members()))); }

json::object signature_key::jwk() const {
  auto all = required_members();
  all.insert({{"use", "sig"}, {"alg", algorithm()}, {"kid", id_}});
  return all;
}

bytes signature_key::private_der() const { return to_der<EVP_PKEY>(key_.get(), i2d_PrivateKey); }

bool signature_key::verifies(bytes_view data, bytes_view signature, form written) const {
  bytes der;
  if (const auto half = static_cast<std::size_t>(algorithm_->number_size); half > 0 && written == form::jws) {
    if (signature.size() != 2 * half) return false;
    const ecdsa_signature numbers(ECDSA_SIG_new());
    ECDSA_SIG_set0(numbers.get(), to_number(signature.substr(0, half)), to_number(signature.substr(half)));
    signature = der = to_der<ECDSA_SIG>(numbers.get(), i2d_ECDSA_SIG);
  }
  const auto check = begin_signature(key_.get(), *algorithm_, false);
  const bool right =
      check && EVP_DigestVerify(check.get(), raw(signature), signature.size(), raw(data), data.size()) == 1;
  ERR_clear_error();  // TLS on this thread would take it for its own
  return right;
}

bytes signature_key::sign(bytes_view data) const {
  const auto signer = begin_signature(key_.get(), *algorithm_, true);
  bytes signature(static_cast<std::size_t>(EVP_PKEY_get_size(key_.get())), '\0');
  auto size = signature.size();
  BV_ASSERT(signer && EVP_DigestSign(signer.get(), writable(signature), &size, raw(data), data.size()) == 1,
            "the key is a private one");
  signature.resize(size);
  if (algorithm_->number_size == 0) return signature;
  const auto* at = raw(signature);
  const ecdsa_signature numbers(d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(size)));
  return from_number(ECDSA_SIG_get0_r(numbers.get()), algorithm_->number_size) +
         from_number(ECDSA_SIG_get0_s(numbers.get()), algorithm_->number_size);
}

}  // namespace bv::access
