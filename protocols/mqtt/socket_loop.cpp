#include "protocols/mqtt/socket_loop.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "protocols/mqtt/authenticator.hpp"

namespace bv::mqtt {
namespace {

/// Received, and not yet taken by the connection.
constexpr std::size_t exchanged_input_bytes_max = std::size_t{64} << 10U;

}  // namespace

/// It is also the transport of the server's side.
class socket_loop::channel final : public transport, public std::enable_shared_from_this<channel> {
 public:
  explicit channel(socket_loop& loop) : loop(loop) {}

  socket_loop& loop;
  proxy* socket = nullptr;  ///< loop's thread only

  std::mutex guard;  ///< of the members below
  bytes input, output;
  std::string certified;
  bool input_ended = false, socket_closed = false;  ///< set by the socket's side
  bool closed = false, aborted = false;             ///< set by the server's side
  bool awaits_room = false;                         ///< the server's side found `output` in use

  void start(peer from) {
    from.proof = transport_proof{[this] { return std::string_view(certified); }};
    client_.emplace(loop.home_.host(), std::move(from), [this] { on_changed(); });
  }

  /// After the socket's side has changed something.
  void take_input() {
    if (!client_) return;
    std::unique_lock lock(guard);
    const bool is_gone = socket_closed, takes = client_->wants_input() || client_->closed() || is_gone;
    const auto data = takes ? std::exchange(input, {}) : bytes();
    const bool ends = input_ended && input.empty() && !std::exchange(has_ended_, true);
    has_input_ = !input.empty();
    const bool has_room = awaits_room && output.empty();
    lock.unlock();
    if (!data.empty()) client_->receive(data);
    if (ends) client_->end_input();
    if (is_gone) return abort();
    if (data.size() >= exchanged_input_bytes_max) loop.wake_socket(shared_from_this());
    if (has_room) give_output();
  }

  void abort() override {
    if (!client_) return;
    client_.reset();
    std::unique_lock lock(guard);
    aborted = true;
    lock.unlock();
    loop.wake_socket(shared_from_this());
    loop.home_.remove(shared_from_this());
  }

 private:
  /// It runs within a call of the connection, so input waits for the next turn.
  void on_changed() {
    give_output();
    if (has_input_ && (client_->wants_input() || client_->closed())) {
      has_input_ = false;
      boost::asio::post(loop.home_.io(), [self = shared_from_this()] { self->take_input(); });
    }
  }

  void give_output() {
    std::unique_lock lock(guard);
    awaits_room = !output.empty();
    if (awaits_room || closed) return;
    client_->take_output(output);
    closed = client_->closed();
    if (output.empty() && !closed) return;
    lock.unlock();
    loop.wake_socket(shared_from_this());
  }

  std::optional<connection> client_;
  bool has_input_ = false, has_ended_ = false;
};

bool socket_loop::mailbox::add(std::shared_ptr<channel> changed) {
  const std::lock_guard lock(guard);
  channels.push_back(std::move(changed));
  return channels.size() == 1;
}

std::vector<std::shared_ptr<socket_loop::channel>> socket_loop::mailbox::take() {
  const std::lock_guard lock(guard);
  return std::exchange(channels, {});
}

socket_loop::socket_loop(server_thread& home)
    : home_(home), thread_([this] {
        block_sigpipe();
        const auto work = boost::asio::make_work_guard(io_);
        io_.run();
      }) {}

// NOLINTNEXTLINE(bugprone-exception-escape): only if memory runs out
socket_loop::~socket_loop() {
  // The server has aborted all channels, and may have stopped before it could say so.
  boost::asio::post(io_, [this] {
    advance_sockets();
    io_.stop();
  });
  thread_.join();
}

std::shared_ptr<socket_loop::channel> socket_loop::open(peer from, edge::lease place) {
  auto opened = std::make_shared<channel>(*this);
  home_.add(opened, std::move(place));
  opened->start(std::move(from));
  return opened;
}

/// Each side first finishes the work that is ready, so that the other wakes less often.
void socket_loop::wake_server(std::shared_ptr<channel> changed) {
  if (!for_server_.add(std::move(changed))) return;
  boost::asio::post(io_, [this, post = home_.poster()] {
    post([this] {
      for (const auto& each : for_server_.take()) each->take_input();
    });
  });
}

void socket_loop::wake_socket(std::shared_ptr<channel> changed) {
  if (!for_sockets_.add(std::move(changed))) return;
  boost::asio::post(home_.io(), [this] { boost::asio::post(io_, [this] { advance_sockets(); }); });
}

void socket_loop::advance_sockets() {
  for (const auto& each : for_sockets_.take()) {
    std::unique_lock lock(each->guard);
    const bool is_aborted = each->aborted;
    lock.unlock();
    // A copy, because it may destroy the proxy.
    if (each->socket) std::function(is_aborted ? each->socket->aborted_ : each->socket->changed_)();
  }
}

socket_loop::proxy::proxy(std::shared_ptr<channel> shared, std::function<std::string_view()> certified,
                          std::function<void()> changed, std::function<void()> aborted)
    : channel_(std::move(shared)),
      certified_(std::move(certified)),
      changed_(std::move(changed)),
      aborted_(std::move(aborted)) {
  channel_->socket = this;
}

// NOLINTNEXTLINE(bugprone-exception-escape): only if memory runs out
socket_loop::proxy::~proxy() {
  channel_->socket = nullptr;
  std::unique_lock lock(channel_->guard);
  channel_->socket_closed = true;
  lock.unlock();
  channel_->loop.wake_server(channel_);
}

void socket_loop::proxy::receive(bytes_view data) {
  std::unique_lock lock(channel_->guard);
  if (certified_) channel_->certified = std::exchange(certified_, nullptr)();
  const bool was_empty = channel_->input.empty();
  if (!channel_->closed) channel_->input += data;
  lock.unlock();
  if (was_empty) channel_->loop.wake_server(channel_);
}

void socket_loop::proxy::end_input() {
  std::unique_lock lock(channel_->guard);
  channel_->input_ended = true;
  lock.unlock();
  channel_->loop.wake_server(channel_);
}

bool socket_loop::proxy::wants_input() const {
  const std::lock_guard lock(channel_->guard);
  return channel_->input.size() < exchanged_input_bytes_max;
}

void socket_loop::proxy::take_output(bytes& into) {
  std::unique_lock lock(channel_->guard);
  into = std::exchange(channel_->output, {});
  closed_ = channel_->closed || channel_->aborted;
  const bool is_awaited = channel_->awaits_room && !into.empty();
  lock.unlock();
  if (is_awaited) channel_->loop.wake_server(channel_);
}

}  // namespace bv::mqtt
