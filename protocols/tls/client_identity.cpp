#include "protocols/tls/client_identity.hpp"

#include <openssl/ssl.h>

namespace bv::tls {

std::string subject_attribute(const x509_st& certificate, int nid) {
  const auto* const subject = X509_get_subject_name(&certificate);
  const int at = X509_NAME_get_index_by_NID(subject, nid, -1);
  unsigned char* utf8 = nullptr;
  const int size = at < 0 ? -1 : ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  if (size < 0) return {};
  std::string text(reinterpret_cast<const char*>(utf8), static_cast<std::size_t>(size));
  OPENSSL_free(utf8);
  return text.find('\0') == text.npos ? text : std::string();
}

std::string client_identity(const ssl_st& session) {
  const auto* const certificate = SSL_get0_peer_certificate(&session);
  if (!certificate) return {};
  if (SSL_get_verify_result(&session) == X509_V_OK) return subject_attribute(*certificate, NID_commonName);
  std::string identity(unverified_prefix);
  unsigned char* der = nullptr;
  if (const int size = i2d_X509(certificate, &der); size > 0)
    identity.append(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return identity;
}

}  // namespace bv::tls
