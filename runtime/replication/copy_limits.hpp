#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace bv::replication {

/// Limits the copying of logs to servers without a vote. All groups of a node share one, so the rate holds however many
/// shards it sends. A voter is never limited, because the quorum may depend on it. Threads: any.
class copy_limits {
 public:
  /// 0: unlimited.
  explicit copy_limits(std::uint64_t bytes_per_s) : bytes_per_s_(bytes_per_s) {}

  [[nodiscard]] bool may_send(std::uint64_t now_ms) const { return paid_at_us_ <= now_ms * 1000; }
  /// The next chunk waits for as long as this one takes at the rate.
  void on_sent(std::size_t size_bytes, std::uint64_t now_ms) {
    sent_bytes_ += size_bytes;
    if (bytes_per_s_ == 0) return;
    const auto earliest_us = (now_ms - std::min(now_ms, unused_ms_max)) * 1000;
    const auto takes_us = size_bytes * 1'000'000 / bytes_per_s_;
    for (auto paid = paid_at_us_.load();
         !paid_at_us_.compare_exchange_weak(paid, std::max(paid, earliest_us) + takes_us);) {
    }
  }
  [[nodiscard]] std::uint64_t sent_bytes() const { return sent_bytes_; }

  /// While it is set, the node accepts no entries of shards that it does not hold yet.
  std::atomic<bool> is_disk_low{false};

 private:
  /// Groups look at the limit once per tick, so that much unused time is made up for.
  static constexpr std::uint64_t unused_ms_max = 100;

  const std::uint64_t bytes_per_s_;
  std::atomic<std::uint64_t> paid_at_us_{0}, sent_bytes_{0};
};

}  // namespace bv::replication
