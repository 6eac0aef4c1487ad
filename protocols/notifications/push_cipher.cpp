// One record of the content coding aes128gcm (RFC 8188), under a key that ECDH and the browser's secret give (RFC 8291, 3.4):
//
//     salt (16) | record size (4) | 65 | our public key (65) | AES-GCM of ( message | 2 ) | tag (16)
#include "protocols/notifications/push_cipher.hpp"

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include "base/assert.hpp"
#include "protocols/access/crypto/raw.hpp"
#include "protocols/access/crypto/symmetric.hpp"

namespace bv::notifications {
namespace {

using namespace std::string_literals;
using access::owned;
using access::raw;
using access::writable;
using curve_key = owned<EVP_PKEY, EVP_PKEY_free>;

constexpr std::size_t point_size = 65, shared_size = 32, cipher_key_size = 16, nonce_size = 12, tag_size = 16;

bytes point_of(const EVP_PKEY* key) {
  bytes point(point_size, '\0');
  EVP_PKEY_get_octet_string_param(key, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, writable(point), point.size(), nullptr);
  return point;
}

result<bytes> shared_with(bytes_view point, EVP_PKEY* ours) {
  const curve_key theirs(EVP_PKEY_new());
  const owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> exchange(EVP_PKEY_CTX_new(ours, nullptr));
  bytes shared(shared_size, '\0');
  auto size = shared.size();
  if (point.size() == point_size && EVP_PKEY_copy_parameters(theirs.get(), ours) == 1 &&
      EVP_PKEY_set1_encoded_public_key(theirs.get(), raw(point), point.size()) == 1 &&
      EVP_PKEY_derive_init(exchange.get()) == 1 && EVP_PKEY_derive_set_peer(exchange.get(), theirs.get()) == 1 &&
      EVP_PKEY_derive(exchange.get(), writable(shared), &size) == 1)
    return shared;
  ERR_clear_error();  // TLS on this thread would take it for its own
  return failure(error_kind::invalid, "bad_push_key", "the subscription's p256dh is not a P-256 point");
}

/// RFC 5869, for at most 32 bytes.
bytes hkdf(bytes_view salt, bytes_view secret, const bytes& purpose, std::size_t size) {
  return access::hmac(access::hmac(salt, secret), purpose + '\1').substr(0, size);
}

bytes aes_gcm(bytes_view key, bytes_view nonce, bytes_view plain) {
  const owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> cipher(EVP_CIPHER_CTX_new());
  bytes sealed(plain.size() + tag_size, '\0');
  auto* const tag = writable(sealed) + plain.size();
  int written = 0;
  const bool done =
      EVP_EncryptInit_ex(cipher.get(), EVP_aes_128_gcm(), nullptr, raw(key), raw(nonce)) == 1 &&
      EVP_EncryptUpdate(cipher.get(), writable(sealed), &written, raw(plain), static_cast<int>(plain.size())) == 1 &&
      EVP_EncryptFinal_ex(cipher.get(), tag, &written) == 1 &&
      EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, tag_size, tag) == 1;
  BV_ASSERT(done, "AES-GCM takes any text");
  return sealed;
}

}  // namespace

result<bytes> encrypt_push(bytes_view message, const push_keys& to, const push_chance& drawn) {
  if (message.size() > push_size_bytes_max)
    return failure(error_kind::too_large, "push_too_large", "the notification exceeds the size limit of push services");
  const auto* der = raw(drawn.private_key);
  const curve_key ours(d2i_AutoPrivateKey(nullptr, &der, static_cast<long>(drawn.private_key.size())));
  BV_ASSERT(ours != nullptr, "the key was drawn here");
  BV_ASSIGN(const auto shared, shared_with(to.public_key, ours.get()));
  const auto our_point = point_of(ours.get());
  const auto secret = hkdf(to.secret, shared, "WebPush: info\0"s + to.public_key + our_point, shared_size);
  const auto key = hkdf(drawn.salt, secret, "Content-Encoding: aes128gcm\0"s, cipher_key_size);
  const auto nonce = hkdf(drawn.salt, secret, "Content-Encoding: nonce\0"s, nonce_size);
  const auto records_of_4096 = "\0\0\x10\0"s;
  return drawn.salt + records_of_4096 + static_cast<char>(point_size) + our_point +
         aes_gcm(key, nonce, bytes(message) + '\2');
}

}  // namespace bv::notifications
