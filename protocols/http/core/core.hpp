#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/edge/server_watch.hpp"
#include "protocols/edge/shares/shares.hpp"
#include "protocols/http/core/counters.hpp"
#include "protocols/http/core/handler.hpp"
#include "protocols/http/core/limits.hpp"
#include "protocols/tls/server_certificate.hpp"

namespace bv::http {

/// For tls::server_options::protocols.
inline constexpr const char* protocols_spoken = "\2h2\10http/1.1\10http/1.0";

struct core_options {
  /// address:port, [address]:port for IPv6, unix:/path for a Unix socket; port 0 takes a free one
  std::string listen = "127.0.0.1:8080";
  unsigned threads = 1;  ///< io threads, 1 to 64
  limits bounds;
  edge::server_watch* watch = nullptr;                   ///< null: nobody is told; else it must outlive the server
  std::shared_ptr<tls::server_certificate> certificate;  ///< null: in the clear
  /// The io threads run the idle shards to which they send commands (inline_turns). A handler that waited for a shard
  /// would then wait forever.
  bool runs_shards = false;
  edge::shares each = {};  ///< of connections and of the memory for bodies
  /// The client's address, for a request that may have come through a proxy. Only `peer` and `headers` are set.
  /// Null: it is the peer's.
  std::function<std::string_view(const request&)> client_of = {};
  /// Polled on an io thread. Until it first returns true, new connections wait in the kernel's queue. Null: always.
  std::function<bool()> may_accept = {};
};

/// The HTTP server itself: sockets in, requests to a handler, answers out. Knows nothing of aggregates.
class core {
 public:
  /// Errors: `bad_listen_address`, `listen_failed`. `app` must outlive the server.
  static result<std::unique_ptr<core>> start(core_options options, handler& app);
  /// stop()
  ~core();

  std::uint16_t port() const;
  const counters& counts() const;

  /// For connections that are open, too. Any thread, before stop().
  void change(const limits& bounds);

  /// Stops accepting, lets the requests under way finish (at most limits::drain_timeout), closes everything.
  /// Blocks until then; idempotent. Not from an io thread.
  void stop();

 private:
  struct parts;
  explicit core(std::unique_ptr<parts> p);
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::http
