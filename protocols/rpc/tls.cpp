#include "protocols/rpc/tls.hpp"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <fstream>
#include <memory>
#include <sstream>

#include "base/text/pem_fault.hpp"
#include "protocols/rpc/tls_files.hpp"

namespace bv::rpc {
namespace {

result<std::string> file_text(const std::string& path) {
  std::ifstream file(path);
  std::ostringstream text;
  if (file.peek(); file.good()) text << file.rdbuf();  // which calls it a failure if there is nothing
  if (file.bad() || !file.is_open() || text.fail())
    return failure(error_kind::invalid, "bad_certificate", "the file can't be read", path);
  return text.str();
}

/// Calls `make`, which throws if OpenSSL does not like what is in the file.
template <class T, class Make>
result<T> read_with(const std::string& path, const std::string& text, std::string_view label, Make make) {
  try {
    return make();
  } catch (const kj::Exception&) {
    return failure(error_kind::invalid, "bad_certificate", pem_fault(text, label), path);
  }
}

/// KJ takes any two, and then fails at every handshake.
result<void> check_pair(const std::string& certificate, const std::string& chain_text, const std::string& key_text) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> chain(
      BIO_new_mem_buf(chain_text.data(), static_cast<int>(chain_text.size())), BIO_free);
  const std::unique_ptr<BIO, decltype(&BIO_free)> secret(
      BIO_new_mem_buf(key_text.data(), static_cast<int>(key_text.size())), BIO_free);
  const std::unique_ptr<X509, decltype(&X509_free)> own(PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr),
                                                        X509_free);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(secret.get(), nullptr, nullptr, nullptr), EVP_PKEY_free);
  const bool pair = own && key && X509_check_private_key(own.get(), key.get()) == 1;
  ERR_clear_error();
  if (pair) return {};
  return failure(error_kind::invalid, "bad_certificate", "the key does not match the certificate", certificate);
}

}  // namespace

result<kj::Own<kj::TlsContext>> server_tls(const std::string& certificate, const std::string& key) {
  BV_ASSIGN(const auto chain_text, file_text(certificate));
  BV_ASSIGN(const auto key_text, file_text(key));
  BV_ASSIGN(auto chain, read_with<kj::TlsCertificate>(certificate, chain_text, "CERTIFICATE",
                                                      [&] { return kj::TlsCertificate(chain_text); }));
  BV_ASSIGN(auto private_key, read_with<kj::TlsPrivateKey>(key, key_text, "PRIVATE KEY",
                                                           [&] { return kj::TlsPrivateKey(kj::StringPtr(key_text)); }));
  BV_TRY(check_pair(certificate, chain_text, key_text));
  return read_with<kj::Own<kj::TlsContext>>(certificate, chain_text, "CERTIFICATE", [&] {
    const kj::TlsKeypair pair{kj::mv(private_key), kj::mv(chain)};
    kj::TlsContext::Options how;
    how.useSystemTrustStore = false;
    how.defaultKeypair = pair;
    return kj::heap<kj::TlsContext>(kj::mv(how));
  });
}

result<void> check_tls_files(const std::string& certificate, const std::string& key) {
  BV_TRY(server_tls(certificate, key));
  return {};
}

result<renewed_tls> renewed_tls::open(std::string certificate, std::string key) {
  renewed_tls made(std::move(certificate), std::move(key));
  BV_TRY(made.read());
  return made;
}

result<void> renewed_tls::read() {
  BV_ASSIGN(auto made, server_tls(certificate_, key_));
  const auto owner = std::make_shared<kj::Own<kj::TlsContext>>(kj::mv(made));
  tls_ = {owner, owner->get()};
  return {};
}

std::shared_ptr<kj::TlsContext> renewed_tls::now() {
  constexpr std::chrono::seconds between_looks{1};
  if (watched_.changed(std::chrono::steady_clock::now(), between_looks)) static_cast<void>(read());
  return tls_;
}

result<kj::Own<kj::TlsContext>> client_tls(const std::string& authority) {
  kj::TlsContext::Options how;
  if (authority.empty()) return kj::heap<kj::TlsContext>(kj::mv(how));
  BV_ASSIGN(const auto text, file_text(authority));
  return read_with<kj::Own<kj::TlsContext>>(authority, text, "CERTIFICATE", [&] {
    const kj::TlsCertificate trusted(text);
    how.useSystemTrustStore = false;
    how.trustedCertificates = kj::arrayPtr(&trusted, 1);
    return kj::heap<kj::TlsContext>(kj::mv(how));
  });
}

}  // namespace bv::rpc
