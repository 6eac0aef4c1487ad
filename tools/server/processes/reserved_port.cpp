#include "tools/server/processes/reserved_port.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string>

namespace bv::processes {

result<reserved_port> reserved_port::take() {
  reserved_port made(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), 0);
  const int yes = 1;
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  if (made.socket_ < 0 || ::setsockopt(made.socket_, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::bind(made.socket_, reinterpret_cast<const sockaddr*>(&at), size) != 0 ||
      ::getsockname(made.socket_, reinterpret_cast<sockaddr*>(&at), &size) != 0)
    return failure(error_kind::unavailable, "no_free_port",
                   "can't get a port of 127.0.0.1: " + std::string(std::strerror(errno)));
  made.number_ = ntohs(at.sin_port);
  return made;
}

reserved_port::~reserved_port() {
  if (socket_ >= 0) ::close(socket_);
}

}  // namespace bv::processes
