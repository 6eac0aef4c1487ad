#include "tools/bench/harness/client_pool.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <utility>

#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {
namespace {

tl::unexpected<error> pool_failed(const std::string& what) {
  return failure(error_kind::unavailable, "client_pool_failed", what);
}

}  // namespace

client_pool::client_pool(std::uint16_t port, framing frame_size)
    : port_(port), frame_size_(frame_size), poller_(::epoll_create1(EPOLL_CLOEXEC)) {}

client_pool::~client_pool() {
  const linger reset{1, 0};  // otherwise thousands of ports stay in TIME_WAIT
  for (const auto& each : lines_) {
    ::setsockopt(each.socket, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    ::close(each.socket);
  }
  ::close(poller_);
}

result<void> client_pool::connect(bytes_view first) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), enabled = 1;
  const sockaddr_in address{AF_INET, htons(port_), {htonl(INADDR_LOOPBACK)}, {}};
  epoll_event interest{EPOLLIN, {.u64 = lines_.size()}};
  if (socket < 0 || ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    const std::string why = std::strerror(errno);
    ::close(socket);
    return pool_failed("connection " + std::to_string(lines_.size() + 1) + ": " + why);
  }
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
  ::epoll_ctl(poller_, EPOLL_CTL_ADD, socket, &interest);
  lines_.push_back({socket, {}, {}});
  output(lines_.size() - 1) = first;
  return send_all();
}

result<void> client_pool::connect_all(std::size_t count, const std::function<bytes(std::size_t)>& first,
                                      bytes_view confirmation) {
  constexpr std::size_t unconfirmed_max = 256;  // a server rejects a burst of thousands of logins as overload
  std::size_t confirmed = 0;
  bytes last_frame;
  const auto on_frame = [&](std::size_t, bytes_view frame) {
    last_frame = frame;
    confirmed += frame.find(confirmation) != frame.npos;
  };
  while (confirmed < count) {
    while (lines_.size() < std::min(count, confirmed + unconfirmed_max)) BV_TRY(connect(first(lines_.size())));
    const auto deadline = wall_seconds() + silence_max.count();
    const auto outcome = run_until([&] { return confirmed == lines_.size() || wall_seconds() > deadline; }, on_frame);
    if (!outcome || confirmed < lines_.size())
      return pool_failed("connection " + std::to_string(confirmed + 1) +
                         " was not confirmed; last frame: " + last_frame);
  }
  return {};
}

bytes& client_pool::output(std::size_t client) {
  if (lines_[client].output.empty()) writers_.push_back(client);
  return lines_[client].output;
}

/// Blocks, which the loads' small windows keep short.
result<void> client_pool::send_all() {
  for (const auto client : std::exchange(writers_, {})) {
    auto& data = lines_[client].output;
    if (::send(lines_[client].socket, data.data(), data.size(), MSG_NOSIGNAL) != static_cast<ssize_t>(data.size()))
      return pool_failed("the server has closed a connection");
    data.clear();
  }
  return {};
}

result<void> client_pool::receive(std::size_t client, const handler& on_frame) {
  const auto count = ::recv(lines_[client].socket, buffer_.data(), buffer_.size(), 0);
  if (count <= 0) return pool_failed("the server has closed a connection");
  auto& input = lines_[client].input.append(buffer_.data(), static_cast<std::size_t>(count));
  bytes_view rest = input;
  for (auto size = frame_size_(rest); size > 0 && size <= rest.size(); size = frame_size_(rest)) {
    on_frame(client, rest.substr(0, size));
    rest.remove_prefix(size);
  }
  input.erase(0, input.size() - rest.size());
  return {};
}

result<void> client_pool::run_until(const std::function<bool()>& done, const handler& on_frame,
                                    std::chrono::milliseconds interval) {
  std::array<epoll_event, 256> ready{};
  for (auto received_at = wall_seconds(); wall_seconds() - received_at < silence_max.count();) {
    const bool is_done = done();
    BV_TRY(send_all());
    if (is_done) return {};
    const int count = ::epoll_wait(poller_, ready.data(), ready.size(), static_cast<int>(interval.count()));
    if (count > 0) received_at = wall_seconds();
    for (int i = 0; i < count; ++i) BV_TRY(receive(ready[static_cast<std::size_t>(i)].data.u64, on_frame));
  }
  return pool_failed("the server has sent nothing for 30 s");
}

}  // namespace bv::bench
