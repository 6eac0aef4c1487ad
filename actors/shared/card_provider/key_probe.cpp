#include "actors/shared/card_provider/key_probe.hpp"

#include <algorithm>
#include <chrono>

namespace bv::card_provider {
namespace {

constexpr std::chrono::seconds probe_interval_while_failing{2};
/// Stripe also limits an account's reads per month, so a working key is tried rarely.
constexpr std::chrono::seconds probe_interval{3600};
constexpr std::chrono::seconds probe_interval_while_failing_max{60};

}  // namespace

key_probe::~key_probe() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_requested_.notify_one();
  thread_.join();
}

void key_probe::run() {
  auto retry_pause = probe_interval_while_failing;
  for (;;) {
    const bool works = check_();
    const auto pause = works ? probe_interval : retry_pause;
    retry_pause = works ? probe_interval_while_failing : std::min(2 * retry_pause, probe_interval_while_failing_max);
    std::unique_lock lock(mutex_);
    if (stop_requested_.wait_for(lock, pause, [this] { return stopping_; })) return;
  }
}

}  // namespace bv::card_provider
