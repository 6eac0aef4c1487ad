#include "protocols/cluster/dialed_link.hpp"

#include <algorithm>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "base/backoff.hpp"
#include "protocols/cluster/address.hpp"
#include "protocols/cluster/connection.hpp"
#include "protocols/threads/loop_mutex.hpp"

namespace bv::cluster {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using runtime::note_level;

class tcp_dialed_link final : public dialed_link, public std::enable_shared_from_this<tcp_dialed_link> {
 public:
  tcp_dialed_link(link_world& world, std::string address)
      : world_(world), resolver_(world.place.io), socket_(world.place.io), timer_(world.place.io) {
    status_.address = std::move(address);
  }

  void dial();

  void list(bool wanted) override;
  void tick(instant now) override;
  void parted(runtime::node_id node) override;
  void hurry() override;
  void stop() override;
  [[nodiscard]] bool over() const override {
    return !wanted_ && status_.state != dial_state::up && status_.state != dial_state::dialing;
  }
  [[nodiscard]] const dialed_status& status() const override { return status_; }

 private:
  template <class Handle>
  auto of_this_attempt(Handle handle);
  void resolve(const host_port& where);
  void connect(std::vector<tcp::endpoint> places);
  void connected();
  void on_established();
  void on_ended(const error& why);
  void note_peer();
  void failed(const error& why);
  void dial_after(duration pause);
  duration next_pause();

  link_world& world_;
  tcp::resolver resolver_;
  tcp::socket socket_;
  asio::steady_timer timer_;
  std::unique_ptr<connection> connection_;
  dialed_status status_;
  bool wanted_ = true, connecting_ = false;
  std::uint64_t attempt_ = 0;  ///< answers to earlier ones don't count
  instant connect_until_, up_since_;
  duration backoff_{};
};

template <class Handle>
auto tcp_dialed_link::of_this_attempt(Handle handle) {
  auto& mutex = threads::loop_mutex::of(world_.place.io);
  return [&mutex, self = shared_from_this(), attempt = attempt_, handle](const error_code& why, auto&&... what) {
    const std::lock_guard lock(mutex);
    if (attempt == self->attempt_) handle(*self, why, what...);
  };
}

void tcp_dialed_link::dial() {
  ++attempt_;
  if (!wanted_) {
    status_.state = dial_state::waiting;
    return;
  }
  status_.state = dial_state::dialing;
  connection_.reset();
  const auto where = parse_address(status_.address);
  if (!where) return failed(where.error());
  connecting_ = true;
  connect_until_ = std::chrono::steady_clock::now() + world_.options.handshake_timeout;
  error_code no_number;
  const auto number = asio::ip::make_address(where->host, no_number);
  no_number ? resolve(*where) : connect({{number, where->port}});
}

void tcp_dialed_link::resolve(const host_port& where) {
  resolver_.async_resolve(
      where.host, std::to_string(where.port), of_this_attempt([](auto& self, const error_code& why, const auto& found) {
        if (why)
          return self.failed(
              {error_kind::unavailable, "name_not_resolved", "cannot resolve the host name: " + why.message()});
        std::vector<tcp::endpoint> places;
        for (const auto& one : found) places.push_back(one.endpoint());
        self.connect(std::move(places));
      }));
}

void tcp_dialed_link::connect(std::vector<tcp::endpoint> places) {
  asio::async_connect(
      socket_, places, of_this_attempt([](auto& self, const error_code& why, const auto&) {
        if (why) return self.failed({error_kind::unavailable, "connect_failed", "can't connect: " + why.message()});
        self.connected();
      }));
}

void tcp_dialed_link::connected() {
  connecting_ = false;
  error_code why;
  const int socket = socket_.release(why);
  if (why) return failed({error_kind::internal, "connect_failed", "can't take the socket: " + why.message()});
  world_.before_handshake();
  connection_ = std::make_unique<connection>(
      world_, socket, side::dials, status_.address,
      connection::observer{[this] { on_established(); }, [this](const error& reason) { on_ended(reason); }});
  connection_->start();
}

void tcp_dialed_link::note_peer() {
  status_.node = connection_->other()->hello.node;
  status_.name = connection_->other()->hello.name;
  status_.last_error.clear();
}

void tcp_dialed_link::on_established() {
  note_peer();
  status_.state = dial_state::up;
  up_since_ = std::chrono::steady_clock::now();
}

void tcp_dialed_link::on_ended(const error& why) {
  const auto& how = world_.options;
  if (why.code == "own_address") {
    ++attempt_;
    status_.state = dial_state::own;
  } else if (why.code == "link_exists" && connection_->other()) {
    note_peer();
    // Without a link at this end, the other connection is not ready yet, or the peer has not noticed its end.
    dial_after(world_.directory.has(status_.node) ? how.spare_retry : next_pause());
    status_.state = dial_state::spare;
  } else {
    status_.last_error = why.code + ": " + why.message;
    const bool lasted = connection_->established() && std::chrono::steady_clock::now() - up_since_ >= how.backoff_max;
    if (lasted) backoff_ = {};
    dial_after(why.code == "certificate_renewed" ? milliseconds(0) : next_pause());
  }
}

/// No connection was made.
void tcp_dialed_link::failed(const error& why) {
  connecting_ = false;
  error_code ignored;
  socket_.close(ignored);
  resolver_.cancel();
  status_.last_error = why.code + ": " + why.message;
  world_.log.say(note_level::warning, "to " + status_.address, why, std::chrono::steady_clock::now());
  dial_after(next_pause());
}

duration tcp_dialed_link::next_pause() {
  backoff_ = backoff{world_.options.backoff_min, world_.options.backoff_max}.next(backoff_);
  return jittered(backoff_, world_.random.next());
}

void tcp_dialed_link::dial_after(duration pause) {
  ++attempt_;
  status_.state = dial_state::waiting;
  timer_.expires_after(pause);
  timer_.async_wait(of_this_attempt([](auto& self, const error_code& why) {
    if (!why) self.dial();
  }));
}

void tcp_dialed_link::list(bool wanted) {
  if (std::exchange(wanted_, wanted) == wanted) return;
  const bool idle = status_.state == dial_state::waiting || status_.state == dial_state::spare;
  if (wanted && idle) dial();
}

void tcp_dialed_link::parted(runtime::node_id node) {
  if (status_.state == dial_state::spare && status_.node == node) dial_after(milliseconds(0));
}

/// Not after a link or a handshake has failed: two nodes would hurry each other without a pause.
void tcp_dialed_link::hurry() {
  if (status_.state == dial_state::waiting && !connection_) dial_after(milliseconds(0));
}

void tcp_dialed_link::tick(instant now) {
  const auto& how = world_.options;
  if (connecting_ && now >= connect_until_)
    return failed({error_kind::timeout, "connect_timeout",
                   "no connection within " + std::to_string(how.handshake_timeout.count()) + " ms"});
  if (connection_) connection_->tick(now);
}

void tcp_dialed_link::stop() {
  ++attempt_;
  error_code ignored;
  socket_.close(ignored);
  resolver_.cancel();
  timer_.cancel();
  connection_.reset();
}

}  // namespace

std::shared_ptr<dialed_link> dial(link_world& world, std::string address) {
  const auto made = std::make_shared<tcp_dialed_link>(world, std::move(address));
  made->dial();
  return made;
}

}  // namespace bv::cluster
