#include "tools/bench/harness/bare_replication.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <vector>

#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {
namespace {

using bare_record = std::array<char, 512>;
constexpr timeval bare_response_timeout{30, 0};

tl::unexpected<error> bare_failure(const std::string& action) {
  return failure(error_kind::internal, "reference_failed", "cannot " + action + ": " + std::strerror(errno));
}

// The functions up to run_bare_leader() run after a fork() in a program with threads, so they only make system calls.

bool send_whole(int socket, const char* data, std::size_t size) {
  return ::send(socket, data, size, MSG_NOSIGNAL) == static_cast<ssize_t>(size);
}

bool receive_whole(int socket, char* data, std::size_t size) {
  return ::recv(socket, data, size, MSG_WAITALL) == static_cast<ssize_t>(size);
}

bool append_durably(int file, const bare_record& record) {
  return ::write(file, record.data(), record.size()) == static_cast<ssize_t>(record.size()) && ::fdatasync(file) == 0;
}

/// An acknowledgement is one byte.
void run_bare_follower(int leader, int file) {
  bare_record record{};
  while (receive_whole(leader, record.data(), record.size()))
    if (!append_durably(file, record) || !send_whole(leader, record.data(), 1)) return;
}

void run_bare_leader(int client, const std::array<int, 2>& followers, int file) {
  bare_record record{};
  std::array<pollfd, 2> links{{{followers[0], POLLIN, 0}, {followers[1], POLLIN, 0}}};
  std::array<ssize_t, 2> acknowledged{};
  for (ssize_t appended = 1; receive_whole(client, record.data(), record.size()); ++appended) {
    for (const int follower : followers)
      if (!send_whole(follower, record.data(), record.size())) return;
    if (!append_durably(file, record)) return;
    while (std::max(acknowledged[0], acknowledged[1]) < appended) {
      if (::poll(links.data(), links.size(), -1) < 0) return;
      for (std::size_t i = 0; i < links.size(); ++i) {
        if (links[i].revents == 0) continue;
        const auto count = ::recv(links[i].fd, record.data(), record.size(), 0);
        if (count <= 0) return;
        acknowledged[i] += count;
      }
    }
    if (!send_whole(client, record.data(), 1)) return;
  }
}

/// Owns the descriptors and processes of one measurement.
class bare_cluster {
 public:
  bare_cluster() = default;
  bare_cluster(const bare_cluster&) = delete;
  bare_cluster& operator=(const bare_cluster&) = delete;
  ~bare_cluster() {
    for (const pid_t process : processes_) {
      ::kill(process, SIGKILL);
      ::waitpid(process, nullptr, 0);
    }
    for (const int descriptor : descriptors_) ::close(descriptor);
  }

  result<int> create_file(const std::string& path) {
    const int file = own(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600));
    if (file < 0) return bare_failure("create " + path);
    return file;
  }

  /// Both ends of a new TCP connection.
  result<std::array<int, 2>> connect() {
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t size = sizeof address;
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    const int listener = own(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int opened = own(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (listener < 0 || opened < 0 || ::bind(listener, generic, size) != 0 || ::listen(listener, 1) != 0 ||
        ::getsockname(listener, generic, &size) != 0 || ::connect(opened, generic, size) != 0)
      return bare_failure("connect over the loopback");
    const int accepted = own(::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC)), enabled = 1;
    if (accepted < 0) return bare_failure("accept a connection");
    for (const int end : {opened, accepted}) ::setsockopt(end, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
    return std::array{opened, accepted};
  }

  template <class Function>
  result<void> start(const Function& body) {
    const pid_t process = ::fork();
    if (process < 0) return bare_failure("start a process");
    if (process == 0) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      body();
      ::_exit(1);
    }
    processes_.push_back(process);
    return {};
  }

 private:
  int own(int descriptor) {
    if (descriptor >= 0) descriptors_.push_back(descriptor);
    return descriptor;
  }

  std::vector<int> descriptors_;
  std::vector<pid_t> processes_;
};

}  // namespace

result<double> bare_replication_p50_ms(const std::string& folder, double seconds) {
  std::error_code ignored;  // creating the first file reports it
  std::filesystem::create_directories(folder, ignored);
  bare_cluster processes;
  std::array<int, 2> followers{};
  std::array<int, 3> files{};
  for (std::size_t i = 0; i < files.size(); ++i) {
    BV_ASSIGN(files[i], processes.create_file(folder + "/replica-" + std::to_string(i)));
  }
  for (std::size_t i = 0; i < followers.size(); ++i) {
    BV_ASSIGN(const auto link, processes.connect());
    followers[i] = link[0];
    BV_TRY(processes.start([&] { run_bare_follower(link[1], files[i + 1]); }));
  }
  BV_ASSIGN(const auto link, processes.connect());
  BV_TRY(processes.start([&] { run_bare_leader(link[1], followers, files[0]); }));
  ::setsockopt(link[0], SOL_SOCKET, SO_RCVTIMEO, &bare_response_timeout, sizeof bare_response_timeout);

  bare_record record{};
  std::vector<float> latencies_ms;
  for (const auto until = wall_seconds() + seconds; wall_seconds() < until || latencies_ms.empty();) {
    const auto sent_at = wall_seconds();
    if (!send_whole(link[0], record.data(), record.size()) || !receive_whole(link[0], record.data(), 1))
      return bare_failure("replicate a record");
    latencies_ms.push_back(static_cast<float>((wall_seconds() - sent_at) * 1e3));
  }
  const auto size_bytes = static_cast<off_t>(latencies_ms.size() * record.size());
  if (std::ranges::count_if(files, [&](int file) { return ::lseek(file, 0, SEEK_END) == size_bytes; }) < 2)
    return check_failed("the reference has acknowledged records that no majority has");
  return quantile(latencies_ms, 0.5);
}

}  // namespace bv::bench
