#pragma once

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/intrusive_ptr.hpp>
#include <cstddef>
#include <set>
#include <span>
#include <string>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "protocols/basp/message_filter.hpp"

namespace bv::basp {

/// The transport of a session. It may close the session during a call, but not destroy it.
class session_listener {
 public:
  virtual ~session_listener() = default;
  /// take_output() has bytes. Called once for all messages of a turn, except those of send().
  virtual void on_output() = 0;
  /// A message that is only a list of strings, before CAF decodes it. If this returns false, the local actor gets it
  /// through its mailbox. The listener must return false while earlier messages wait there.
  virtual bool take_strings(std::span<const bytes_view> /*items*/) { return false; }
  /// The session has closed itself. Errors: those of message_filter, `basp_node_mismatch`, `basp_node_taken`,
  /// `basp_closed`, `link_overloaded`.
  virtual void on_session_failed(const error& why) = 0;
};

struct session_options {
  role own_role = role::server;
  /// The only actor that the peer can address. A server publishes it. A client's actor gets BASP's response to
  /// `connect_atom`: (node_id, the server's actor, its interface), or an error.
  caf::strong_actor_ptr local_actor;
  std::set<std::string> interface = {};  ///< of a typed actor: actor_system::message_types()
  bytes peer_node = {};                  ///< the encoded id that the peer must have; empty: any that is not connected
  std::size_t message_bytes_max = 0;
  std::size_t output_bytes_max = 0;  ///< that may wait for take_output()
  std::size_t senders_max = 1;       ///< see filter_rules
};

/// One BASP connection over a byte stream that the caller has established. Everything that arrives passes a
/// message_filter. When the session closes, monitors of the peer's actors get their `down_msg`. Event loop only.
class session {
 public:
  /// Starts BASP's handshake. `listener` gets no call before this returns, or after close().
  session(session_options options, session_listener& listener);
  /// close()
  ~session();
  session(const session&) = delete;
  session& operator=(const session&) = delete;

  void receive(bytes_view data);
  /// Sends from the local actor to a remote one, as the actor's send() does, but without passing through BASP's
  /// mailbox and without on_output(): the caller writes take_output(), and bounds what it sends. A client's first
  /// message must use the actor's send(), which makes the actor addressable for the peer.
  void send(const caf::actor& to, const caf::message& content);
  /// What BASP has written since the last call; valid until the next.
  bytes_view take_output();
  /// How much waits for take_output().
  [[nodiscard]] std::size_t output_bytes() const;
  void close();

 private:
  class stream_scribe;
  caf::intrusive_ptr<stream_scribe> scribe_;
};

}  // namespace bv::basp
