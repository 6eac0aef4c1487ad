#include "protocols/cluster/link_actor.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <caf/actor_system.hpp>
#include <caf/io/broker.hpp>
#include <caf/io/middleman.hpp>
#include <caf/send.hpp>
#include <mutex>
#include <optional>
#include <utility>

#include "base/threads/inline_turns.hpp"
#include "protocols/basp/middleman.hpp"
#include "protocols/basp/session.hpp"
#include "protocols/cluster/credit_account.hpp"
#include "protocols/threads/loop_mutex.hpp"

namespace bv::cluster {
namespace {

using meet_atom = caf::atom_constant<caf::atom("meet")>;
using credit_atom = caf::atom_constant<caf::atom("credit")>;
using last_atom = caf::atom_constant<caf::atom("last")>;

/// A batch is closed by the frame that takes it past its aim.
constexpr std::size_t batch_message_bytes_max = runtime::interconnect::frame_bytes_max + 2 * outbox::batch_bytes_aim;
/// The window bounds the frames; the rest is for heartbeats and credit.
constexpr std::size_t output_bytes_max = batch_message_bytes_max + 2 * runtime::interconnect::window_bytes;
/// The shards of a larger batch are run by the workers: the link is busy, and all links share this thread.
constexpr std::size_t inline_frames_max = 4;

class link_actor;

/// Gets a link's queued frames written. Threads: any; it may outlive the link and the event loop.
class frame_sender : public std::enable_shared_from_this<frame_sender> {
 public:
  frame_sender(std::weak_ptr<link_actor> link, std::recursive_mutex& loop_mutex, std::function<void()> wake_loop)
      : link_(std::move(link)), loop_mutex_(loop_mutex), wake_loop_(std::move(wake_loop)) {}

  /// While the link is in the directory. A thread with inline_turns sends after them, so their frames share a write.
  void wake();
  /// The loop is not used after this returns.
  void close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
  }

 private:
  void send_unless_loop_is_busy();

  const std::weak_ptr<link_actor> link_;
  std::recursive_mutex& loop_mutex_;
  const std::function<void()> wake_loop_;
  std::mutex mutex_;
  bool is_closed_ = false;
};

class link_actor final : public caf::io::broker, public carrier, public basp::session_listener {
 public:
  link_actor(caf::actor_config& config, std::shared_ptr<link_world> world, channel* line, link_peer peer)
      : broker(config), world_(std::move(world)), line_(line), peer_(std::move(peer)), box_(world_->make_outbox()) {}

  /// `self` expires when the connection is destroyed.
  void open(const std::shared_ptr<link_actor>& self, basp::role role);

  const char* name() const override { return "link"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

  void on_bytes(bytes_view data) override { session_->receive(data); }
  bytes_view next_write() override { return session_->take_output(); }
  void tick(instant now) override;
  void drain(const error& why) override;
  void reject(const error& why) override {
    if (line_) line_->end(why);
  }
  void on_ended(const error& why) override;

  void on_output() override { line_->wake(); }
  bool take_strings(std::span<const bytes_view> frames) override;
  void on_session_failed(const error& why) override { reject(why); }

 private:
  friend class frame_sender;

  /// A function for any thread that makes the event loop call `member`.
  std::function<void()> on_event_loop(void (link_actor::*member)());
  void meet(const caf::strong_actor_ptr& remote);
  template <class... Values>
  void send_to_peer(Values&&... values) {
    session_->send(remote_, caf::make_message(std::forward<Values>(values)...));
    if (line_) line_->wake();
  }
  void send_frames();
  void send_credit();
  void on_frames(auto& frames);
  void on_credit(std::uint64_t cost);
  void on_last();
  void finish_if_drained();
  void protocol_broken(std::string what) { reject({error_kind::invalid, "protocol_broken", std::move(what)}); }

  const std::shared_ptr<link_world> world_;
  channel* line_;  ///< null once it has ended
  const link_peer peer_;
  std::shared_ptr<outbox> box_;
  std::weak_ptr<link_actor> self_;
  std::shared_ptr<credit_account> credit_;
  std::shared_ptr<frame_sender> sender_;
  std::optional<basp::session> session_;
  caf::actor remote_;
  std::optional<error> reason_;  ///< why the link drains or has ended
  instant deadline_;             ///< for meeting, and later for draining
  bool sent_last_ = false, got_last_ = false;
};

void frame_sender::wake() {
  if (!inline_turns::accepts()) return wake_loop_();
  inline_turns::defer([self = shared_from_this()](std::size_t) {
    self->send_unless_loop_is_busy();
    return std::size_t{0};
  });
}

void frame_sender::send_unless_loop_is_busy() {
  std::unique_lock open(mutex_);
  if (is_closed_) return;
  const std::unique_lock loop(loop_mutex_, std::try_to_lock);
  if (!loop.owns_lock()) return wake_loop_();
  open.unlock();  // sending may end the link; nothing else can while the loop is locked
  if (const auto link = link_.lock(); link && link->line_) link->send_frames();
}

void link_actor::open(const std::shared_ptr<link_actor>& self, basp::role role) {
  self_ = self;
  deadline_ = std::chrono::steady_clock::now() + world_->options.handshake_timeout;
  credit_ = std::make_shared<credit_account>(on_event_loop(&link_actor::send_credit));
  sender_ = std::make_shared<frame_sender>(self_, threads::loop_mutex::of(world_->place.io),
                                           on_event_loop(&link_actor::send_frames));
  session_.emplace(basp::session_options{.own_role = role,
                                         .local_actor = ctrl(),
                                         .peer_node = peer_.node.caf_node,
                                         .message_bytes_max = batch_message_bytes_max,
                                         .output_bytes_max = output_bytes_max},
                   *this);
}

std::function<void()> link_actor::on_event_loop(void (link_actor::*member)()) {
  return [&io = world_->place.io, self = self_, member] {
    boost::asio::post(io, threads::locked(io, [self, member] {
                        const auto actor = self.lock();
                        if (actor && actor->line_) (*actor.*member)();
                      }));
  };
}

void link_actor::on_frames(auto& frames) {
  if (!remote_ || got_last_ || credit_->window_full()) return protocol_broken("the peer sent frames without credit");
  std::optional<inline_turns> turns;
  if (frames.size() <= inline_frames_max) turns.emplace();
  for (auto& frame : frames) {
    bytes owned(std::move(frame));
    auto credit = credit_->lend(cost_of(owned));
    world_->deliver(peer_, std::move(owned), std::move(credit));
  }
  if (turns) turns->run();
}

bool link_actor::take_strings(std::span<const bytes_view> frames) {
  if (!mailbox().blocked()) return false;  // the actor has not handled an earlier message yet
  on_frames(frames);
  return true;
}

caf::behavior link_actor::make_behavior() {
  set_down_handler([this](caf::down_msg&) { quit(); });
  // A later release may add messages.
  set_default_handler([](caf::scheduled_actor*, caf::message_view&) -> caf::result<caf::message> {
    return caf::delegated<caf::message>{};
  });
  return {
      // Without an atom, because CAF looks up the type of each value by name.
      [this](std::vector<std::string>& frames) { on_frames(frames); },
      // BASP's response to a client.
      [this](const caf::node_id&, const caf::strong_actor_ptr& server, const std::set<std::string>&) {
        if (server) send(caf::actor_cast<caf::actor>(server), meet_atom::value);
        meet(server);
      },
      [this](meet_atom) { meet(current_sender()); },
      [this](credit_atom, std::uint64_t cost) { on_credit(cost); },
      [this](last_atom) { on_last(); },
  };
}

void link_actor::meet(const caf::strong_actor_ptr& remote) {
  if (!line_) return;
  if (!remote || remote_) return protocol_broken("the peer did not present exactly one link actor");
  remote_ = caf::actor_cast<caf::actor>(remote);
  monitor(remote_);
  world_->link_up(peer_, {box_, [sender = sender_] { sender->wake(); }, "caf"});
}

void link_actor::send_frames() {
  for (auto batch = box_->take(); !batch.empty(); batch = box_->take()) {
    world_->count_sent(batch);
    send_to_peer(std::move(batch));
  }
  if (!reason_ || !box_->empty() || std::exchange(sent_last_, true)) return;
  send_to_peer(last_atom::value);
  finish_if_drained();
}

void link_actor::send_credit() { send_to_peer(credit_atom::value, std::uint64_t{credit_->collect()}); }

void link_actor::on_credit(std::uint64_t cost) {
  if (!box_->release(cost)) return protocol_broken("the peer returned more credit than it had");
  if (line_) send_frames();
}

void link_actor::drain(const error& why) {
  if (!remote_) return reject(why);
  if (reason_) return;
  reason_ = why;
  deadline_ = std::chrono::steady_clock::now() + world_->options.linger_timeout;
  world_->link_down(peer_, box_.get(), why);
  send_frames();
}

void link_actor::on_last() {
  got_last_ = true;
  drain({error_kind::unavailable, "certificate_renewed", "the peer is reconnecting with a new certificate"});
  finish_if_drained();
}

void link_actor::finish_if_drained() {
  if (sent_last_ && got_last_ && line_) line_->finish(*reason_);
}

void link_actor::tick(instant now) {
  if (now < deadline_) return;
  if (reason_) return reject(*reason_);
  if (!remote_) reject({error_kind::timeout, "handshake_timeout", "the peer did not complete BASP's handshake"});
}

void link_actor::on_ended(const error& why) {
  line_ = nullptr;
  if (!reason_) reason_ = why;
  box_->close();
  credit_->close();
  sender_->close();
  session_->close();  // BASP then ends its proxy of the remote actor, and the monitor fires
  if (remote_ || getf(is_shutting_down_flag | is_terminated_flag)) return;
  if (world_->listener)
    world_->log.say(runtime::note_level::warning, "to " + peer_.address, why, std::chrono::steady_clock::now());
  caf::anon_send_exit(caf::actor_cast<caf::actor>(ctrl()), caf::exit_reason::user_shutdown);
}

void link_actor::on_exit() {
  reject({error_kind::unavailable, "link_ended", "the actor at one end of the link has ended"});
  world_->link_down(peer_, box_.get(), *reason_);
  // BASP keeps a reference to the actor that it published last.
  remote_ = nullptr;
  box_.reset();
  session_.reset();
}

}  // namespace

std::shared_ptr<carrier> spawn_link_actor(link_world& world, channel& line, link_peer peer, bool is_server) {
  caf::actor_config config(&world.system.middleman().backend());
  auto handle = world.system.spawn_class<link_actor, caf::no_spawn_options>(config, world.shared_from_this(), &line,
                                                                            std::move(peer));
  // The handle owns the actor; this pointer shares the handle.
  auto* const actor = caf::actor_cast<link_actor*>(handle);
  const std::shared_ptr<link_actor> shared(actor, [handle](link_actor*) mutable { handle = nullptr; });
  actor->open(shared, is_server ? basp::role::server : basp::role::client);
  return shared;
}

}  // namespace bv::cluster
