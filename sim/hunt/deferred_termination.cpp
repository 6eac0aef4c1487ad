#include "sim/hunt/deferred_termination.hpp"

#include <algorithm>
#include <array>

namespace bv::sim {
namespace {

constexpr std::array termination_signals{SIGINT, SIGTERM, SIGHUP, SIGPIPE};

}  // namespace

deferred_termination::deferred_termination() {
  sigset_t deferred{};
  ::sigemptyset(&deferred);
  for (const int number : termination_signals) {
    struct sigaction action {};
    ::sigaction(number, nullptr, &action);
    if (action.sa_handler == SIG_DFL) ::sigaddset(&deferred, number);
  }
  ::pthread_sigmask(SIG_BLOCK, &deferred, &earlier_mask_);
}

deferred_termination::~deferred_termination() { ::pthread_sigmask(SIG_SETMASK, &earlier_mask_, nullptr); }

bool deferred_termination::pending() {
  sigset_t waiting{};
  ::sigpending(&waiting);
  return std::ranges::any_of(termination_signals, [&](int number) { return ::sigismember(&waiting, number) == 1; });
}

}  // namespace bv::sim
