#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "protocols/cluster/link_world.hpp"

namespace bv::cluster {

/// A dialed or accepted connection: the handshake, and then the carrier of its frames. Io thread.
///
/// BASP allows one connection per pair of nodes, but both nodes dial. So the node with the smaller id decides:
///
///   dialer     hello  ----------------------->   listener   each end checks the other's hello, and
///              <-----------------------  hello              sends a refusal instead of its next message
///   larger id  begin  ----------------------->   smaller id
///              <-----------------------  begin              or the refusal `link_exists`
///   BASP client  <========================>      BASP server
///
/// A peer whose hello has no CAF node id gets the handshake and the frames of legacy_link.hpp.
class connection final : public channel_listener {
 public:
  /// Neither may destroy the connection.
  struct observer {
    std::function<void()> on_established = [] {};
    /// Once. `link_exists`: the peer is linked by another connection. `own_address`: it is this process.
    std::function<void(const error&)> on_ended = [](const error&) {};
  };

  /// Takes over a connected socket. `address`: the one that was dialed, or the peer's IP address.
  connection(link_world& world, int socket, side which, std::string address, observer told);
  /// Closes the socket, without a call to the observer.
  ~connection() override;
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;

  void start() { channel_.start(); }
  void tick(instant now) { channel_.tick(now); }
  /// Ends at once.
  void close(const error& why) { channel_.end(why); }

  /// This node's certificate has changed since the connection was made.
  void mark_outdated() { outdated_ = true; }
  /// If it is marked and established: delivers the queued frames, ends, and returns true.
  bool drain_if_outdated();

  [[nodiscard]] bool ended() const { return ended_; }
  /// The handshake was completed; it may have ended since.
  [[nodiscard]] bool established() const { return carrier_ != nullptr; }
  /// Who the peer is, once it was admitted.
  [[nodiscard]] const std::optional<introduction>& other() const { return other_; }
  [[nodiscard]] bool is_with(runtime::node_id node) const { return other_ && other_->hello.node == node; }

 private:
  void on_ready() override;
  void on_frame(frame_kind kind, bytes payload) override;
  void on_ended(const error& why) override;
  void on_hello(const bytes& payload);
  void on_begin();
  void establish();
  void log_failure(const error& why);

  [[nodiscard]] bool uses_caf() const { return !other_->caf_node.empty() && !world_.self.caf_node.empty(); }
  [[nodiscard]] bool decides() const { return world_.self.hello.node < other_->hello.node; }
  [[nodiscard]] bool sends() const { return uses_caf() || side_ == side::dials; }
  [[nodiscard]] bool receives() const { return uses_caf() || side_ == side::accepts; }
  /// Whether `rival` is established with the same node, for frames in the same direction.
  [[nodiscard]] bool competes_with(const connection& rival) const;

  link_world& world_;
  const side side_;
  const std::string address_;
  const observer observer_;
  std::optional<introduction> other_;
  bool outdated_ = false, ended_ = false;
  channel channel_;
  std::shared_ptr<carrier> carrier_;
};

}  // namespace bv::cluster
