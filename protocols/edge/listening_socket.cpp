#include "protocols/edge/listening_socket.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <string_view>
#include <system_error>

#include "protocols/local/isolation.hpp"
#include "protocols/local/socket_path.hpp"

namespace bv::edge {
namespace {

constexpr int backlog = 1024;
constexpr std::string_view local_prefix = "unix:";
constexpr mode_t owner_only = S_IRUSR | S_IWUSR;

tl::unexpected<error> listen_failed(const std::string& where, int number) {
  return failure(error_kind::unavailable, "listen_failed",
                 "can't listen on " + where + ": " + std::error_code(number, std::system_category()).message(), where);
}

struct endpoint {
  sockaddr_storage address{};
  socklen_t size = 0;
  [[nodiscard]] sockaddr* get() { return reinterpret_cast<sockaddr*>(&address); }
  [[nodiscard]] sockaddr_in& four() { return reinterpret_cast<sockaddr_in&>(address); }
  [[nodiscard]] sockaddr_in6& six() { return reinterpret_cast<sockaddr_in6&>(address); }

  [[nodiscard]] std::uint16_t port() { return ntohs(address.ss_family == AF_INET ? four().sin_port : six().sin6_port); }
  [[nodiscard]] bool is_loopback() {
    constexpr std::uint32_t loopback_net = 127;
    if (address.ss_family == AF_INET) return ntohl(four().sin_addr.s_addr) >> 24 == loopback_net;
    return IN6_IS_ADDR_LOOPBACK(&six().sin6_addr);
  }
};

result<endpoint> parse_listen(std::string_view text) {
  const auto bad = [&] {
    return failure(error_kind::invalid, "bad_listen_address",
                   "'" + std::string(text) + "' is not of the form 127.0.0.1:8080, [::1]:8080 or localhost:8080",
                   std::string(text));
  };
  const auto colon = text.rfind(':');
  if (colon == text.npos) return bad();
  auto host = text.substr(0, colon);
  const auto digits = text.substr(colon + 1);
  std::uint16_t port = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), port);
  if (digits.empty() || read.ec != std::errc() || read.ptr != digits.data() + digits.size()) return bad();
  const bool bracketed = host.size() > 2 && host.front() == '[' && host.back() == ']';
  if (bracketed) host = host.substr(1, host.size() - 2);
  if (host == "localhost") host = "127.0.0.1";
  endpoint made;
  made.address.ss_family = bracketed ? AF_INET6 : AF_INET;
  made.size = bracketed ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
  (bracketed ? made.six().sin6_port : made.four().sin_port) = htons(port);
  void* const into = bracketed ? static_cast<void*>(&made.six().sin6_addr) : &made.four().sin_addr;
  if (::inet_pton(made.address.ss_family, std::string(host).c_str(), into) != 1) return bad();
  return made;
}

/// A duplicate of the inherited socket that is bound to `place`, or a negative number.
int share_inherited_socket(const endpoint& place) {
  const char* const variable = std::getenv(inherited_sockets_variable);
  std::istringstream numbers(variable ? variable : "");
  for (int number = 0; numbers >> number;) {
    endpoint bound{.address = {}, .size = sizeof bound.address};
    if (::getsockname(number, bound.get(), &bound.size) == 0 && bound.size == place.size &&
        std::memcmp(static_cast<const void*>(&bound.address), &place.address, place.size) == 0)
      return ::fcntl(number, F_DUPFD_CLOEXEC, 0);
  }
  return -1;
}

sockaddr_un address_of(const local::socket_path& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, path.name().c_str(), path.name().size() + 1);
  return address;
}

/// Removes a socket that nobody listens on any more. What is no socket stays, and bind() says so.
result<void> remove_stale(const std::string& where, const std::string& path, const sockaddr_un& address) {
  struct stat about {};
  if (::lstat(path.c_str(), &about) != 0 || !S_ISSOCK(about.st_mode)) return {};
  const int probe = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  bool answers = false;
  local::run_unisolated(
      [&] { answers = ::connect(probe, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0; });
  ::close(probe);
  if (answers) return listen_failed(where, EADDRINUSE);
  if (::unlink(path.c_str()) != 0) return listen_failed(where, errno);
  return {};
}

/// Before it listens nobody can connect, so that no one slips in while the mode is still another.
bool restrict_to_owner(const std::string& path) {
  struct stat folder {};
  const auto parent = std::filesystem::path(path).parent_path().string();
  if (::chmod(path.c_str(), owner_only) != 0 || ::stat(parent.empty() ? "." : parent.c_str(), &folder) != 0)
    return false;
  // Only root can give a file away; others own it already.
  return ::geteuid() != 0 || ::lchown(path.c_str(), folder.st_uid, folder.st_gid) == 0;
}

}  // namespace

result<listening_socket> listening_socket::open(const std::string& where) {
  if (where.starts_with(local_prefix)) return open_local(where, where.substr(local_prefix.size()));
  return open_tcp(where);
}

result<listening_socket> listening_socket::open_tcp(const std::string& where) {
  BV_ASSIGN(auto place, parse_listen(where));
  listening_socket made(share_inherited_socket(place));
  if (made.socket_ < 0) {
    made.socket_ = ::socket(place.address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    const int on = 1;
    if (made.socket_ < 0 || ::setsockopt(made.socket_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        ::bind(made.socket_, place.get(), place.size) != 0 || ::listen(made.socket_, backlog) != 0 ||
        ::getsockname(made.socket_, place.get(), &place.size) != 0)
      return listen_failed(where, errno);
  }
  made.port_ = place.port();
  made.private_ = place.is_loopback();
  return made;
}

result<listening_socket> listening_socket::open_local(const std::string& where, const std::string& path) {
  BV_ASSIGN(const auto name, local::socket_path::of(path));
  const auto address = address_of(name);
  BV_TRY(remove_stale(where, path, address));
  listening_socket made(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (made.socket_ < 0 || ::bind(made.socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return listen_failed(where, errno);
  made.path_ = path;
  if (!restrict_to_owner(path) || ::listen(made.socket_, backlog) != 0) return listen_failed(where, errno);
  return made;
}

listening_socket::~listening_socket() {
  if (socket_ < 0) return;
  ::close(socket_);
  if (!path_.empty()) ::unlink(path_.c_str());
}

bool is_loopback(const std::string& where) {
  auto place = parse_listen(where);
  return !place || place->is_loopback();
}

}  // namespace bv::edge
