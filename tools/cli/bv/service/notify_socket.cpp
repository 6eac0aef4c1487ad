// sd_notify(3): each message is one datagram to a Unix socket, which has a path or, behind '@', an abstract name.
#include "tools/cli/bv/service/notify_socket.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace bv::tools {
namespace {

std::string_view managers_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value ? value : "";
}

std::chrono::microseconds watchdog_of_this_process() {
  const auto whose = managers_variable("WATCHDOG_PID"), span = managers_variable("WATCHDOG_USEC");
  if (!whose.empty() && whose != std::to_string(::getpid())) return {};
  std::int64_t span_us = 0;
  std::from_chars(span.data(), span.data() + span.size(), span_us);
  return std::chrono::microseconds{span_us > 0 ? span_us : 0};
}

}  // namespace

service_manager own_service_manager() {
  const auto name = managers_variable("NOTIFY_SOCKET");
  sockaddr_un to{.sun_family = AF_UNIX, .sun_path = {}};
  if (!(name.starts_with('/') || name.starts_with('@')) || name.size() >= sizeof to.sun_path) return {};
  name.copy(to.sun_path, name.size());
  if (name.starts_with('@')) to.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  // Made now and kept to the end: a node that has run out of descriptors still lives.
  const int from = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (from < 0) return {};
  return {[from, to, size](const std::string& lines) {
            return ::sendto(from, lines.data(), lines.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&to),
                            size) >= 0;
          },
          watchdog_of_this_process()};
}

}  // namespace bv::tools
