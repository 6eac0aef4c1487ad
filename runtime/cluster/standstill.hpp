#pragma once

#include <atomic>

#include "base/time.hpp"

namespace bv::runtime {

/// Whether this process has stood still: stopped, or its machine asleep. What is read from a socket after that may have
/// come at any time since. Threads: any; tick() is called by one.
class standstill {
 public:
  /// To be called at every heartbeat.
  void tick(timestamp now) {
    const timestamp before{last_.exchange(now.ns)};
    if (before - now > std::chrono::minutes{1}) until_ = 0;  // the clock was corrected
    if (before > timestamp{} && now - before > noticed_from) {
      since_ = before.ns;
      until_ = (now + catching_up_max).ns;
    }
  }
  /// When a request that is read at `now` came, or before.
  [[nodiscard]] timestamp came(timestamp now) const {
    const timestamp last{last_};
    if (last > timestamp{} && now - last > noticed_from) return last;
    return now.ns < until_ ? timestamp{since_} : now;
  }

 private:
  /// Some heartbeats: a busy machine skips one now and then.
  static constexpr duration noticed_from = std::chrono::milliseconds{200};
  /// Then what has piled up meanwhile is read.
  static constexpr duration catching_up_max = std::chrono::seconds{1};

  std::atomic<std::int64_t> last_{0}, since_{0}, until_{0};
};

}  // namespace bv::runtime
