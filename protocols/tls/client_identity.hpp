#pragma once

#include <string>
#include <string_view>

#include "protocols/tls/openssl.hpp"

namespace bv::tls {

/// Marks an identity that is a DER certificate. TLS has proved only that the client has its private key.
inline constexpr std::string_view unverified_prefix{"\0unverified:", 12};

/// What a completed handshake says about the client, for edge::credential::certified: the common name of a certificate
/// that `[tls] client_authority` has signed, or any other certificate after unverified_prefix. Empty without one.
std::string client_identity(const ssl_st& session);

/// The first attribute of that kind (an OpenSSL NID) in a certificate's subject, as UTF-8. Empty if there is none, or
/// if it contains a null character.
std::string subject_attribute(const x509_st& certificate, int nid);

}  // namespace bv::tls
