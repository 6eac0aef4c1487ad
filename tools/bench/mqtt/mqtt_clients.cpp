#include "tools/bench/mqtt/mqtt_clients.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <array>
#include <cstring>

namespace bv::bench {
namespace {

tl::unexpected<error> mqtt_failed(const std::string& what) {
  return failure(error_kind::unavailable, "mqtt_load_failed", what);
}

}  // namespace

mqtt_clients::mqtt_clients(std::uint16_t port) : port_(port), poller_(::epoll_create1(EPOLL_CLOEXEC)) {}

mqtt_clients::~mqtt_clients() {
  const linger reset{1, 0};  // otherwise thousands of ports stay in TIME_WAIT
  for (const auto& each : lines_) {
    ::setsockopt(each.socket, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    ::close(each.socket);
  }
  ::close(poller_);
}

result<void> mqtt_clients::connect(bytes_view first) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), enabled = 1;
  const sockaddr_in address{AF_INET, htons(port_), {htonl(INADDR_LOOPBACK)}, {}};
  epoll_event interest{EPOLLIN, {.u64 = lines_.size()}};
  if (socket < 0 || ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    const std::string why = std::strerror(errno);
    ::close(socket);
    return mqtt_failed("connection " + std::to_string(lines_.size() + 1) + ": " + why);
  }
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
  ::epoll_ctl(poller_, EPOLL_CTL_ADD, socket, &interest);
  lines_.push_back({socket, {}, {}});
  output(lines_.size() - 1) = first;
  return send_all();
}

bytes& mqtt_clients::output(std::size_t client) {
  if (lines_[client].output.empty()) writers_.push_back(client);
  return lines_[client].output;
}

/// Blocks, which the loads' small windows keep short.
result<void> mqtt_clients::send_all() {
  for (const auto client : std::exchange(writers_, {})) {
    auto& data = lines_[client].output;
    if (::send(lines_[client].socket, data.data(), data.size(), MSG_NOSIGNAL) != static_cast<ssize_t>(data.size()))
      return mqtt_failed("the broker has closed a connection");
    data.clear();
  }
  return {};
}

result<void> mqtt_clients::receive(std::size_t client, const handler& on_packet) {
  const auto count = ::recv(lines_[client].socket, buffer_.data(), buffer_.size(), 0);
  if (count <= 0) return mqtt_failed("the broker has closed a connection");
  auto& input = lines_[client].input.append(buffer_.data(), static_cast<std::size_t>(count));
  bytes_view rest = input;
  for (auto size = mqtt::packet_size(rest); size && *size > 0 && *size <= rest.size(); size = mqtt::packet_size(rest)) {
    on_packet(client, static_cast<mqtt::packet_type>(static_cast<unsigned char>(rest[0]) >> 4U), rest.substr(0, *size));
    rest.remove_prefix(*size);
  }
  input.erase(0, input.size() - rest.size());
  return {};
}

result<void> mqtt_clients::run_until(const std::function<bool()>& done, const handler& on_packet) {
  constexpr int silence_ms_max = 30'000;
  std::array<epoll_event, 256> ready{};
  while (true) {
    BV_TRY(send_all());
    if (done()) return {};
    const int count = ::epoll_wait(poller_, ready.data(), ready.size(), silence_ms_max);
    if (count == 0) return mqtt_failed("the broker has sent nothing for 30 s");
    for (int i = 0; i < count; ++i) BV_TRY(receive(ready[static_cast<std::size_t>(i)].data.u64, on_packet));
  }
}

}  // namespace bv::bench
