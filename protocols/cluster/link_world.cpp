#include "protocols/cluster/link_world.hpp"

#include <openssl/rand.h>

#include <utility>

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "protocols/basp/middleman.hpp"

namespace bv::cluster {
namespace {

std::uint64_t draw() {
  std::uint64_t number = 0;
  const bool drawn = RAND_bytes(reinterpret_cast<unsigned char*>(&number), sizeof number) == 1;
  BV_ASSERT(drawn, "the machine has randomness");
  return number;
}

std::string link_name(const link_peer& peer) { return "link to " + peer.node.hello.name + " at " + peer.address; }

}  // namespace

link_world::link_world(caf::actor_system& actors, link_options how, runtime::note_handler notes)
    : system(actors),
      options(std::move(how)),
      place{basp::io_of(actors), options, counts},
      self{.hello = {},
           .instance = draw(),
           .meaning = options.meanings.empty() ? 0 : hash64(options.meanings),
           .meanings = {},
           .caf_node = options.offers_caf ? basp::encoded_node_id(actors) : bytes(),
           .apps = options.apps},
      log(std::move(notes), options.same_note_after),
      random(draw()) {}

std::shared_ptr<outbox> link_world::make_outbox() const {
  return std::make_shared<outbox>(options.queue_bytes_max, options.queue_frames_max);
}

result<introduction> link_world::meet(bytes_view hello, const certificate_facts* certificate) const {
  BV_ASSIGN(auto other, decode_hello(hello));
  BV_TRY(check_introduction(other, self, certificate, options.certificates ? options.certificates->role : node_role));
  BV_TRY(listener->admit(other.hello));
  BV_TRY(check_meanings(other, self, options.meanings));
  other.meanings = {};
  return other;
}

void link_world::link_up(const link_peer& peer, route to) {
  // The monitor of a link that was just replaced may not have fired yet.
  link_down(peer, nullptr, {error_kind::unavailable, "link_superseded", "the node opened a newer link"});
  counts.links_up.fetch_add(1, relaxed);
  counts.links_made.fetch_add(1, relaxed);
  log.say(runtime::note_level::info, link_name(peer) + " is up (" + std::string(to.transport) + ")");
  if (options.on_peer) options.on_peer(peer.node.hello.name, peer.node.apps, true);
  directory.add(peer.node.hello.node, std::move(to));
  listener->on_link_up(peer.node.hello);
}

void link_world::link_down(const link_peer& peer, const outbox* box, const error& why) {
  if (!directory.remove(peer.node.hello.node, box)) return;
  counts.links_up.fetch_sub(1, relaxed);
  counts.links_lost.fetch_add(1, relaxed);
  log.say(runtime::note_level::warning, link_name(peer), why, std::chrono::steady_clock::now());
  if (options.on_peer) options.on_peer(peer.node.hello.name, peer.node.apps, false);
  listener->on_link_down(peer.node.hello.node);
}

void link_world::count_sent(const std::vector<bytes>& batch) {
  std::size_t size = 0;
  for (const auto& frame : batch) size += frame.size();
  counts.frames_sent.fetch_add(batch.size(), relaxed);
  counts.bytes_sent.fetch_add(size, relaxed);
}

void link_world::deliver(const link_peer& from, bytes frame, runtime::frame_credit credit) {
  counts.frames_received.fetch_add(1, relaxed);
  counts.bytes_received.fetch_add(frame.size(), relaxed);
  if (listener) listener->on_frame(from.node.hello.node, std::move(frame), std::move(credit));
}

}  // namespace bv::cluster
