#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/cluster/channel/channel.hpp"
#include "protocols/cluster/channel/credentials.hpp"
#include "protocols/cluster/channel/introduction.hpp"
#include "protocols/cluster/link_directory.hpp"
#include "protocols/cluster/quiet_log.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/random.hpp"

namespace caf {
class actor_system;
}

namespace bv::cluster {

class connection;

/// The other end of a link.
struct link_peer {
  introduction node;
  std::string address;  ///< for logs: the one that was dialed, or else the one that it announces
};

/// What all links of a node share. Link actors keep it alive, since they end a little later than the links stop. Io
/// thread, but for the directory and the counters.
struct link_world : std::enable_shared_from_this<link_world> {
  link_world(caf::actor_system& actors, link_options how, runtime::note_handler notes);

  caf::actor_system& system;
  const link_options options;
  link_counters counts;
  const channel_place place;
  introduction self;
  std::optional<credentials> proofs;  ///< none: insecure
  quiet_log log;
  runtime::random_source random;
  link_directory directory;
  std::vector<connection*> connections;                ///< all that exist, dialed and accepted
  runtime::interconnect_listener* listener = nullptr;  ///< null before the start and after the stop
  /// Certificates may be looked at again.
  std::function<void()> before_handshake;
  /// The connection that carried frames to this node has ended, so its spare addresses may be dialed.
  std::function<void(runtime::node_id)> on_parted;
  /// A node has made a link to this one.
  std::function<void()> on_visit;

  [[nodiscard]] ssl_ctx_st* tls() const { return proofs ? &proofs->context() : nullptr; }
  [[nodiscard]] std::shared_ptr<outbox> make_outbox() const;

  /// Who the other end is, if this node admits it. `certificate`: null where links are insecure. Errors: those of
  /// decode_hello(), check_introduction(), the listener and check_meanings().
  result<introduction> meet(bytes_view hello, const certificate_facts* certificate) const;
  /// Frames can be sent to `peer` from now on.
  void link_up(const link_peer& peer, route to);
  /// Does nothing unless `box` is the peer's current one.
  void link_down(const link_peer& peer, const outbox* box, const error& why);
  void count_sent(const std::vector<bytes>& batch);
  void deliver(const link_peer& from, bytes frame, runtime::frame_credit credit);
};

}  // namespace bv::cluster
