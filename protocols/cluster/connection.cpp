#include "protocols/cluster/connection.hpp"

#include <algorithm>
#include <utility>

#include "protocols/cluster/legacy_link.hpp"
#include "protocols/cluster/link_actor.hpp"

namespace bv::cluster {
namespace {

/// Beyond, with some 20,000 members of contracts, they are not compared: they have to fit into the answer.
constexpr std::size_t meanings_bytes_max = answer_bytes_max - introduction_bytes_max;

error link_exists() { return {error_kind::conflict, "link_exists", "the nodes are linked by another connection"}; }

/// The peer was reached, but the certificates or protocols do not match. No refusal frame says so.
bool is_transport_mismatch(const error& why) {
  return why.kind == error_kind::unauthenticated ||
         (why.kind == error_kind::invalid && why.code != "refusal_malformed");
}

}  // namespace

connection::connection(link_world& world, int socket, side which, std::string address, observer told)
    : world_(world),
      side_(which),
      address_(std::move(address)),
      observer_(std::move(told)),
      channel_(world.place, socket, world.tls(), which, *this) {
  world_.connections.push_back(this);
}

connection::~connection() {
  std::erase(world_.connections, this);
  channel_.close();
  if (ended_ || !carrier_) return;
  if (receives()) world_.counts.links_in.fetch_sub(1, relaxed);
  carrier_->on_ended({error_kind::unavailable, "stopping", "the node is stopping"});
}

void connection::on_ready() {
  if (side_ == side::dials) channel_.send(frame_kind::hello, encode_hello(world_.self));
}

void connection::on_frame(frame_kind kind, bytes payload) {
  if (kind == frame_kind::hello && !other_) return on_hello(payload);
  if (kind == frame_kind::begin && other_) return on_begin();
  if (kind != frame_kind::refusal)
    return channel_.refuse({error_kind::invalid, "protocol_broken", "a frame does not belong in the handshake"});
  const auto why = decode_refusal(payload);
  if (side_ == side::dials && why.code != link_exists().code) world_.listener->on_refused(why);
  close(why);
}

void connection::on_hello(const bytes& payload) {
  auto met = world_.meet(payload, channel_.peer());
  if (!met) return channel_.refuse(met.error());
  other_ = std::move(*met);
  if (side_ == side::accepts) {
    auto self = world_.self;
    const bool differs = other_->meaning != 0 && other_->meaning != self.meaning;
    if (differs && world_.options.meanings.size() <= meanings_bytes_max) self.meanings = world_.options.meanings;
    channel_.send(frame_kind::hello, encode_hello(self));
  }
  // After this node's hello, so that a rejected dialer still learns who answers at this address.
  const runtime::peer_process process{other_->instance, side_ == side::dials ? address_ : std::string()};
  if (const auto admitted = world_.listener->admit_process(other_->hello, process); !admitted) {
    if (side_ == side::accepts) world_.on_visit();
    return channel_.refuse(admitted.error());
  }
  if (uses_caf()) {
    if (!decides()) channel_.send(frame_kind::begin);
  } else if (side_ == side::dials) {
    if (world_.directory.has(other_->hello.node)) return close(link_exists());
    channel_.send(frame_kind::begin);
    establish();
  }
}

void connection::on_begin() {
  if (uses_caf() && decides()) {
    // A link to an earlier process of the node is replaced. One to this process is kept: the dials have crossed, or
    // the peer has closed it, and the next heartbeat will show that.
    const auto is_current = [this](const connection* rival) {
      return competes_with(*rival) && rival->other_->instance == other_->instance;
    };
    if (std::ranges::any_of(world_.connections, is_current)) return channel_.refuse(link_exists());
    channel_.send(frame_kind::begin);
  }
  establish();
}

bool connection::competes_with(const connection& rival) const {
  if (&rival == this || rival.ended_ || !rival.established() || !rival.is_with(other_->hello.node)) return false;
  return (sends() && rival.sends()) || (receives() && rival.receives());
}

void connection::establish() {
  for (auto* const rival : world_.connections)
    if (competes_with(*rival))
      rival->close({error_kind::unavailable, "link_superseded", "the node opened a newer link"});
  link_peer peer{*other_, side_ == side::dials ? address_ : other_->hello.address};
  carrier_ = uses_caf() ? spawn_link_actor(world_, channel_, std::move(peer), decides())
                        : make_legacy_link(world_, channel_, std::move(peer), side_);
  if (receives()) world_.counts.links_in.fetch_add(1, relaxed);
  channel_.carry(*carrier_);
  observer_.on_established();
  if (side_ == side::accepts) world_.on_visit();
}

bool connection::drain_if_outdated() {
  if (ended_ || !established() || !sends() || !std::exchange(outdated_, false)) return false;
  carrier_->drain({error_kind::unavailable, "certificate_renewed", "reconnecting with the new certificate"});
  return true;
}

void connection::on_ended(const error& why) {
  ended_ = true;
  if (!carrier_) {
    log_failure(why);
    if (side_ == side::dials && is_transport_mismatch(why) && world_.listener) world_.listener->on_refused(why);
    return observer_.on_ended(why);
  }
  if (receives()) world_.counts.links_in.fetch_sub(1, relaxed);
  if (!sends())
    world_.log.say(runtime::note_level::info, "from " + other_->hello.name + " at " + address_, why,
                   std::chrono::steady_clock::now());
  carrier_->on_ended(why);
  observer_.on_ended(why);
  if (sends()) world_.on_parted(other_->hello.node);
}

void connection::log_failure(const error& why) {
  if (why.code == "own_address" || why.code == link_exists().code) return;
  const bool unanswered = side_ == side::dials && why.kind == error_kind::timeout;
  if (!is_loss(why) && !unanswered) world_.counts.handshakes_refused.fetch_add(1, relaxed);
  world_.log.say(runtime::note_level::warning, (side_ == side::dials ? "to " : "from ") + address_, why,
                 std::chrono::steady_clock::now());
}

}  // namespace bv::cluster
