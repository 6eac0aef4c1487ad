#include "protocols/tls/openssl.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <iterator>

#include "base/text/pem_fault.hpp"

namespace bv::openssl {
void freed::operator()(x509_st* of) const { X509_free(of); }
void freed::operator()(evp_pkey_st* of) const { EVP_PKEY_free(of); }
void freed::operator()(bio_st* of) const { BIO_free(of); }
void freed::operator()(ssl_ctx_st* of) const { SSL_CTX_free(of); }
void freed::operator()(ssl_st* of) const { SSL_free(of); }

result<context> new_context(role use) {
  context made(SSL_CTX_new(use == role::client   ? TLS_client_method()
                           : use == role::server ? TLS_server_method()
                                                 : TLS_method()));
  if (!made)
    return failure(error_kind::internal, "openssl_failed", "OpenSSL can't make a TLS context: " + last_words());
  SSL_CTX_set_min_proto_version(made.get(), use == role::cluster_node ? TLS1_3_VERSION : TLS1_2_VERSION);
  if (use != role::client) SSL_CTX_set_session_cache_mode(made.get(), SSL_SESS_CACHE_OFF);  // only tickets resume
  if (use == role::client) {
    SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER, nullptr);
  } else if (use == role::server) {
    SSL_CTX_set_cipher_list(made.get(), "ECDHE+AESGCM:ECDHE+CHACHA20");  // for TLS 1.2
    SSL_CTX_set_options(made.get(), SSL_OP_NO_RENEGOTIATION);
  } else {
    // AES-128 is strong enough, and the fastest of the three.
    SSL_CTX_set_ciphersuites(made.get(), "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
    SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_num_tickets(made.get(), 0);  // a resumed session would not verify certificates again
    SSL_CTX_set_options(made.get(), SSL_OP_NO_TICKET);
  }
  return made;
}

std::string last_words() {
  const auto code = ERR_peek_last_error();
  ERR_clear_error();
  if (code == 0) return "no reason given";
  const char* const reason = ERR_reason_error_string(code);
  return reason ? reason : "error " + std::to_string(code);
}

result<bio> open_file(const std::string& file, const char* code) {
  errno = 0;
  bio from(BIO_new_file(file.c_str(), "r"));
  if (from) return from;
  const std::string why = errno != 0 ? std::strerror(errno) : last_words();
  ERR_clear_error();
  return failure(error_kind::invalid, code, "can't read " + file + ": " + why, file);
}

namespace {

std::string fault_of(const std::string& file, std::string_view label) {
  ERR_clear_error();
  std::ifstream from(file, std::ios::binary);
  return file + ": " + pem_fault(std::string{std::istreambuf_iterator<char>(from), {}}, label);
}

}  // namespace

result<certificate> read_certificate(const std::string& file) {
  BV_ASSIGN(const auto from, open_file(file, "certificate_unreadable"));
  certificate read(PEM_read_bio_X509(from.get(), nullptr, nullptr, nullptr));
  if (!read) return failure(error_kind::invalid, "certificate_unreadable", fault_of(file, "CERTIFICATE"), file);
  return read;
}

result<key> read_key(const std::string& file) {
  BV_ASSIGN(const auto from, open_file(file, "key_unreadable"));
  // An empty passphrase: OpenSSL would ask the terminal for one.
  char none[] = "";
  key read(PEM_read_bio_PrivateKey(from.get(), nullptr, nullptr, none));
  if (!read) return failure(error_kind::invalid, "key_unreadable", fault_of(file, "PRIVATE KEY"), file);
  return read;
}

result<void> use_certificate(ssl_ctx_st& context, const std::string& certificate_file, const std::string& key_file) {
  BV_TRY(read_certificate(certificate_file));
  if (SSL_CTX_use_certificate_chain_file(&context, certificate_file.c_str()) != 1)
    return failure(error_kind::invalid, "certificate_unreadable", certificate_file + ": " + last_words(),
                   certificate_file);
  BV_ASSIGN(const auto its_key, read_key(key_file));
  if (SSL_CTX_use_PrivateKey(&context, its_key.get()) == 1 && SSL_CTX_check_private_key(&context) == 1) return {};
  ERR_clear_error();
  return failure(error_kind::invalid, "key_mismatch", key_file + ": is not the key of " + certificate_file, key_file);
}

}  // namespace bv::openssl
