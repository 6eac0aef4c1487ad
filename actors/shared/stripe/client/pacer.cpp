#include "actors/shared/stripe/client/pacer.hpp"

#include <algorithm>

namespace bv::stripe {
namespace {

constexpr double slowdown_factor = 0.7;
/// Shares of the maximum rate.
constexpr double rate_share_min = 0.05;
constexpr double recovery_share_per_second = 0.01;
/// An operation that times out leaves its slot unused. At a lower rate, the provider's threads would reserve slots
/// faster than they pass, and no request would be sent again.
constexpr double per_second_min = 1;

}  // namespace

pacer::slot pacer::reserve(time_point now) {
  const std::lock_guard lock(mutex_);
  const auto at = std::max(now, next_);
  next_ = at + std::chrono::duration_cast<time_point::duration>(std::chrono::duration<double>(1 / per_second_));
  return {at, epoch_};
}

void pacer::on_accepted() {
  const std::lock_guard lock(mutex_);
  per_second_ = std::min(per_second_max_, per_second_ + per_second_max_ * recovery_share_per_second / per_second_);
}

void pacer::on_throttled(const slot& used) {
  const std::lock_guard lock(mutex_);
  if (used.epoch != epoch_) return;
  ++epoch_;
  per_second_ = std::max({per_second_min, per_second_max_ * rate_share_min, per_second_ * slowdown_factor});
}

double pacer::per_second() const {
  const std::lock_guard lock(mutex_);
  return per_second_;
}

}  // namespace bv::stripe
