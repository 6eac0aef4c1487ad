#include "protocols/rpc/server/server.hpp"

#include <capnp/message.h>
#include <kj/async-io.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <future>
#include <optional>
#include <unordered_set>

#include "protocols/edge/addresses.hpp"
#include "protocols/edge/descriptors.hpp"
#include "protocols/edge/listening_socket.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/rpc/contract_nodes.hpp"
#include "protocols/rpc/server/client_stream.hpp"
#include "protocols/rpc/server/session.hpp"
#include "protocols/rpc/tls.hpp"
#include "protocols/rpc/wire_values.hpp"

namespace bv::rpc {
namespace {

constexpr auto out_of_descriptors_pause = 100 * kj::MILLISECONDS;
constexpr auto between_looks_at_slow = 1 * kj::SECONDS;
constexpr auto between_looks_at_drain = 2 * kj::MILLISECONDS;

kj::Duration to_kj(std::chrono::milliseconds from) { return from.count() * kj::MILLISECONDS; }

/// A peer whose machine has gone says nothing any more; the kernel finds out.
void keep_alive(kj::AsyncIoStream& socket) {
  const int on = 1, idle_s = 30;
  try {
    socket.setsockopt(SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    socket.setsockopt(IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
  } catch (const kj::Exception&) {
    // A Unix socket has no such thing and needs none.
  }
}

std::string peer_of(kj::AsyncIoStream& socket) {
  sockaddr_storage peer{};
  kj::uint size = sizeof peer;
  try {
    socket.getpeername(reinterpret_cast<sockaddr*>(&peer), &size);
  } catch (const kj::Exception&) {
    // He is gone already, as his connection will find.
  }
  return edge::address_text(peer);
}

}  // namespace

/// One client.
struct connection {
  connection(kj::Own<kj::AsyncIoStream> socket, served_node& node, connection_load from)
      : bounds(node.bounds),
        timer(node.loop.timer()),
        stream(kj::mv(socket), bounds, timer),
        network(stream, capnp::rpc::twoparty::Side::SERVER, answer_bounds()),
        rpc(capnp::makeRpcServer(network, make_door(node, std::make_shared<connection_load>(std::move(from)), [this] {
                                   introduced = true;
                                   stream.introduced();
                                 }))) {
    stream.answers_in(network);
  }

  /// Done when the client has not introduced himself in time, or does not read what he is told.
  kj::Promise<void> until_unfit() {
    return timer.afterDelay(to_kj(bounds.greeting_timeout)).then([this]() -> kj::Promise<void> {
      if (!introduced) return kj::READY_NOW;
      return until_too_slow();
    });
  }
  kj::Promise<void> until_too_slow() {
    return timer.afterDelay(between_looks_at_slow).then([this]() -> kj::Promise<void> {
      if (network.getOutgoingMessageWaitTime() > to_kj(bounds.write_timeout)) return kj::READY_NOW;
      return until_too_slow();
    });
  }

  [[nodiscard]] bool has_read_all() { return network.getCurrentQueueSize() == 0 && stream.is_flushed(); }

  const limits& bounds;
  kj::Timer& timer;
  client_stream stream;
  capnp::TwoPartyVatNetwork network;
  bool introduced = false;
  capnp::RpcSystem<capnp::rpc::twoparty::VatId> rpc;
};

/// A place with its socket and, if it has one, its certificate.
struct open_place {
  edge::listening_socket socket;
  std::optional<renewed_tls> tls;
  /// Each place has its own, so that strangers at a port don't lock the node's owner out.
  std::shared_ptr<edge::bulkhead> connections;
};

namespace {

result<open_place> open(const listening_place& place, const server_options& how) {
  constexpr edge::shared_limit limit{"rpc_connections", "too_many_connections", "RPC connections"};
  BV_ASSIGN(auto socket, edge::listening_socket::open(place.where));
  open_place made{std::move(socket), {}, std::make_shared<edge::bulkhead>(limit, how.bounds.connections_max, how.each)};
  if (!place.certificate.empty()) {
    BV_ASSIGN(made.tls, renewed_tls::open(place.certificate, place.key));
  } else if (!made.socket.is_private() && !place.insecure) {
    return failure(error_kind::invalid, "insecure_listen",
                   "other machines can reach " + place.where + ": set certificate and key, or insecure = true",
                   place.where);
  }
  return made;
}

}  // namespace

struct server::parts {
  parts(server_options chosen, client_maker maker) : how(std::move(chosen)), client_for(std::move(maker)) {}

  /// What lives on the loop's thread.
  struct inside final : kj::TaskSet::ErrorHandler {
    explicit inside(parts& of) : home(of), clients(*this) {
      listening.emplace(*this);
      for (auto& one : home.places) {
        receivers.push_back(home.loop.io().lowLevelProvider->wrapListenSocketFd(one.socket.get()));
        listening->add(accept(*receivers.back(), one));
      }
    }
    kj::Promise<void> accept(kj::ConnectionReceiver& from, open_place& place);
    [[nodiscard]] bool takes_from_others(const kj::AsyncIoStream& socket, const open_place& place) const;
    void take(kj::Own<kj::AsyncIoStream> socket, open_place& place);
    kj::Promise<void> serve(kj::Own<kj::AsyncIoStream> socket, const open_place& at);
    kj::Promise<void> until_drained(kj::TimePoint latest);
    void taskFailed(kj::Exception&&) override {}  // of one client: he is gone

    parts& home;
    std::vector<kj::Own<kj::ConnectionReceiver>> receivers;
    std::unordered_set<connection*> connected;
    kj::TaskSet clients;
    std::optional<kj::TaskSet> listening;
    kj::Promise<void> draining = kj::READY_NOW;
  };

  const server_options how;
  const client_maker client_for;
  std::vector<open_place> places;
  capnp::MallocMessageBuilder contracts;
  counters counted;
  bool stopped = false;
  event_loop loop;  // its last calls may look at what is above
  std::optional<served_node> node;
  std::unique_ptr<inside> on_loop;
};

kj::Promise<void> server::parts::inside::accept(kj::ConnectionReceiver& from, open_place& place) {
  return from.accept().then(
      [this, &from, &place](kj::Own<kj::AsyncIoStream>&& socket) {
        take(kj::mv(socket), place);
        return accept(from, place);
      },
      [this, &from, &place](const kj::Exception&) {
        if (home.how.watch) home.how.watch->out_of_descriptors();
        // Out of descriptors, most likely: the connection stays in the queue and would wake us at once, over and over.
        return home.loop.timer().afterDelay(out_of_descriptors_pause).then([this, &from, &place] {
          return accept(from, place);
        });
      });
}

/// On TCP; the folder's owner, at its socket, may take the last ones.
bool server::parts::inside::takes_from_others(const kj::AsyncIoStream& socket, const open_place& place) const {
  bool scarce = false;
  KJ_IF_MAYBE (descriptor, socket.getFd()) {
    scarce = place.socket.port() != 0 && edge::descriptors_left(*descriptor) < edge::descriptors_kept;
  }
  if (scarce && home.how.watch) home.how.watch->out_of_descriptors();
  return scarce;
}

void server::parts::inside::take(kj::Own<kj::AsyncIoStream> socket, open_place& place) {
  if (takes_from_others(*socket, place)) return void(++home.counted.connections_refused);
  const auto held = place.connections->hold(edge::claimant::at(peer_of(*socket), home.how.each));
  if (!held) return void(++home.counted.connections_refused);
  ++home.counted.connections_accepted;
  ++home.counted.connections_open;
  keep_alive(*socket);
  auto counted = kj::defer([this, lease = *held] { --home.counted.connections_open; });
  if (!place.tls) return clients.add(serve(kj::mv(socket), place).attach(kj::mv(counted)));
  auto late =
      home.loop.timer().afterDelay(to_kj(home.how.bounds.greeting_timeout)).then([]() -> kj::Own<kj::AsyncIoStream> {
        kj::throwFatalException(KJ_EXCEPTION(DISCONNECTED, "the TLS handshake timed out"));
      });
  const auto tls = place.tls->now();
  clients.add(tls->wrapServer(kj::mv(socket))
                  .exclusiveJoin(kj::mv(late))
                  .then([this, &place](kj::Own<kj::AsyncIoStream>&& secured) { return serve(kj::mv(secured), place); })
                  .attach(kj::mv(counted), std::shared_ptr(tls)));
}

kj::Promise<void> server::parts::inside::serve(kj::Own<kj::AsyncIoStream> socket, const open_place& at) {
  connection_load from{.by_operators_socket = at.socket.port() == 0, .address = peer_of(*socket)};
  auto client = kj::heap<connection>(kj::mv(socket), *home.node, std::move(from));
  auto gone = client->network.onDisconnect();
  auto unfit = client->until_unfit();
  connected.insert(client.get());
  auto leaves = kj::defer([this, who = client.get()] { connected.erase(who); });
  return gone.exclusiveJoin(kj::mv(unfit)).attach(kj::mv(leaves), kj::mv(client));
}

kj::Promise<void> server::parts::inside::until_drained(kj::TimePoint latest) {
  auto& timer = home.loop.timer();
  const bool all_answered =
      home.node->calls_in_flight == 0 && std::ranges::all_of(connected, [](auto* one) { return one->has_read_all(); });
  if (all_answered || timer.now() >= latest) return kj::READY_NOW;
  return timer.afterDelay(between_looks_at_drain).then([this, latest] { return until_drained(latest); });
}

server::server(std::unique_ptr<parts> made) : parts_(std::move(made)) {}
server::~server() { stop(); }

result<std::unique_ptr<server>> server::start(server_options how, node_client& contracts, client_maker client_for) {
  auto made = std::make_unique<parts>(std::move(how), std::move(client_for));
  for (const auto& place : made->how.places) {
    BV_ASSIGN(auto opened, open(place, made->how));
    made->places.push_back(std::move(opened));
  }
  write(contracts.aggregates(), contracts.queries(), made->contracts.initRoot<wire::Contracts>());
  made->node.emplace(served_node{made->loop, made->client_for, made->how.bounds, made->counted, made->how.node_name,
                                 made->contracts.getRoot<wire::Contracts>().asReader(), made->how.watch,
                                 made->how.tracer});
  made->node->leader_of = made->how.leader_of;
  made->loop.run([&] { made->on_loop = std::make_unique<parts::inside>(*made); });
  return std::unique_ptr<server>(new server(std::move(made)));
}

std::uint16_t server::port(std::size_t place) const { return parts_->places[place].socket.port(); }
const counters& server::counts() const { return parts_->counted; }

void server::stop() {
  auto& p = *parts_;
  if (std::exchange(p.stopped, true)) return;
  std::promise<void> drained;
  p.loop.run([&] {
    auto& on = *p.on_loop;
    p.node->stopping = true;
    on.listening.reset();
    on.receivers.clear();
    on.draining = on.until_drained(p.loop.timer().now() + to_kj(p.how.bounds.drain_timeout))
                      .then([&] { drained.set_value(); })
                      .eagerlyEvaluate(nullptr);
  });
  drained.get_future().wait();
  p.loop.run([&] { p.on_loop.reset(); });
  p.places.clear();
}

}  // namespace bv::rpc
