#include "protocols/local/isolation.hpp"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <condition_variable>
#include <cstddef>
#include <memory>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "base/assert.hpp"

namespace bv::local {
namespace {

class isolation_exceptions {
 public:
  explicit isolation_exceptions(std::vector<std::string> allowed) : allowed_(std::move(allowed)) {}

  [[nodiscard]] bool allows(const std::string& address) const { return std::ranges::count(allowed_, address) > 0; }

  void run(const std::function<void()>& action) {
    const std::lock_guard only_caller(caller_mutex_);
    std::unique_lock lock(mutex_);
    pending_ = &action;
    changed_.notify_all();
    changed_.wait(lock, [this] { return pending_ == nullptr; });
  }

 private:
  void serve(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (changed_.wait(lock, stop, [this] { return pending_ != nullptr; })) {
      (*pending_)();
      pending_ = nullptr;
      changed_.notify_all();
    }
  }

  const std::vector<std::string> allowed_;
  std::mutex caller_mutex_, mutex_;
  std::condition_variable_any changed_;
  const std::function<void()>* pending_ = nullptr;
  std::jthread thread_{[this](const std::stop_token& stop) { serve(stop); }};
};

/// Null unless the process is isolated.
std::unique_ptr<isolation_exceptions>& process_isolation() {
  static std::unique_ptr<isolation_exceptions> exceptions;
  return exceptions;
}

/// Sets errno on failure.
bool install_connect_filter() {
  std::array<sock_filter, 4> instructions{{
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_connect, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENETUNREACH),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  }};
  const sock_fprog filter{static_cast<unsigned short>(instructions.size()), instructions.data()};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0 || ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0)
    return false;
  // On some architectures, the C library uses another system call. The invalid descriptor would then give EBADF.
  const sockaddr nowhere{};
  return ::connect(-1, &nowhere, sizeof nowhere) != 0 && errno == ENETUNREACH;
}

}  // namespace

result<void> isolate_process(std::vector<std::string> allowed) {
  BV_ASSERT(!is_isolated(), "a process is isolated twice");
  auto exceptions = std::make_unique<isolation_exceptions>(std::move(allowed));
  if (!install_connect_filter())
    return failure(error_kind::unavailable, "isolation_failed",
                   "cannot block outgoing connections with seccomp: " + std::generic_category().message(errno));
  process_isolation() = std::move(exceptions);
  return {};
}

bool is_isolated() { return process_isolation() != nullptr; }

bool may_connect(const std::string& address) { return !is_isolated() || process_isolation()->allows(address); }

void run_unisolated(const std::function<void()>& action) {
  is_isolated() ? process_isolation()->run(action) : action();
}

}  // namespace bv::local
