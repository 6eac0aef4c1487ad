#include "protocols/http_client/authorities.hpp"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "base/assert.hpp"
#include "protocols/tls/system_authorities.hpp"

namespace bv::http_client {
namespace {

result<void> use_client_certificate(ssl_st& session, const std::string& certificate, const std::string& key) {
  // This context only reads and checks the files.
  BV_ASSIGN(const auto identity, openssl::new_context(openssl::role::client));
  BV_TRY(openssl::use_certificate(*identity, certificate, key));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(identity.get(), static_cast<void*>(&chain));
  if (SSL_use_cert_and_key(&session, SSL_CTX_get0_certificate(identity.get()), SSL_CTX_get0_privatekey(identity.get()),
                           chain, 1) == 1)
    return {};
  return failure(error_kind::invalid, "certificate_unreadable", certificate + ": " + openssl::last_words(),
                 certificate);
}

}  // namespace

result<openssl::session> authorities::session_with(const std::string& host) {
  if (!context_) {
    BV_ASSIGN(auto made, openssl::new_context(openssl::role::client));
    const auto file = openssl::authorities_file(file_);
    if ((file.empty() ? SSL_CTX_set_default_verify_paths(made.get())
                      : SSL_CTX_load_verify_file(made.get(), file.c_str())) != 1)
      return failure(error_kind::unavailable, "tls_failed",
                     "cannot read a CA certificate from " + file + ": " + openssl::last_words());
    context_ = std::move(made);
  }
  openssl::session made(SSL_new(context_.get()));
  BV_ASSERT(made != nullptr, "OpenSSL has memory");
  if (!certificate_.empty()) {
    if (const auto used = use_client_certificate(*made, certificate_, key_); !used)
      return failure(error_kind::unavailable, "tls_failed", used.error().message, used.error().context);
  }
  SSL_set_hostflags(made.get(), X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(made.get()), host.c_str()) == 1) return made;
  // Only a name is told to the server (RFC 6066 section 3).
  if (!host.empty() && SSL_set1_host(made.get(), host.c_str()) == 1 &&
      SSL_set_tlsext_host_name(made.get(), host.c_str()) == 1)
    return made;
  return failure(error_kind::unavailable, "tls_failed", "cannot verify a certificate for the host \"" + host + "\"");
}

}  // namespace bv::http_client
