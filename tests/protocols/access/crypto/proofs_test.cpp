#include <doctest/doctest.h>
#include <openssl/evp.h>

#include "base/base64url.hpp"
#include "base/sha256.hpp"
#include "protocols/access/crypto/passwords.hpp"
#include "protocols/access/crypto/raw.hpp"
#include "protocols/access/crypto/symmetric.hpp"
#include "protocols/access/crypto/totp.hpp"
#include "protocols/access/crypto/webauthn.hpp"

namespace bv::access {
namespace {

/// What earlier releases stored.
bytes encrypted_by_openssl_siv(bytes_view key, bytes_view plain) {
  const owned<EVP_CIPHER, EVP_CIPHER_free> cipher(EVP_CIPHER_fetch(nullptr, "AES-128-SIV", nullptr));
  const owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> siv(EVP_CIPHER_CTX_new());
  bytes sealed(16 + plain.size(), '\0');
  int size = 0;
  REQUIRE(EVP_EncryptInit_ex2(siv.get(), cipher.get(), raw(key), nullptr, nullptr) == 1);
  REQUIRE(EVP_EncryptUpdate(siv.get(), writable(sealed) + 16, &size, raw(plain), static_cast<int>(plain.size())) == 1);
  REQUIRE(EVP_EncryptFinal_ex(siv.get(), writable(sealed), &size) == 1);
  REQUIRE(EVP_CIPHER_CTX_ctrl(siv.get(), EVP_CTRL_AEAD_GET_TAG, 16, sealed.data()) == 1);
  return sealed;
}

TEST_CASE("encryption: it equals OpenSSL's AES-SIV, and rejects another key and any changed byte") {
  for (bytes plain = "a"; plain.size() <= 150; plain += sha256(plain).front()) {
    CAPTURE(plain.size());
    const auto key = sha256(plain), sealed = encrypt(key, plain);
    REQUIRE(to_hex(sealed) == to_hex(encrypted_by_openssl_siv(key, plain)));
    REQUIRE_FALSE(decrypt(sha256(key), sealed));
    REQUIRE_FALSE(decrypt(key, sealed.substr(0, sealed.size() - 1)));
    for (std::size_t i = 0; i < sealed.size(); ++i) {
      auto changed = sealed;
      changed[i] = static_cast<char>(changed[i] ^ 0x80);
      REQUIRE_FALSE(decrypt(key, changed));
    }
    REQUIRE(decrypt(key, sealed) == plain);
  }
}

TEST_CASE("hmac: a case of RFC 4231, and an empty key does not reuse the previous one") {
  CHECK(to_hex(hmac("Jefe", "what do ya want for nothing?")) ==
        "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
  CHECK(to_hex(hmac({}, {})) == "b613679a0814d9ec772f95d778c35fc5ff1697c493715653c6c712144292c5ad");
}

TEST_CASE("strict base64url: a value has one spelling") {
  for (const bytes data : {"", "a", "ab", "abc", "abcd", "abc\xfb\xff"})
    CHECK(strict_base64url(to_base64url(data)) == data);
  for (const auto* const text : {"A", "YR", "YWJ", "YWJjA", "YWJjZB", "YQ==", "YW+j", "YW\xffj"})
    CHECK_FALSE(strict_base64url(text));
}

TEST_CASE("totp: the codes of RFC 6238, for a step to either side") {
  constexpr std::string_view secret = "12345678901234567890";
  const auto step_at = [&](std::int64_t seconds) {
    return totp_step(secret, "081804", timestamp{} + std::chrono::seconds{seconds});
  };
  CHECK(totp_code(secret, 1) == "287082");
  CHECK(totp_code(secret, 20'000'000'000 / 30) == "353130");
  CHECK(step_at(1'111'111'109 + 30) == 37'037'036);
  CHECK(step_at(1'111'111'109 - 30) == 37'037'036);
  CHECK_FALSE(step_at(1'111'111'109 + 60));
  CHECK(to_base32("foobar") == "MZXW6YTBOI");
}

TEST_CASE("passwords: each hash has its own salt, and no password fits none") {
  const auto hash = hash_password("correct horse battery", "").value();
  CHECK(hash.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"));
  CHECK(hash != hash_password("correct horse battery", ""));
  CHECK(is_password("correct horse battery", hash));
  CHECK_FALSE(is_password("correct horse batterY", hash));
  CHECK_FALSE(is_password("", ""));
}

TEST_CASE("webauthn: a new passkey is for this page, this host and this challenge, and somebody was verified") {
  const auto key = strict_base64url("MCowBQYDK2VwAyEA11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo").value();
  const auto answer = [&](char flags, const std::string& type = "create") {
    return passkey_answer{"id",
                          R"({"challenge":"YWJj","origin":"https://shop.example","type":"webauthn.)" + type + "\"}",
                          sha256("shop.example") + flags + bytes("\0\0\1\2", 4) + bytes(17, '\0') + "\2id",
                          key,
                          {}};
  };
  const ceremony asked{"https://shop.example", "shop.example", "abc"};
  CHECK(check_new_passkey(answer(0x45), asked) == 258u);
  for (const char flags : {0x41, 0x44, 0x05}) CHECK_FALSE(check_new_passkey(answer(flags), asked));
  CHECK_FALSE(check_new_passkey(answer(0x45, "get"), asked));
  CHECK_FALSE(check_new_passkey(answer(0x45), {"https://evil.example", asked.host, asked.challenge}));
  CHECK_FALSE(check_new_passkey(answer(0x45), {asked.origin, "example", asked.challenge}));
  CHECK_FALSE(check_new_passkey(answer(0x45), {asked.origin, asked.host, "abd"}));
  CHECK_FALSE(check_used_passkey(answer(0x45, "get"), asked, key));
}

}  // namespace
}  // namespace bv::access
