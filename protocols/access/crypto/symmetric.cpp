// Each thread keeps its OpenSSL contexts, because looking up an algorithm takes much longer than using it on a short text.
// OpenSSL's own AES-SIV repeats these lookups for every key, so the mode is composed here from its CMAC and CTR.
#include "protocols/access/crypto/symmetric.hpp"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <string>

#include "base/assert.hpp"
#include "base/base64url.hpp"
#include "protocols/access/crypto/raw.hpp"

namespace bv::access {
namespace {

constexpr std::size_t block_size = 16, siv_key_size = 32;
using block = std::array<unsigned char, block_size>;
using mac_context = owned<EVP_MAC_CTX, EVP_MAC_CTX_free>;

mac_context make_mac(const char* name, const char* parameter, std::string value) {
  const owned<EVP_MAC, EVP_MAC_free> algorithm(EVP_MAC_fetch(nullptr, name, nullptr));
  mac_context context(algorithm ? EVP_MAC_CTX_new(algorithm.get()) : nullptr);
  const std::array parameters{OSSL_PARAM_construct_utf8_string(parameter, value.data(), 0), OSSL_PARAM_construct_end()};
  BV_ASSERT(context && EVP_MAC_CTX_set_params(context.get(), parameters.data()) == 1, "OpenSSL has the MAC");
  return context;
}

bytes hmac_with(EVP_MAC_CTX* context, bytes_view key, bytes_view data) {
  bytes mac(EVP_MAX_MD_SIZE, '\0');
  std::size_t size = 0;
  // A null pointer would keep the context's previous key.
  const bool done = EVP_MAC_init(context, raw(key.empty() ? "" : key), key.size(), nullptr) == 1 &&
                    EVP_MAC_update(context, raw(data), data.size()) == 1 &&
                    EVP_MAC_final(context, writable(mac), &size, mac.size()) == 1;
  BV_ASSERT(done, "OpenSSL has HMAC");
  mac.resize(size);
  return mac;
}

/// Multiplication by x in GF(2^128), without a branch on the secret (RFC 5297, section 2.3).
block doubled(const block& value) {
  block product{};
  for (std::size_t i = 0; i < block_size; ++i) {
    const int carry = i + 1 < block_size ? value[i + 1] >> 7 : (value[0] >> 7) * 0x87;
    product[i] = static_cast<unsigned char>((value[i] << 1) ^ carry);
  }
  return product;
}

/// S2V without associated data (section 2.4), under the first half of the key.
block synthetic_iv(bytes_view key, bytes_view plain) {
  thread_local const auto cmac = make_mac("CMAC", OSSL_MAC_PARAM_CIPHER, "AES-128-CBC");
  block last{}, tag{};
  std::size_t size = 0;
  bool done = EVP_MAC_init(cmac.get(), raw(key), siv_key_size / 2, nullptr) == 1 &&
              EVP_MAC_update(cmac.get(), last.data(), block_size) == 1 &&
              EVP_MAC_final(cmac.get(), last.data(), &size, block_size) == 1;
  const auto head_size = plain.size() - std::min(plain.size(), block_size);
  if (plain.size() < block_size) {
    last = doubled(last);
    last[plain.size()] ^= 0x80;
  }
  for (auto i = head_size; i < plain.size(); ++i) last[i - head_size] ^= raw(plain)[i];
  done = done && EVP_MAC_init(cmac.get(), nullptr, 0, nullptr) == 1 &&  // restarts with the same key
         EVP_MAC_update(cmac.get(), raw(plain), head_size) == 1 &&
         EVP_MAC_update(cmac.get(), last.data(), block_size) == 1 &&
         EVP_MAC_final(cmac.get(), tag.data(), &size, block_size) == 1;
  BV_ASSERT(done, "OpenSSL has AES-CMAC");
  return tag;
}

owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> make_ctr() {
  owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> context(EVP_CIPHER_CTX_new());
  const bool done = context && EVP_EncryptInit_ex2(context.get(), EVP_aes_128_ctr(), nullptr, nullptr, nullptr) == 1;
  BV_ASSERT(done, "OpenSSL has AES-CTR");
  return context;
}

/// Encrypts or decrypts under the second half of the key (sections 2.5 and 2.6).
void apply_ctr(bytes_view key, block counter, bytes_view input, unsigned char* output) {
  thread_local const auto ctr = make_ctr();
  counter[8] &= 0x7f;
  counter[12] &= 0x7f;
  int size = 0;
  const bool done =
      EVP_EncryptInit_ex2(ctr.get(), nullptr, raw(key) + siv_key_size / 2, counter.data(), nullptr) == 1 &&
      EVP_EncryptUpdate(ctr.get(), output, &size, raw(input), static_cast<int>(input.size())) == 1;
  BV_ASSERT(done, "OpenSSL has AES-CTR");
}

}  // namespace

bytes hmac(bytes_view key, bytes_view data, const char* digest) {
  if (std::string_view(digest) != "SHA256")
    return hmac_with(make_mac("HMAC", OSSL_MAC_PARAM_DIGEST, digest).get(), key, data);
  thread_local const auto context = make_mac("HMAC", OSSL_MAC_PARAM_DIGEST, "SHA256");
  return hmac_with(context.get(), key, data);
}

bool same_secret(bytes_view one, bytes_view other) {
  return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

bytes encrypt(bytes_view key, bytes_view plain) {
  BV_ASSERT(key.size() == siv_key_size && !plain.empty(), "there is a key and something to encrypt");
  const auto tag = synthetic_iv(key, plain);
  bytes sealed(block_size + plain.size(), '\0');
  std::ranges::copy(tag, writable(sealed));
  apply_ctr(key, tag, plain, writable(sealed) + block_size);
  return sealed;
}

std::optional<bytes> decrypt(bytes_view key, bytes_view sealed) {
  if (sealed.size() <= block_size) return std::nullopt;
  BV_ASSERT(key.size() == siv_key_size, "there is a key");
  block tag{};
  std::copy_n(raw(sealed), block_size, tag.begin());
  bytes plain(sealed.size() - block_size, '\0');
  apply_ctr(key, tag, sealed.substr(block_size), writable(plain));
  if (CRYPTO_memcmp(synthetic_iv(key, plain).data(), tag.data(), block_size) != 0) return std::nullopt;
  return plain;
}

std::optional<bytes> strict_base64url(std::string_view text) {
  bytes data;
  if (!from_base64url(text, data)) return std::nullopt;
  // Only an incomplete last group has other spellings.
  const auto whole_groups = text.size() / 4;
  if (to_base64url(bytes_view(data).substr(3 * whole_groups)) != text.substr(4 * whole_groups)) return std::nullopt;
  return data;
}

}  // namespace bv::access
