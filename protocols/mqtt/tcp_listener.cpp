#include "protocols/mqtt/tcp_listener.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <bit>

#include "protocols/edge/addresses.hpp"
#include "protocols/edge/descriptors.hpp"
#include "protocols/edge/door/throttle.hpp"
#include "protocols/http/core/client_socket.hpp"
#include "protocols/mqtt/authenticator.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t idle_read_bytes = 128, busy_read_bytes_min = 1024, busy_read_bytes = std::size_t{64} << 10U;
/// For a closed connection's last packets to leave, and for its client to close too.
constexpr std::chrono::seconds linger_time{2};
constexpr int accepted_at_once_max = 256;

/// `Client` is a connection on the server's thread, or its proxy on another loop.
template <class Client>
class tcp_transport final : public transport, public std::enable_shared_from_this<tcp_transport<Client>> {
 public:
  tcp_transport(boost::asio::io_context& io, int socket, openssl::session tls)
      : io_(io), socket_(io, socket, std::move(tls)) {}

  void start(server_thread& home, peer from, edge::lease place) {
    home_ = &home;
    home.add(this->shared_from_this(), std::move(place));
    from.proof = transport_proof{[this] { return socket_.certified(); }};
    client_.emplace(home.host(), std::move(from), [this] { advance(); });
    read();
  }

  /// It keeps itself alive until it is aborted.
  void start(std::shared_ptr<socket_loop::channel> channel) {
    client_.emplace(
        std::move(channel), [this] { return socket_.certified(); }, [this] { advance(); },
        [self = this->shared_from_this()] { self->abort(); });
    advance();
  }

  void abort() override {
    if (!client_) return;
    const auto self = this->shared_from_this();
    linger_.reset();
    socket_.close();
    client_.reset();
    if (home_) home_->remove(self);
  }

 private:
  void advance() {
    write();
    if (client_->closed() && !linger_) abort_after(linger_time);
    if (client_->closed() && !blocked_) finish();
    if (!reading_ && !input_ended_ && (client_->closed() || client_->wants_input())) read();
  }

  /// Closing a socket that has unread input resets it, and the client might lose its last packets.
  void finish() {
    if (!std::exchange(finished_, true)) socket_.end_writing();
    if (input_ended_) abort_after({});
  }

  void abort_after(duration delay) {
    linger_ = std::make_unique<boost::asio::steady_timer>(io_, delay);
    linger_->async_wait([self = this->shared_from_this()](const boost::system::error_code& cancelled) {
      if (!cancelled) self->abort();
    });
  }

  void read() {
    const auto wanted = std::bit_ceil(2 * last_read_bytes_);
    const auto size = wanted < busy_read_bytes_min ? idle_read_bytes : std::min(wanted, busy_read_bytes);
    if (buffer_.size() != size) bytes(size, '\0').swap(buffer_);
    reading_ = true;
    socket_.read(buffer_, [self = this->shared_from_this()](std::size_t count) { self->on_read(count); });
  }

  void on_read(std::size_t count) {
    if (!client_) return;
    reading_ = false;
    last_read_bytes_ = count == buffer_.size() ? 8 * count : count;
    input_ended_ = count == 0;
    input_ended_ ? client_->end_input() : client_->receive({buffer_.data(), count});
    // A connection asks for more when it has processed the input. A proxy collects it meanwhile.
    if (!home_ || (client_->closed() && finished_)) advance();
  }

  void write() {
    while (!blocked_ && !finished_) {
      if (sent_bytes_ == sending_.size()) {
        sent_bytes_ = 0;
        client_->take_output(sending_);
        if (sending_.empty()) return;
      }
      // After a failed write, the packets that have arrived are still processed.
      const auto rest = bytes_view(sending_).substr(sent_bytes_);
      const auto count = socket_.write(rest).value_or(rest.size());
      sent_bytes_ += count;
      blocked_ = count == 0;
      if (blocked_)
        socket_.when_writable([self = this->shared_from_this()](bool writable) {
          self->blocked_ = false;
          writable && self->client_ ? self->advance() : self->abort();
        });
    }
  }

  boost::asio::io_context& io_;
  server_thread* home_ = nullptr;  ///< null on another loop
  http::client_socket socket_;
  std::optional<Client> client_;
  std::unique_ptr<boost::asio::steady_timer> linger_;
  bytes buffer_, sending_;
  std::size_t last_read_bytes_ = 0, sent_bytes_ = 0;
  bool reading_ = false, blocked_ = false, input_ended_ = false, finished_ = false;
};

}  // namespace

tcp_listener::tcp_listener(server_thread& home, std::vector<socket_loop*> loops, edge::listening_socket socket,
                           std::shared_ptr<tls::server_certificate> certificate, edge::server_watch* watch)
    : home_(home),
      loops_(std::move(loops)),
      socket_(std::move(socket)),
      certificate_(std::move(certificate)),
      watch_(watch),
      acceptor_(home.io(), socket_.get(),
                {accepted_at_once_max, std::bind_front(&tcp_listener::on_connection, this), [watch] {
                   if (watch) watch->out_of_descriptors();
                   return true;
                 }}) {}

void tcp_listener::on_connection(int socket, const sockaddr_storage& from) {
  const auto left = edge::descriptors_left(socket);
  const bool scarce = left < edge::descriptors_kept;
  if (scarce && watch_) watch_->out_of_descriptors();
  auto address = edge::address_text(from);
  auto place = home_.admit(address, scarce ? 0 : left - edge::descriptors_kept + 1);
  if (!place) {
    ::close(socket);
    return;
  }
  const int enabled = 1;
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &enabled, sizeof enabled);  // for clients without a keep-alive
  peer client{.address = address, .prefix = edge::throttle::party_at(address)};
  auto tls = certificate_ ? certificate_->accept() : nullptr;
  auto* const loop = loops_[accepted_++ % loops_.size()];
  if (!loop)
    return std::make_shared<tcp_transport<connection>>(home_.io(), socket, std::move(tls))
        ->start(home_, std::move(client), *std::move(place));
  boost::asio::post(loop->io(),
                    [remote = std::make_shared<tcp_transport<socket_loop::proxy>>(loop->io(), socket, std::move(tls)),
                     channel = loop->open(std::move(client), *std::move(place))] { remote->start(channel); });
}

}  // namespace bv::mqtt
