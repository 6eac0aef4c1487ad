#pragma once

#include <string>

#include "protocols/tls/openssl.hpp"

namespace bv::http_client {

/// Who vouches for servers. They are read when they are first needed. One thread at a time.
class authorities {
 public:
  /// A PEM file; empty: the system's. `certificate` and `key` are the PEM files of an optional client certificate.
  /// They are read for each session, so they can be renewed without a restart.
  explicit authorities(std::string file, std::string certificate = {}, std::string key = {})
      : file_(std::move(file)), certificate_(std::move(certificate)), key_(std::move(key)) {}

  /// TLS 1.2 or later with a server that proves to be `host`, a name or an address. Error `tls_failed`.
  result<openssl::session> session_with(const std::string& host);

 private:
  const std::string file_, certificate_, key_;
  openssl::context context_;
};

}  // namespace bv::http_client
