// The simulator's model of the cluster transport: one connection per pair of nodes, used in both directions.
//
//     dialer                                   listener
//       hello ─────────────────────────────────▶ admit(); on failure a rejection goes back to on_refused()
//       admit() ◀─────────────────────────────── hello
//       acceptance ────────────────────────────▶ (only if the listener has the smaller id)
//
// The node with the smaller id then decides. It drops the connection if it already has a link to the same process, and
// otherwise confirms it, replacing a link to an earlier process. The other node adopts every confirmed connection.
//
// As with TCP, a link that survives a cut loses nothing: frames wait at the sender until the cut heals.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "runtime/cluster/interconnect.hpp"
#include "sim/world/event_heap.hpp"
#include "sim/world/network.hpp"

namespace bv::sim {

class sim_links;

/// Who listens where: a node's name in the world is its address. One thread.
using switchboard = std::map<std::string, sim_links*>;

/// A process's links to the other nodes, over the world's network. One thread.
class sim_links final : public runtime::interconnect {
 public:
  static constexpr std::size_t queue_bytes_max = std::size_t{64} << 20;

  /// `life` tells the processes of one node apart.
  sim_links(std::string name, std::uint64_t life, event_heap& time, network& net, switchboard& board);
  /// The process is gone: the others hear of it, if the network lets them.
  ~sim_links() override;

  /// Sees every frame that is sent; before start().
  void watch(std::function<void(runtime::node_id to, bytes_view frame)> seen) { seen_ = std::move(seen); }
  result<void> start(const runtime::node_hello& self, runtime::interconnect_listener& to) override;
  void announce(const runtime::node_hello& self) override { self_ = self; }
  void connect(std::vector<std::string> addresses) override;
  [[nodiscard]] bool dials(runtime::node_id other) const override;
  void disconnect(runtime::node_id other) override;
  bool send(runtime::node_id to, bytes frame) override;
  bool send_ephemeral(runtime::node_id to, bytes frame) override;
  [[nodiscard]] std::string_view transport(runtime::node_id to) const override;
  void stop() override;

 private:
  struct process {
    runtime::node_id node;
    std::string address;
    std::uint64_t life = 0;
    friend bool operator==(const process&, const process&) = default;
  };
  struct link {
    process peer;
    std::uint64_t number = 0;  ///< the same at both ends; chosen by the node that decides
    timestamp heard;
    timestamp last_arrives;
    std::function<void()> confirmation;  ///< on the node that decides, until it is sent
    std::deque<bytes> queue;
    std::size_t queued_bytes = 0;
    // Totals since the link came up, so a later credit message makes up for one that a cut lost.
    std::uint64_t sent_bytes = 0, credited_bytes = 0;      ///< of this end's frames
    std::uint64_t released_bytes = 0, returned_bytes = 0;  ///< of the peer's frames
  };
  static constexpr duration heartbeat_interval = std::chrono::milliseconds{500};
  static constexpr duration redial_interval = std::chrono::milliseconds{500};
  static constexpr duration silence_max = std::chrono::seconds{2};

  [[nodiscard]] process identity() const { return {self_.node, name_, life_}; }
  /// Null if that link has ended.
  link* find(const process& peer, std::uint64_t number);
  /// Wraps `action` for delivery to `to`. It does nothing if that process has ended by then.
  [[nodiscard]] std::function<void()> at(const process& to, std::function<void(sim_links&)> action) const;
  void later(duration delay, std::function<void()> action);

  void dial(const std::string& address);
  result<void> admit(const process& peer, const runtime::node_hello& hello);
  void on_hello(const process& dialer, const runtime::node_hello& hello);
  void on_hello_response(const process& listener, const runtime::node_hello& hello, const runtime::node_hello& own);
  void decide(const process& peer, const runtime::node_hello& hello, const runtime::node_hello& own);
  void open(link added, const runtime::node_hello& hello);
  void reset_peer(link& connection);
  void drop(runtime::node_id peer);

  /// Runs `action` on the peer's end of the link, after everything that was sent before.
  void transmit(link& connection, std::function<void(sim_links&, link&)> action);
  void flush(link& connection);
  void heartbeat(const process& peer, std::uint64_t number);
  void send_credit(link& connection);
  void receive(link& connection, bytes frame);

  const std::string name_;
  event_heap& time_;
  network& net_;
  switchboard& board_;
  const std::uint64_t life_;
  runtime::node_hello self_;
  runtime::interconnect_listener* listener_ = nullptr;
  std::function<void(runtime::node_id, bytes_view)> seen_;
  std::map<std::string, bool> addresses_;  ///< each has a dial timer; true if it is in the latest connect()
  std::map<runtime::node_id, link> links_;
  std::uint64_t links_decided_ = 0;
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::sim
