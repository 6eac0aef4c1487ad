#include "protocols/cluster/links.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <future>
#include <mutex>
#include <utility>

#include "base/assert.hpp"
#include "protocols/cluster/certificate_watch.hpp"
#include "protocols/cluster/connection.hpp"
#include "protocols/cluster/dialed_link.hpp"
#include "protocols/cluster/doorman.hpp"
#include "protocols/threads/loop_mutex.hpp"

namespace bv::cluster {
namespace {

namespace asio = boost::asio;

constexpr milliseconds tick_min{5}, tick_max{250};

/// Often enough that a timeout comes at most a quarter late.
milliseconds tick_of(const link_options& how) {
  const auto shortest = std::min({how.ping_interval * 2, how.link_timeout, how.handshake_timeout, how.linger_timeout});
  return std::clamp(shortest / 4, tick_min, tick_max);
}

}  // namespace

/// The event loop outlives the links, so its handlers share the parts and check `ended`.
struct links::parts : std::enable_shared_from_this<parts> {
  explicit parts(std::shared_ptr<link_world> shared)
      : world(std::move(shared)), watch(*world), tick_timer(world->place.io) {
    world->before_handshake = [this] { watch.before_handshake(std::chrono::steady_clock::now()); };
    world->on_parted = [this](runtime::node_id node) {
      for (const auto& one : dialed) one->parted(node);
    };
    world->on_visit = [this] { std::ranges::for_each(dialed, &dialed_link::hurry); };
  }

  const std::shared_ptr<link_world> world;
  certificate_watch watch;
  asio::steady_timer tick_timer;
  std::unique_ptr<doorman> door;
  std::vector<std::shared_ptr<dialed_link>> dialed;
  bool ended = false;                     ///< io thread
  bool started = false, stopped = false;  ///< the owner's thread

  mutable std::mutex guard;
  std::vector<dialed_status> last_seen;

  /// Calls `job` with the parts on the io thread, unless they have ended by then.
  template <class Job>
  void post(Job job) {
    auto& io = world->place.io;
    asio::post(io, threads::locked(io, [self = shared_from_this(), job = std::move(job)] {
                 if (!self->ended) job(*self);
               }));
  }
  void tick();
  void connect(const std::vector<std::string>& addresses);
  void end();
};

void links::parts::tick() {
  const auto now = std::chrono::steady_clock::now();
  watch.tick(now);
  door->tick(now);
  for (const auto& one : dialed) one->tick(now);
  std::erase_if(dialed, [](const auto& one) {
    if (!one->over()) return false;
    one->stop();
    return true;
  });
  tick_timer.expires_after(tick_of(world->options));
  tick_timer.async_wait(threads::locked(world->place.io, [self = shared_from_this()](const boost::system::error_code&) {
    if (!self->ended) self->tick();
  }));
  std::vector<dialed_status> seen;
  for (const auto& one : dialed) seen.push_back(one->status());
  const std::lock_guard lock(guard);
  last_seen = std::move(seen);
}

void links::parts::connect(const std::vector<std::string>& addresses) {
  for (const auto& one : dialed) one->list(std::ranges::find(addresses, one->status().address) != addresses.end());
  for (const auto& address : addresses) {
    const auto known = [&](const auto& one) { return one->status().address == address; };
    if (std::ranges::none_of(dialed, known)) dialed.push_back(dial(*world, address));
  }
}

void links::parts::end() {
  ended = true;
  world->listener = nullptr;
  world->directory.clear();
  tick_timer.cancel();
  door->close();
  for (const auto& one : dialed) one->stop();
  dialed.clear();
}

links::links(std::shared_ptr<parts> made) : parts_(std::move(made)) {}
links::~links() { stop(); }

result<std::unique_ptr<links>> links::open(caf::actor_system& system, const link_options& options,
                                           runtime::note_handler notes) {
  if (!options.certificates && !options.insecure)
    return failure(error_kind::invalid, "certificates_missing",
                   "cluster links need certificates, unless they are configured as insecure");
  if (options.certificates && options.insecure)
    return failure(error_kind::invalid, "certificates_needless",
                   "cluster links cannot both be insecure and have certificates");
  const auto world = std::make_shared<link_world>(system, options, std::move(notes));
  if (options.certificates) {
    BV_ASSIGN(world->proofs, credentials::load(*options.certificates));
    if (!options.name.empty()) BV_TRY(world->proofs->require_name(options.name));
  }
  auto made = std::make_shared<parts>(world);
  BV_ASSIGN(made->door, doorman::listen(world->place.io, options.listen));
  return std::unique_ptr<links>(new links(std::move(made)));
}

std::uint16_t links::port() const { return parts_->door->port(); }

result<void> links::start(const runtime::node_hello& self, runtime::interconnect_listener& to) {
  auto& world = *parts_->world;
  BV_ASSERT(!parts_->started && !parts_->stopped, "links are started once");
  if (world.proofs) BV_TRY(world.proofs->require_name(self.name));
  parts_->started = true;
  if (world.options.insecure)
    world.log.say(runtime::note_level::warning, "links between nodes are insecure: any client that can reach port " +
                                                    std::to_string(port()) + " can impersonate a node");
  parts_->post([self, &to](parts& p) {
    p.world->self.hello = self;
    p.world->listener = &to;
    p.door->open(*p.world);
    p.tick();
  });
  return {};
}

void links::announce(const runtime::node_hello& self) {
  parts_->post([self](parts& p) { p.world->self.hello = self; });
}

void links::connect(std::vector<std::string> addresses) {
  BV_ASSERT(parts_->started, "links are started before they dial");
  parts_->post([addresses = std::move(addresses)](parts& p) { p.connect(addresses); });
}

bool links::dials(runtime::node_id other) const {
  const std::lock_guard lock(parts_->guard);
  return std::ranges::find(parts_->last_seen, other, &dialed_status::node) != parts_->last_seen.end();
}

void links::disconnect(runtime::node_id other) {
  parts_->post([other](parts& p) {
    for (auto* const one : p.world->connections)
      if (one->is_with(other)) one->close({error_kind::unavailable, "disconnected", "this node closed the link"});
  });
}

bool links::send(runtime::node_id to, bytes frame) {
  if (parts_->world->directory.send(to, std::move(frame))) return true;
  parts_->world->counts.frames_refused.fetch_add(1, relaxed);
  return false;
}

bool links::send_ephemeral(runtime::node_id to, bytes frame) {
  return parts_->world->directory.send(to, std::move(frame), frame_priority::ephemeral);
}

std::string_view links::transport(runtime::node_id to) const { return parts_->world->directory.transport(to); }

void links::stop() {
  if (std::exchange(parts_->stopped, true)) return;
  const auto ended = std::make_shared<std::promise<void>>();
  parts_->post([ended](parts& p) {
    p.end();
    ended->set_value();
  });
  ended->get_future().wait();
}

link_status links::status() const {
  link_status now{counts(), {}};
  const std::lock_guard lock(parts_->guard);
  now.dialed = parts_->last_seen;
  return now;
}

link_counts links::counts() const { return read_counts(parts_->world->counts); }

}  // namespace bv::cluster
