#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string_view>

#include "protocols/tls/openssl.hpp"
#include "protocols/tls/settings.hpp"
#include "protocols/tls/watched_files.hpp"

namespace bv::tls {

struct server_options {
  /// What is spoken inside, the best first, each behind its length (ALPN, RFC 7301 section 3.1).
  std::string protocols;
  /// Hears once of each change of the files: that they count now, or why the old ones stay.
  std::function<void(const result<void>&)> renewed;
};

/// What a port shows to its clients: TLS 1.3, and 1.2 with ECDHE and AEAD. Renewed files count from the next connection
/// on, within a second. Threads: any.
class server_certificate {
 public:
  /// Errors: those of openssl::use_certificate().
  static result<std::shared_ptr<server_certificate>> open(const settings& files, server_options how);

  /// For a client that has just come; it must not shake hands when this is gone.
  openssl::session accept();

 private:
  server_certificate(const settings& files, server_options how);
  result<void> read();

  const settings files_;
  server_options how_;
  std::mutex guard_;
  watched_files watched_;
  openssl::context context_;
};

}  // namespace bv::tls
