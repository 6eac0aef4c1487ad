#pragma once

#include <kj/compat/tls.h>

#include <memory>
#include <string>

#include "base/result.hpp"
#include "protocols/tls/watched_files.hpp"

namespace bv::rpc {

/// For a server, with its certificate (a chain, the own one first) and
/// key from PEM files. Errors: `bad_certificate`, which names the file.
result<kj::Own<kj::TlsContext>> server_tls(const std::string& certificate, const std::string& key);

/// A server's certificate as its files have it: a renewed one counts from the next connection on. One thread.
class renewed_tls {
 public:
  /// Errors as server_tls().
  static result<renewed_tls> open(std::string certificate, std::string key);

  /// Looks at the files once a second at most. If they make no pair, as while they are being
  /// written, the last one that did counts. Whoever is connected holds on to what this gives.
  std::shared_ptr<kj::TlsContext> now();

 private:
  renewed_tls(std::string certificate, std::string key)
      : certificate_(std::move(certificate)), key_(std::move(key)), watched_({certificate_, key_}) {}
  result<void> read();

  std::string certificate_, key_;
  tls::watched_files watched_;
  std::shared_ptr<kj::TlsContext> tls_;
};

/// For a client, who trusts the authorities of a PEM file, or the system's if it names none. Errors: `bad_certificate`.
result<kj::Own<kj::TlsContext>> client_tls(const std::string& authority);

}  // namespace bv::rpc
