#include "protocols/cluster/doorman.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/cluster/address.hpp"
#include "protocols/cluster/connection.hpp"
#include "protocols/threads/accept_loop.hpp"

namespace bv::cluster {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

constexpr int backlog = 128;

class tcp_doorman final : public doorman {
 public:
  explicit tcp_doorman(asio::io_context& io) : acceptor_(io) {}
  ~tcp_doorman() override { close(); }

  result<void> listen(const std::string& where);
  [[nodiscard]] std::uint16_t port() const override { return port_; }
  void open(link_world& world) override {
    world_ = &world;
    listener_ = acceptor_.release();
    accept_loop_.emplace(
        world.place.io, listener_,
        threads::accept_loop::options{.on_connection = [this](int socket, const auto&) { take(socket); }});
  }
  void tick(instant now) override;
  void close() override;

 private:
  void take(int socket);
  void sweep();
  void make_room();

  tcp::acceptor acceptor_;
  int listener_ = -1;  ///< taken from acceptor_ by open()
  std::optional<threads::accept_loop> accept_loop_;
  std::uint16_t port_ = 0;
  link_world* world_ = nullptr;
  std::vector<std::unique_ptr<connection>> in_;  ///< the longest there first
};

result<void> tcp_doorman::listen(const std::string& where) {
  BV_ASSIGN(auto at, parse_address(where));
  if (at.host == "localhost") at.host = "127.0.0.1";
  error_code why;
  auto number = asio::ip::make_address(at.host, why);
  if (why) {
    // The others know a node by what it listens on: by a name they find it again when all addresses have changed.
    const auto found = tcp::resolver(acceptor_.get_executor()).resolve(at.host, "", tcp::resolver::flags{}, why);
    if (why || found.empty())
      return failure(
          error_kind::invalid, "bad_address",
          "'" + where + "': the listen address must be an IP address or a resolvable host name: " + why.message(),
          where);
    number = found.begin()->endpoint().address();
    for (const auto& one : found)
      if (!number.is_v4() && one.endpoint().address().is_v4()) number = one.endpoint().address();
  }
  const tcp::endpoint place(number, at.port);
  acceptor_.open(place.protocol(), why);
  if (!why) acceptor_.set_option(asio::socket_base::reuse_address(true), why);
  if (!why) acceptor_.non_blocking(true, why);
  if (!why) acceptor_.bind(place, why);
  if (!why) acceptor_.listen(backlog, why);
  if (why)
    return failure(error_kind::unavailable, "listen_failed", "can't listen on " + where + ": " + why.message(), where);
  port_ = acceptor_.local_endpoint(why).port();
  return {};
}

void tcp_doorman::take(int socket) {
  tcp::endpoint from;
  auto size = static_cast<socklen_t>(from.capacity());
  if (::getpeername(socket, from.data(), &size) != 0) return void(::close(socket));  // already reset
  sweep();
  if (in_.size() >= world_->options.connections_max) {
    world_->counts.connections_turned_away.fetch_add(1, relaxed);
    return void(::close(socket));
  }
  make_room();
  world_->before_handshake();
  in_.push_back(
      std::make_unique<connection>(*world_, socket, side::accepts, from.address().to_string(), connection::observer{}));
  in_.back()->start();
}

void tcp_doorman::sweep() {
  std::erase_if(in_, [](const auto& one) { return one->ended(); });
}

/// Strangers don't wait for each other: the one that took longest goes, so that who says nothing keeps
/// nobody out. Of those who were admitted and are about to begin, one goes only if there are no others.
void tcp_doorman::make_room() {
  const auto strangers = std::ranges::count_if(in_, [](const auto& one) { return !one->established(); });
  if (static_cast<std::size_t>(strangers) < world_->options.handshakes_max) return;
  world_->counts.connections_turned_away.fetch_add(1, relaxed);
  auto longest = std::ranges::find_if(in_, [](const auto& one) { return !one->established() && !one->other(); });
  if (longest == in_.end()) longest = std::ranges::find_if(in_, [](const auto& one) { return !one->established(); });
  (*longest)->close({error_kind::overloaded, "too_many_strangers",
                     "more than " + std::to_string(world_->options.handshakes_max) + " handshakes were pending"});
  sweep();
}

void tcp_doorman::tick(instant now) {
  // By index: what a link tells the listener may come back here.
  for (std::size_t i = 0; i < in_.size(); ++i) in_[i]->tick(now);
  sweep();
}

void tcp_doorman::close() {
  error_code ignored;
  acceptor_.close(ignored);
  accept_loop_.reset();
  if (listener_ >= 0) ::close(std::exchange(listener_, -1));
  in_.clear();
}

}  // namespace

result<std::unique_ptr<doorman>> doorman::listen(asio::io_context& io, const std::string& where) {
  auto made = std::make_unique<tcp_doorman>(io);
  BV_TRY(made->listen(where));
  return std::unique_ptr<doorman>(std::move(made));
}

}  // namespace bv::cluster
