#include "runtime/node/kinds_index.hpp"

#include <algorithm>

namespace bv::runtime {

void kinds_index::learn(const committed_batch& batch) {
  const auto first = batch.first_offset.value, last = batch.last_offset.value;
  if (last < first) return;
  const std::lock_guard lock(mutex_);
  while ((last - 1) / width_ >= stretches_max_) widen();
  const auto behind = (last - 1) / width_ + 1;
  if (stretches_.size() < behind) stretches_.resize(behind);
  for (auto number = (first - 1) / width_; number < behind; ++number) {
    auto& one = stretches_[number];
    const auto before = number * width_, known_through = before + one.known;
    if (one.known == width_ || first > known_through + 1 || last <= known_through) continue;
    if (one.known == 0) one.first_batch = batch.index;
    one.kinds.add(batch.kinds);
    one.known = std::min(last - before, width_);
  }
}

void kinds_index::widen() {
  const auto count = (stretches_.size() + 1) / 2;
  stretches_.resize(count * 2);
  for (std::size_t i = 0; i < count; ++i) {
    auto both = stretches_[2 * i];
    if (both.known == width_) {
      both.kinds.add(stretches_[2 * i + 1].kinds);
      both.known += stretches_[2 * i + 1].known;
    }
    stretches_[i] = both;
  }
  stretches_.resize(count);
  width_ *= 2;
}

kinds_index::place kinds_index::skip(storage::event_offset after, const event_kinds& wanted) const {
  const std::lock_guard lock(mutex_);
  for (auto number = after.value / width_; number < stretches_.size(); ++number) {
    const auto& one = stretches_[number];
    const auto before = number * width_;
    if (before + one.known <= after.value || one.kinds.may_share(wanted))
      return {after, after.value == before ? one.first_batch : storage::log_index{}};
    after.value = before + one.known;
    if (one.known < width_) break;
  }
  return {after, {}};
}

}  // namespace bv::runtime
