#include "protocols/tls/server_certificate.hpp"

#include <openssl/ssl.h>

#include <utility>

#include "base/assert.hpp"

namespace bv::tls {
namespace {

constexpr std::chrono::seconds between_looks{1};

/// Who offers only what is not spoken here is refused, as RFC 7301 section 3.2 asks.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* size, const unsigned char* offered,
                    unsigned offered_size, void* spoken) {
  const auto& ours = *static_cast<const std::string*>(spoken);
  const int found = SSL_select_next_proto(const_cast<unsigned char**>(chosen), size,
                                          reinterpret_cast<const unsigned char*>(ours.data()),
                                          static_cast<unsigned>(ours.size()), offered, offered_size);
  return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

/// Who has none comes in without; one that is not the authority's ends the handshake.
result<void> ask_for_certificates(SSL_CTX& context, const std::string& authority) {
  BV_TRY(openssl::read_certificate(authority));
  if (SSL_CTX_load_verify_file(&context, authority.c_str()) != 1)
    return failure(error_kind::invalid, "certificate_unreadable", openssl::last_words(), authority);
  SSL_CTX_set_client_CA_list(&context, SSL_load_client_CA_file(authority.c_str()));  // browsers offer no others then
  SSL_CTX_set_verify(&context, SSL_VERIFY_PEER, nullptr);
  return {};
}

/// The handshake continues after a failed verification. client_identity() then marks the certificate as unverified.
void accept_any_certificate(SSL_CTX& context) {
  SSL_CTX_set_client_CA_list(&context, nullptr);
  SSL_CTX_set_verify(&context, SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 1; });
}

}  // namespace

server_certificate::server_certificate(const settings& files, server_options how)
    : files_(files), how_(std::move(how)), watched_({files.certificate, files.key, files.client_authority}) {}

result<std::shared_ptr<server_certificate>> server_certificate::open(const settings& files, server_options how) {
  std::shared_ptr<server_certificate> made(new server_certificate(files, std::move(how)));
  BV_TRY(made->read());
  return made;
}

result<void> server_certificate::read() {
  BV_ASSIGN(auto made, openssl::new_context(openssl::role::server));
  if (!how_.protocols.empty()) SSL_CTX_set_alpn_select_cb(made.get(), choose_protocol, &how_.protocols);
  BV_TRY(openssl::use_certificate(*made, files_.certificate, files_.key));
  if (!files_.client_authority.empty()) BV_TRY(ask_for_certificates(*made, files_.client_authority));
  if (files_.device_certificates) accept_any_certificate(*made);
  // Without it a session with a certificate can't be resumed, and the attempt fails.
  SSL_CTX_set_session_id_context(made.get(), reinterpret_cast<const unsigned char*>("bv"), 2);
  context_ = std::move(made);
  return {};
}

openssl::session server_certificate::accept() {
  const std::lock_guard lock(guard_);
  if (watched_.changed(std::chrono::steady_clock::now(), between_looks))
    if (const auto outcome = read(); how_.renewed) how_.renewed(outcome);
  openssl::session made(SSL_new(context_.get()));
  BV_ASSERT(made != nullptr, "OpenSSL has memory");
  SSL_set_accept_state(made.get());
  return made;
}

}  // namespace bv::tls
