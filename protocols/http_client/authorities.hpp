#pragma once

#include <string>

#include "protocols/tls/openssl.hpp"

namespace bv::http_client {

/// Who vouches for servers. They are read when they are first needed. One thread at a time.
class authorities {
 public:
  /// A PEM file; empty: the system's.
  explicit authorities(std::string file) : file_(std::move(file)) {}

  /// TLS 1.2 or later with a server that proves to be `host`, a name or an address. Error `tls_failed`.
  result<openssl::session> session_with(const std::string& host);

 private:
  const std::string file_;
  openssl::context context_;
};

}  // namespace bv::http_client
