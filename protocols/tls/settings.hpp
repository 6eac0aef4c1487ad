#pragma once

#include <string>

namespace bv::tls {

/// The table `[tls]`: PEM files, for every port that clients come to. Both empty: no TLS.
struct settings {
  std::string certificate, key;
  std::string client_authority = {};  ///< whose certificates HTTP's clients may show; empty: none is asked for
  bool device_certificates = false;   ///< clients may also present certificates of device groups' authorities
};

}  // namespace bv::tls
