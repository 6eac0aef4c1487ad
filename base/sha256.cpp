#include "base/sha256.hpp"

#include <openssl/evp.h>

#include "base/assert.hpp"
#include "base/hex.hpp"

namespace bv {

bytes sha256(bytes_view data) {
  // To look the algorithm up takes longer than to hash a token.
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  bytes digest(32, '\0');
  const int done = EVP_Digest(data.data(), data.size(), reinterpret_cast<unsigned char*>(digest.data()), nullptr,
                              algorithm, nullptr);
  BV_ASSERT(done == 1, "OpenSSL has SHA-256");
  return digest;
}

std::string to_hex(bytes_view data) {
  std::string text;
  append_hex(text, data);
  return text;
}

}  // namespace bv
