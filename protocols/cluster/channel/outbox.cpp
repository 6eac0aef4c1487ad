#include "protocols/cluster/channel/outbox.hpp"

#include <utility>

#include "runtime/cluster/interconnect.hpp"

namespace bv::cluster {

using runtime::interconnect;

std::size_t cost_of(bytes_view frame) { return frame.size() + interconnect::frame_overhead_bytes; }

outbox::answer outbox::put(bytes frame, frame_priority priority) {
  const std::lock_guard lock(guard_);
  if (closed_ || waiting_.size() >= frames_max_ || frame.size() > bytes_max_ - waiting_bytes_) return answer::refused;
  const auto backlog = under_way_bytes_ + waiting_bytes_ + waiting_.size() * interconnect::frame_overhead_bytes;
  if (priority == frame_priority::ephemeral && backlog >= interconnect::backlog_bytes) return answer::refused;
  waiting_bytes_ += frame.size();
  waiting_.push_back(std::move(frame));
  return std::exchange(woken_, true) ? answer::queued : answer::wake;
}

std::vector<bytes> outbox::take() {
  std::vector<bytes> batch;
  const std::lock_guard lock(guard_);
  if (under_way_bytes_ >= interconnect::window_bytes) return batch;
  std::size_t cost = 0;
  for (; !waiting_.empty() && cost < batch_bytes_aim; waiting_.pop_front()) {
    cost += cost_of(waiting_.front());
    waiting_bytes_ -= waiting_.front().size();
    batch.push_back(std::move(waiting_.front()));
  }
  under_way_bytes_ += cost;
  woken_ = !batch.empty();
  return batch;
}

bool outbox::release(std::size_t cost) {
  const std::lock_guard lock(guard_);
  if (cost > under_way_bytes_) return false;
  under_way_bytes_ -= cost;
  return true;
}

void outbox::close() {
  const std::lock_guard lock(guard_);
  closed_ = true;
}

bool outbox::empty() const {
  const std::lock_guard lock(guard_);
  return waiting_.empty();
}

}  // namespace bv::cluster
