#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <string>

#include "protocols/edge/metrics.hpp"

namespace bv::http {

/// How often each operation of a protocol was called. Their names are the contracts', never a client's: so there are few.
class operation_counts {
 public:
  /// Threads: any.
  struct counter {
    const std::string name;
    std::atomic<std::uint64_t> calls{0}, refused{0}, took_ns{0};

    void count(std::chrono::steady_clock::time_point begun, bool accepted);
  };
  /// Before the server runs. It lives as long as this.
  counter& add(std::string name) { return all_.emplace_back(std::move(name)); }

  /// PROTOCOL_operations_total, …_refused_total and …_seconds_total, of those that were called.
  void measure(edge::metrics& page, const std::string& protocol) const;

 private:
  std::deque<counter> all_;
};

}  // namespace bv::http
