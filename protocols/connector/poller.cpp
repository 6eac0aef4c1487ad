#include "protocols/connector/poller.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "base/assert.hpp"

namespace bv::connector {
namespace {

constexpr std::chrono::milliseconds poll_time_max = std::chrono::minutes{1};

}  // namespace

// Without a descriptor for the event, wait() falls back to short timeouts.
poller::poller() : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

poller::~poller() {
  if (event_ >= 0) ::close(event_);
}

void poller::wake() const { ::eventfd_write(event_, 1); }

void poller::stop() {
  stopping_ = true;
  wake();
}

bool poller::wait(std::initializer_list<pollfd> sockets, instant deadline) const {
  std::array<pollfd, 3> watched{{{event_, POLLIN, 0}}};
  BV_ASSERT(sockets.size() < watched.size(), "a connector has at most two sockets");
  std::ranges::copy(sockets, watched.begin() + 1);
  const auto timeout = std::clamp(std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_now()), {},
                                  event_ < 0 ? std::chrono::milliseconds{10} : poll_time_max);
  const int ready = ::poll(watched.data(), 1 + sockets.size(), static_cast<int>(timeout.count()));
  const bool woken = watched[0].revents != 0;
  if (eventfd_t count = 0; woken) ::eventfd_read(event_, &count);
  return ready > (woken ? 1 : 0);
}

}  // namespace bv::connector
