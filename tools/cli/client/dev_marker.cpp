#include "tools/cli/client/dev_marker.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <climits>
#include <cstring>
#include <filesystem>
#include <thread>

namespace bv::tools {
namespace {

constexpr const char* dev_marker_file = ".bv-dev";
constexpr std::chrono::seconds dev_socket_timeout{10};
constexpr std::chrono::milliseconds dev_socket_poll_interval{20};

/// The path in the file, padded with zeros, so that one write replaces it.
using marker_content = std::array<char, PATH_MAX>;

struct flock whole_file_lock() {
  struct flock lock {};
  lock.l_type = F_WRLCK;
  return lock;
}

/// Nothing unless a `bv dev` of this user has locked the file: a client may send its token to that socket.
std::optional<std::string> read_dev_marker() {
  const int file = ::open(dev_marker_file, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
  if (file < 0) return std::nullopt;
  auto lock = whole_file_lock();
  struct stat status {};
  marker_content content{};
  const bool is_active = ::fstat(file, &status) == 0 && status.st_uid == ::geteuid() &&
                         ::fcntl(file, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK &&
                         ::read(file, content.data(), content.size() - 1) >= 0;
  ::close(file);
  return is_active ? std::optional<std::string>(content.data()) : std::nullopt;
}

}  // namespace

result<dev_marker> dev_marker::acquire() {
  const int file = ::open(dev_marker_file, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
  if (file < 0) return failure(error_kind::unavailable, "file_unwritable", std::strerror(errno), dev_marker_file);
  if (auto lock = whole_file_lock(); ::fcntl(file, F_OFD_SETLK, &lock) != 0) {
    ::close(file);
    return failure(error_kind::conflict, "already_running", "another `bv dev` is running in this directory");
  }
  dev_marker marker(file);
  // Until a node starts, clients must fail rather than fall back to the default port of another node.
  marker.publish("./rpc.sock");
  return marker;
}

dev_marker::~dev_marker() {
  if (file_ < 0) return;
  ::unlink(dev_marker_file);
  ::close(file_);
}

void dev_marker::publish(const std::string& socket) const {
  marker_content content{};
  socket.copy(content.data(), content.size() - 1);
  // After a failure, clients report that they cannot reach the node.
  [[maybe_unused]] const auto written = ::pwrite(file_, content.data(), content.size(), 0);
}

std::optional<std::string> dev_marker::find_socket() {
  const auto deadline = std::chrono::steady_clock::now() + dev_socket_timeout;
  while (true) {
    auto socket = read_dev_marker();
    std::error_code absent;
    if (!socket || std::filesystem::is_socket(*socket, absent) || std::chrono::steady_clock::now() > deadline)
      return socket;
    // tidy-allow: sleep: between two looks at the condition, with a deadline
    std::this_thread::sleep_for(dev_socket_poll_interval);
  }
}

}  // namespace bv::tools
