#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/server_watch.hpp"
#include "protocols/edge/shares/shares.hpp"
#include "protocols/rpc/node_client.hpp"
#include "protocols/rpc/server/counters.hpp"
#include "protocols/rpc/server/limits.hpp"

namespace bv::runtime {
class tracer;
}

namespace bv::rpc {

/// A place where the server listens.
struct listening_place {
  /// `address:port` or `[address]:port`, where port 0 takes a free one; `unix:/path` for its folder's owner.
  std::string where = "127.0.0.1:9200";
  std::string certificate, key;  ///< PEM files; without them it is in the clear, on this machine only
  bool insecure = false;         ///< in the clear for everybody who reaches it
};

struct server_options {
  std::vector<listening_place> places;
  std::string node_name = "node";
  limits bounds;
  edge::server_watch* watch = nullptr;  ///< null: nobody is told; else it must outlive the server
  runtime::tracer* tracer = nullptr;    ///< null: a client's traceparent is passed on unchanged
  edge::shares each = {};               ///< of the connections of each place
  std::function<std::string(const entity_key&)> leader_of = {};  ///< as edge::guard::leader_of()
};

/// Serves a node to programs, as rpc.capnp says. One thread of its own.
class server {
 public:
  /// Answers, once and on any thread, with the node as he sees it who has shown that, or why not. Called on the server's
  /// thread; must not block.
  using client_handler = std::function<void(result<std::shared_ptr<node_client>>)>;
  using client_maker = std::function<void(const edge::credential& shown, client_handler answer)>;

  /// `contracts` is a client too: what it knows is what is served. Errors:
  /// `bad_listen_address`, `listen_failed`, `insecure_listen`, `bad_certificate`.
  static result<std::unique_ptr<server>> start(server_options how, node_client& contracts, client_maker client_for);
  /// stop()
  ~server();

  /// Of the place of that number; 0 of a Unix socket.
  [[nodiscard]] std::uint16_t port(std::size_t place = 0) const;
  [[nodiscard]] const counters& counts() const;

  /// Stops accepting, refuses new calls, lets those under way finish and
  /// closes everything. Blocks; idempotent. The node must still answer.
  void stop();

 private:
  struct parts;
  explicit server(std::unique_ptr<parts> made);
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rpc
