#include "tools/server/node/doctor/fact_collector.hpp"

#include <algorithm>
#include <chrono>

namespace bv::tools::doctor {

void fact_collector::start(std::function<std::string()> gather, std::function<void()> sample,
                           std::chrono::seconds interval) {
  thread_ = std::jthread(
      [this, gather = std::move(gather), sample = std::move(sample), interval](const std::stop_token& stop) {
        const auto is_requested = [this] { return !requests_.empty() && requests_.back().round > rounds_started_; };
        for (auto next_sample = std::chrono::steady_clock::now() + interval; !stop.stop_requested();) {
          if (const auto now = std::chrono::steady_clock::now(); now >= next_sample) {
            sample();
            next_sample = now + interval;
          }
          std::unique_lock lock(mutex_);
          if (!requested_.wait_until(lock, stop, next_sample, is_requested)) continue;
          ++rounds_started_;
          lock.unlock();
          auto gathered = gather();
          lock.lock();
          facts_ = std::move(gathered);
          ++rounds_finished_;
        }
      });
}

std::string fact_collector::poll(std::uint64_t request_id) {
  const std::lock_guard lock(mutex_);
  if (const auto known = std::ranges::find(requests_, request_id, &request::id); known != requests_.end())
    return known->round <= rounds_finished_ ? facts_ : pending;
  if (requests_.size() == requests_max) requests_.pop_front();
  requests_.push_back({request_id, rounds_started_ + 1});
  requested_.notify_one();
  return pending;
}

}  // namespace bv::tools::doctor
