#include "sim/world/sim_links.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

namespace bv::sim {

sim_links::sim_links(std::string name, std::uint64_t life, event_heap& time, network& net, switchboard& board)
    : name_(std::move(name)), time_(time), net_(net), board_(board), life_(life) {}

sim_links::~sim_links() { stop(); }

result<void> sim_links::start(const runtime::node_hello& self, runtime::interconnect_listener& to) {
  self_ = self;
  listener_ = &to;
  board_[name_] = this;
  return {};
}

void sim_links::stop() {
  if (!listener_) return;
  listener_ = nullptr;
  alive_.reset();
  board_.erase(name_);
  for (auto& [peer, connection] : std::exchange(links_, {})) reset_peer(connection);
}

sim_links::link* sim_links::find(const process& peer, std::uint64_t number) {
  const auto found = links_.find(peer.node);
  return found != links_.end() && found->second.peer == peer && found->second.number == number ? &found->second
                                                                                               : nullptr;
}

std::function<void()> sim_links::at(const process& to, std::function<void(sim_links&)> action) const {
  return [&board = board_, to, action = std::move(action)] {
    const auto found = board.find(to.address);
    if (found != board.end() && found->second->life_ == to.life) action(*found->second);
  };
}

void sim_links::later(duration delay, std::function<void()> action) {
  std::function<void()> guarded = [alive = std::weak_ptr(alive_), action = std::move(action)] {
    if (!alive.expired()) action();
  };
  time_.after(delay, [&net = net_, guarded = std::move(guarded)]() mutable { net.when_running(std::move(guarded)); });
}

// --- Opening and closing -----------------------------------------------------------------------------------------

void sim_links::connect(std::vector<std::string> addresses) {
  for (auto& [address, listed] : addresses_) listed = false;
  for (const auto& address : addresses)
    if (listener_ && address != name_ && addresses_.insert_or_assign(address, true).second) dial(address);
}

bool sim_links::dials(runtime::node_id other) const {
  const auto linked = links_.find(other);
  if (linked == links_.end()) return false;
  const auto address = addresses_.find(linked->second.peer.address);
  return address != addresses_.end() && address->second;
}

void sim_links::dial(const std::string& address) {
  if (!addresses_.at(address)) {
    addresses_.erase(address);
    return;
  }
  later(redial_interval, [this, address] { dial(address); });
  if (std::ranges::any_of(links_, [&](const auto& entry) { return entry.second.peer.address == address; })) return;
  net_.send(name_, address, "a hello", [&board = board_, address, dialer = identity(), hello = self_] {
    if (const auto found = board.find(address); found != board.end()) found->second->on_hello(dialer, hello);
  });
}

/// A simulated process cannot announce another's address, so it counts as dialed without a connection from this end.
result<void> sim_links::admit(const process& peer, const runtime::node_hello& hello) {
  BV_TRY(listener_->admit(hello));
  return listener_->admit_process(
      hello, {hash64(peer.address) + peer.life, addresses_.contains(peer.address) ? peer.address : std::string()});
}

void sim_links::on_hello(const process& dialer, const runtime::node_hello& hello) {
  if (dialer.node == self_.node) return;
  if (const auto admitted = admit(dialer, hello); !admitted)
    return net_.send(name_, dialer.address, "a rejection",
                     at(dialer, [why = admitted.error()](sim_links& remote) { remote.listener_->on_refused(why); }));
  net_.send(name_, dialer.address, "a response to a hello",
            at(dialer, [listener = identity(), response = self_, hello](sim_links& remote) {
              remote.on_hello_response(listener, response, hello);
            }));
}

void sim_links::on_hello_response(const process& listener, const runtime::node_hello& hello,
                                  const runtime::node_hello& own) {
  if (!admit(listener, hello)) return;
  if (self_.node < listener.node) return decide(listener, hello, own);
  net_.send(name_, listener.address, "an acceptance",
            at(listener, [dialer = identity(), hello, own](sim_links& remote) { remote.decide(dialer, own, hello); }));
}

/// `hello` and `own` are the hellos that the two ends admitted.
void sim_links::decide(const process& peer, const runtime::node_hello& hello, const runtime::node_hello& own) {
  if (const auto linked = links_.find(peer.node); linked != links_.end() && linked->second.peer == peer) return;
  const auto number = ++links_decided_;
  const auto adopt = [decider = identity(), number, own](sim_links& remote) {
    remote.open({.peer = decider, .number = number}, own);
  };
  open({.peer = peer, .number = number, .confirmation = at(peer, adopt)}, hello);
}

void sim_links::open(link added, const runtime::node_hello& hello) {
  disconnect(added.peer.node);
  added.heard = time_.now();
  auto& connection = links_[hello.node] = std::move(added);
  flush(connection);
  later(heartbeat_interval, [this, peer = connection.peer, number = connection.number] { heartbeat(peer, number); });
  listener_->on_link_up(hello);
}

void sim_links::disconnect(runtime::node_id other) {
  const auto linked = links_.find(other);
  if (linked == links_.end()) return;
  reset_peer(linked->second);
  drop(other);
}

void sim_links::reset_peer(link& connection) {
  transmit(connection, [](sim_links& remote, link& end) { remote.drop(end.peer.node); });
}

void sim_links::drop(runtime::node_id peer) {
  links_.erase(peer);
  listener_->on_link_down(peer);
}

std::string_view sim_links::transport(runtime::node_id to) const { return links_.contains(to) ? "caf" : ""; }

// --- Traffic on a link -------------------------------------------------------------------------------------------

void sim_links::transmit(link& connection, std::function<void(sim_links&, link&)> action) {
  auto arrive = [sender = identity(), number = connection.number, action = std::move(action)](sim_links& remote) {
    auto* const end = remote.find(sender, number);
    if (!end) return;
    end->heard = remote.time_.now();
    action(remote, *end);
  };
  net_.stream(name_, connection.peer.address, connection.last_arrives, at(connection.peer, std::move(arrive)));
}

bool sim_links::send(runtime::node_id to, bytes frame) {
  const auto linked = links_.find(to);
  if (linked == links_.end() || frame.size() > frame_bytes_max) return false;
  auto& connection = linked->second;
  const auto cost = frame.size() + frame_overhead_bytes;
  if (connection.queued_bytes + cost > queue_bytes_max) return false;
  if (seen_) seen_(to, frame);
  connection.queued_bytes += cost;
  connection.queue.push_back(std::move(frame));
  flush(connection);
  return true;
}

bool sim_links::send_ephemeral(runtime::node_id to, bytes frame) {
  const auto linked = links_.find(to);
  if (linked == links_.end()) return false;
  const auto& connection = linked->second;
  const auto backlog = connection.sent_bytes - connection.credited_bytes + connection.queued_bytes;
  return backlog < backlog_bytes && send(to, std::move(frame));
}

void sim_links::flush(link& connection) {
  if (net_.is_cut(name_, connection.peer.address)) return;
  if (connection.confirmation)
    net_.stream(name_, connection.peer.address, connection.last_arrives, std::exchange(connection.confirmation, {}));
  while (!connection.queue.empty() && connection.sent_bytes - connection.credited_bytes < window_bytes) {
    const auto cost = connection.queue.front().size() + frame_overhead_bytes;
    connection.queued_bytes -= cost;
    connection.sent_bytes += cost;
    transmit(connection, [frame = std::move(connection.queue.front())](sim_links& remote, link& end) mutable {
      remote.receive(end, std::move(frame));
    });
    connection.queue.pop_front();
  }
}

void sim_links::heartbeat(const process& peer, std::uint64_t number) {
  auto* const connection = find(peer, number);
  if (!connection) return;
  if (time_.now() - std::max(connection->heard, net_.resumed_at()) > silence_max) return disconnect(peer.node);
  flush(*connection);
  send_credit(*connection);
  later(heartbeat_interval, [this, peer, number] { heartbeat(peer, number); });
}

void sim_links::send_credit(link& connection) {
  transmit(connection, [total = connection.returned_bytes](sim_links& remote, link& end) {
    end.credited_bytes = total;
    remote.flush(end);
  });
}

/// The credit may be released after this process has ended, or after the whole world has.
void sim_links::receive(link& connection, bytes frame) {
  auto release = [this, alive = std::weak_ptr(alive_), peer = connection.peer, number = connection.number,
                  cost = frame.size() + frame_overhead_bytes](const void*) {
    auto* const end = alive.expired() ? nullptr : find(peer, number);
    if (!end) return;
    end->released_bytes += cost;
    if (end->released_bytes - end->returned_bytes < credit_step_bytes) return;
    end->returned_bytes = end->released_bytes;
    send_credit(*end);
  };
  listener_->on_frame(connection.peer.node, std::move(frame), runtime::frame_credit(this, std::move(release)));
}

}  // namespace bv::sim
