#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <string>

#include "base/backoff.hpp"

namespace bv::remote {

/// The calls that were part of a request that timed out, by name ("command expire of default/show/s1"). A call stays
/// here until it is answered. After repeated timeouts it is not sent at all for a growing pause. Threads: one at a time.
class hanging_calls {
 public:
  using instant = std::chrono::steady_clock::time_point;
  static constexpr std::size_t size_max = 4096;
  static constexpr std::chrono::milliseconds pause_min{2000}, pause_max{60'000};

  struct entry {
    std::chrono::milliseconds pause{};  ///< zero until it has timed out in a request of its own
    instant blocked_until;
    int timeouts = 0;  ///< in requests of its own
  };

  [[nodiscard]] bool empty() const { return calls_.empty(); }
  /// Null if the call is not suspected.
  [[nodiscard]] const entry* find(const std::string& name) const {
    const auto found = calls_.find(name);
    return found == calls_.end() ? nullptr : &found->second;
  }

  void suspect(const std::string& name) {
    if (calls_.size() >= size_max && !calls_.contains(name)) calls_.erase(calls_.begin());
    calls_.try_emplace(name);
  }

  /// The call timed out in a request of its own. The first pause is only a hint, because one timeout may be an accident.
  entry on_timeout(const std::string& name, instant now) {
    suspect(name);
    auto& call = calls_.at(name);
    call.pause = std::chrono::ceil<std::chrono::milliseconds>(backoff{pause_min, pause_max}.next(call.pause));
    if (call.pause > pause_min) call.blocked_until = now + call.pause;
    ++call.timeouts;
    return call;
  }

  /// The call stays suspected, but its next attempt counts as the first.
  void on_failed(const std::string& name) { calls_.at(name) = {}; }

  void on_answered(const std::string& name) { calls_.erase(name); }

 private:
  std::map<std::string, entry> calls_;
};

}  // namespace bv::remote
