#include "actors/shared/card_provider/key_probe.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/service.hpp>
#include <chrono>

#include <random>

namespace bv::card_provider {
namespace {

constexpr backoff probe_backoff{std::chrono::seconds{2}, std::chrono::seconds{60}};
/// Stripe also limits an account's reads per month, so a working key is tried rarely.
constexpr std::chrono::seconds probe_interval{3600};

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
  for (std::uint64_t failures = 0;;) {
    failures = check_() ? 0 : failures + 1;
    const duration pause =
        failures == 0 ? probe_interval : jittered(probe_backoff.after(failures), std::random_device{}());
    std::unique_lock lock(mutex_);
    if (stop_requested_.wait_for(lock, pause, [this] { return stopping_; })) return;
  }
}

}  // namespace bv::card_provider
