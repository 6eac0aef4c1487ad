#include "runtime/turns/run_queue.hpp"

#include <algorithm>
#include <chrono>

namespace bv::runtime {

duration run_queue::delay_of(job_class kind) {
  switch (kind) {
    case job_class::foreground: break;
    case job_class::awaited_seal: return std::chrono::microseconds{500};
    case job_class::seal: return std::chrono::milliseconds{1};
    case job_class::background: return std::chrono::milliseconds{2};
  }
  return {};
}

void run_queue::push(caf::resumable* job, job_class kind, duration now) {
  queues_.at(static_cast<std::size_t>(kind)).push_back({job, kind, now + delay_of(kind)});
}

std::optional<run_queue::entry> run_queue::pop(duration now, bool expects_commands) {
  std::deque<entry>* next = nullptr;
  for (auto& queue : queues_) {
    if (queue.empty()) continue;
    const auto& first = queue.front();
    const bool is_due = first.due <= now;
    const bool is_seal = first.kind == job_class::awaited_seal || first.kind == job_class::seal;
    if (is_seal && expects_commands && !is_due) continue;
    if (next == nullptr || (is_due && first.due < next->front().due)) next = &queue;
  }
  if (next == nullptr) return std::nullopt;
  const auto taken = next->front();
  next->pop_front();
  return taken;
}

bool run_queue::empty() const { return std::ranges::all_of(queues_, &std::deque<entry>::empty); }

}  // namespace bv::runtime
