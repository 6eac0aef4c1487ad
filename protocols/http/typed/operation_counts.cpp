#include "protocols/http/typed/operation_counts.hpp"

namespace bv::http {

void operation_counts::counter::count(std::chrono::steady_clock::time_point begun, bool accepted) {
  const std::chrono::nanoseconds took = std::chrono::steady_clock::now() - begun;
  calls.fetch_add(1, std::memory_order_relaxed);
  took_ns.fetch_add(static_cast<std::uint64_t>(took.count()), std::memory_order_relaxed);
  if (!accepted) refused.fetch_add(1, std::memory_order_relaxed);
}

void operation_counts::measure(edge::metrics& page, const std::string& protocol) const {
  edge::metrics::labelled calls, refused, seconds;
  for (const auto& one : all_) {
    if (one.calls == 0) continue;
    calls.emplace_back(one.name, static_cast<double>(one.calls));
    refused.emplace_back(one.name, static_cast<double>(one.refused));
    seconds.emplace_back(one.name, static_cast<double>(one.took_ns) / 1e9);
  }
  if (calls.empty()) return;
  page.counters(protocol + "_operations_total", "Calls by operation.", "operation", calls);
  page.counters(protocol + "_operations_refused_total", "Calls that ended with an error.", "operation", refused);
  page.counters(protocol + "_operations_seconds_total",
                "Total time until the response, or until the start of a stream.", "operation", seconds);
}

}  // namespace bv::http
