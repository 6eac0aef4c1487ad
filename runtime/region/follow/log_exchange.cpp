#include "runtime/region/follow/log_exchange.hpp"

#include <atomic>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <mutex>
#include <optional>
#include <utility>
#include <variant>

#include "base/assert.hpp"
#include "runtime/log/yielding_actor.hpp"
#include "runtime/node/node.hpp"
#include "runtime/region/follow/follower.hpp"
#include "runtime/region/follow/forwarding_gateway.hpp"
#include "runtime/remote_log/source.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime::region {
namespace {

namespace log_frames = remote_log::frames;

/// Yields after each action, because one may read a page of the log from the disk.
class exchange_actor final : public yielding_actor {
 public:
  exchange_actor(caf::actor_config& config, std::shared_ptr<std::atomic<bool>> stopping)
      : yielding_actor(config), stopping_(std::move(stopping)) {}

  caf::behavior make_behavior() override {
    return {[this](const run_action& mail) {
      if (!*stopping_) mail.action();
      give_way();
    }};
  }

 private:
  const std::shared_ptr<std::atomic<bool>> stopping_;
};

}  // namespace

struct log_exchange::parts {
  /// Shorter than the gap between two ticks that `standstill` takes for a pause.
  static constexpr duration forwarder_tick_interval = std::chrono::milliseconds{100};

  parts(caf::actor_system& actors, node& served, const clock& wall, exchange_options chosen);

  [[nodiscard]] timestamp now() const {
    return {std::chrono::duration_cast<duration>(system.clock().now().time_since_epoch()).count()};
  }
  bool send(node_id to, const log_frames::content& content);
  void start();
  void tick_forwarder();
  void update_forwarder();
  void publish();
  void receive(node_id from, bytes_view frame);
  [[nodiscard]] response_handler responder(node_id to);

  void on_content(node_id from, const log_frames::open& frame) { serving->on_frame(from, frame); }
  void on_content(node_id from, const log_frames::credit& frame) { serving->on_frame(from, frame); }
  void on_content(node_id from, const log_frames::close& frame) { serving->on_frame(from, frame); }
  void on_content(node_id from, log_frames::update frame) {
    if (following) following->reader().on_frame(from, std::move(frame));
  }
  void on_content(node_id from, const log_frames::ended& frame) {
    if (following) following->reader().on_frame(from, frame);
  }
  void on_content(node_id from, log_frames::forwarded_command frame) {
    execute_forwarded(local.entities(), std::move(frame), time.now(), responder(from));
  }
  void on_content(node_id from, const log_frames::forwarded_view& frame) {
    execute_forwarded(local.entities(), frame, time.now(), responder(from));
  }
  void on_content(node_id from, log_frames::response frame) {
    if (forwarder) forwarder->on_response(from, std::move(frame));
  }

  caf::actor_system& system;
  node& local;
  const clock& time;
  const exchange_options options;
  const std::shared_ptr<std::atomic<bool>> stopping = std::make_shared<std::atomic<bool>>(false);
  const caf::actor actor;
  remote_log::host host;
  std::optional<forwarding_gateway> forwarder;
  std::atomic<std::uint64_t> sent_bytes{0}, received_bytes{0};
  std::atomic<std::uint32_t> streams_served{0};

  // Only the actor uses these.
  std::optional<remote_log::source> serving;  ///< set by start()
  std::optional<follower> following;
  std::vector<follow_peer> peers;
  bool detached = false;
  std::uint64_t verified_restore = 0;  ///< as the forwarder knows it

  mutable std::mutex mutex;  ///< guards the members below
  follow_status published;
  std::optional<timestamp> published_as_of;
};

log_exchange::parts::parts(caf::actor_system& actors, node& served, const clock& wall, exchange_options chosen)
    : system(actors),
      local(served),
      time(wall),
      options(std::move(chosen)),
      actor(actors.spawn<exchange_actor>(stopping)) {
  host.send = [this](node_id to, const log_frames::content& content) { return send(to, content); };
  host.now = [this] { return now(); };
  host.post = [weak = caf::actor_cast<caf::weak_actor_ptr>(actor)](duration delay, std::function<void()> action) {
    const auto alive = caf::actor_cast<caf::actor>(weak);
    if (alive && delay > duration::zero())
      caf::delayed_anon_send(alive, delay, run_action{std::move(action)});
    else if (alive)
      caf::anon_send(alive, run_action{std::move(action)});
  };
  auto* const copy = local.mirrored();
  if (!copy) return;
  published.state = follow_state::no_source;
  forwarder.emplace(local.entities(), *copy, time, host.send, options);
}

bool log_exchange::parts::send(node_id to, const log_frames::content& content) {
  auto frame = log_frames::encode(content);
  const auto size_bytes = frame.size();
  if (!options.send(to, std::move(frame))) return false;
  sent_bytes += size_bytes;
  return true;
}

void log_exchange::parts::start() {
  BV_ASSERT(!serving, "the log exchange is started twice");
  auto* const copy = local.mirrored();
  if (!copy) {
    serving.emplace(local.source(), host);
    return;
  }
  following.emplace(*copy, host,
                    follower::settings{.name = options.name,
                                       .first_stream = options.seed,
                                       .notes = options.notes,
                                       .changed = [this] { publish(); },
                                       .applied = [this] { serving->request_cut(); }});
  serving.emplace(local.source(), host, [this] { return following->reader().as_of(); });
  following->detach(detached);
  following->set_peers(peers);
  update_forwarder();
  following->start();
  tick_forwarder();
}

void log_exchange::parts::tick_forwarder() {
  forwarder->tick();
  host.post(forwarder_tick_interval, [this] { tick_forwarder(); });
}

/// A restored primary gets no writes before its log is known to continue this node's.
void log_exchange::parts::update_forwarder() {
  BV_ASSERT(following->verified_restore() >= verified_restore, "a verified restore is forgotten");
  verified_restore = following->verified_restore();
  auto writable = peers;
  for (auto& candidate : writable) candidate.ready = candidate.ready && candidate.restore_epoch <= verified_restore;
  forwarder->set_peers(writable);
}

void log_exchange::parts::publish() {
  if (following->verified_restore() != verified_restore) update_forwarder();
  auto current = following->status();
  const bool has_stopped = current.state == follow_state::diverged || current.state == follow_state::failed;
  forwarder->set_stopped(has_stopped ? current.problem : std::nullopt);
  const std::lock_guard lock(mutex);
  published = std::move(current);
  published_as_of = following->reader().as_of();
}

void log_exchange::parts::receive(node_id from, bytes_view frame) {
  received_bytes += frame.size();
  if (!serving) return;
  log_frames::content content;
  if (const auto decoded = log_frames::decode(frame, content); !decoded)
    return options.notes({note_level::warning, "ignored a frame of the remote log: " + describe(decoded.error())});
  std::visit([this, from](auto& member) { on_content(from, std::move(member)); }, content);
  streams_served = static_cast<std::uint32_t>(serving->stream_count());
}

response_handler log_exchange::parts::responder(node_id to) {
  return [this, to, post = host.post](log_frames::response response) {
    post({}, [this, to, response = std::move(response)]() mutable {
      if (!std::holds_alternative<frames::failure>(response.outcome)) serving->hurry();
      send(to, std::move(response));
    });
  };
}

log_exchange::log_exchange(caf::actor_system& system, node& local, const clock& time, exchange_options options)
    : parts_(std::make_unique<parts>(system, local, time, std::move(options))) {}

log_exchange::~log_exchange() {
  if (!parts_->stopping->exchange(true)) caf::anon_send_exit(parts_->actor, caf::exit_reason::kill);
}

void log_exchange::start() {
  parts_->host.post({}, [p = parts_.get()] { p->start(); });
}

void log_exchange::stop(std::function<void()> stopped) {
  *parts_->stopping = true;
  if (parts_->forwarder) parts_->forwarder->close();
  const auto actor = parts_->actor;
  caf::anon_send_exit(actor, caf::exit_reason::kill);
  actor->attach_functor([stopped = std::move(stopped)] { stopped(); });
}

void log_exchange::on_frame(node_id from, bytes frame, frame_credit credit) {
  parts_->host.post(
      {}, [p = parts_.get(), from, frame = std::move(frame), credit = std::move(credit)] { p->receive(from, frame); });
}

void log_exchange::on_link_down(node_id peer) {
  parts_->host.post({}, [p = parts_.get(), peer] {
    if (p->forwarder) p->forwarder->on_link_down(peer);
    if (p->following) p->following->reader().on_link_down(peer);
    if (!p->serving) return;
    p->serving->on_link_down(peer);
    p->streams_served = static_cast<std::uint32_t>(p->serving->stream_count());
  });
}

void log_exchange::on_clock_reading(node_id peer, timestamp sent_at) {
  if (parts_->forwarder) parts_->forwarder->on_clock_reading(peer, sent_at);
}

void log_exchange::set_peers(std::vector<follow_peer> peers) {
  if (!parts_->forwarder) return;
  parts_->host.post({}, [p = parts_.get(), peers = std::move(peers)] {
    p->peers = peers;
    if (!p->following) return;
    p->update_forwarder();
    p->following->set_peers(peers);
  });
}

void log_exchange::detach(bool detached) {
  parts_->host.post({}, [p = parts_.get(), detached] {
    p->detached = detached;
    if (p->following) p->following->detach(detached);
  });
}

follow_status log_exchange::status() const {
  const std::lock_guard lock(parts_->mutex);
  auto current = parts_->published;
  if (const auto as_of = parts_->published_as_of) current.lag = std::max(parts_->now() - *as_of, duration::zero());
  current.sent_bytes = parts_->sent_bytes;
  current.received_bytes = parts_->received_bytes;
  current.streams_served = parts_->streams_served;
  return current;
}

gateway& log_exchange::forwarding() {
  if (parts_->forwarder) return *parts_->forwarder;
  return parts_->local.entities();
}

}  // namespace bv::runtime::region
