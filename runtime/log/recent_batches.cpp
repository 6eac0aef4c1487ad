#include "runtime/log/recent_batches.hpp"

#include <algorithm>
#include <utility>

namespace bv::runtime {
namespace {

/// As std::partition_point. Most readers are near the end, and only those batches are in the processor's cache.
template <class Batches, class Predicate>
auto partition_point_near_end(Batches& batches, Predicate is_before) {
  constexpr std::ptrdiff_t near_count = 32;
  const bool is_near = std::ssize(batches) > near_count && is_before(*(batches.end() - near_count));
  return std::partition_point(is_near ? batches.end() - near_count : batches.begin(), batches.end(), is_before);
}

}  // namespace

void recent_batches::add(committed_batch batch) {
  // One of remembered rejections only: nobody reads it.
  if (batch.last_offset < batch.first_offset) return;
  const std::lock_guard lock(mutex_);
  size_bytes_ += batch.data->size();
  batches_.push_back(std::move(batch));
  while (size_bytes_ > size_bytes_max_ && batches_.size() > 1) {
    size_bytes_ -= batches_.front().data->size();
    batches_.pop_front();
  }
}

committed_batch* recent_batches::batch_at(storage::log_index index) {
  const auto found = partition_point_near_end(batches_, [&](const auto& batch) { return batch.index < index; });
  return found != batches_.end() && found->index == index ? &*found : nullptr;
}

void recent_batches::keep_events(const committed_batch& parsed) {
  const std::lock_guard lock(mutex_);
  auto* const batch = batch_at(parsed.index);
  if (!batch || batch->events || batch->data != parsed.data || parsed.events->empty()) return;
  batch->events = parsed.events;
  parsed_.emplace_back(parsed.index, parsed.events->size());
  for (parsed_events_ += parsed.events->size(); parsed_events_ > parsed_events_max_; parsed_.pop_front()) {
    parsed_events_ -= parsed_.front().second;
    if (auto* const oldest = batch_at(parsed_.front().first)) oldest->events.reset();
  }
}

void recent_batches::forget(storage::log_index through) {
  const std::lock_guard lock(mutex_);
  for (; !batches_.empty() && batches_.front().index <= through; batches_.pop_front())
    size_bytes_ -= batches_.front().data->size();
}

shared_bytes recent_batches::find(storage::log_index index) const {
  const std::lock_guard lock(mutex_);
  const auto at = std::ranges::lower_bound(batches_, index, {}, &committed_batch::index);
  return at != batches_.end() && at->index == index ? at->data : nullptr;
}

std::optional<std::vector<committed_batch>> recent_batches::read(storage::event_offset after,
                                                                 std::size_t size_bytes_max,
                                                                 const event_kinds& wanted) const {
  const std::lock_guard lock(mutex_);
  if (batches_.empty() || after.next() < batches_.front().first_offset) return std::nullopt;
  const auto first = partition_point_near_end(batches_, [&](const auto& batch) { return batch.last_offset <= after; });
  auto last = first;
  for (std::size_t size_bytes = 0; last != batches_.end() && size_bytes < size_bytes_max; ++last)
    if (last->kinds.may_share(wanted)) size_bytes += last->data->size();
  std::vector<committed_batch> batches;
  batches.reserve(static_cast<std::size_t>(last - first));
  for (auto batch = first; batch != last; ++batch)
    if (batch->kinds.may_share(wanted) || batch + 1 == last) batches.push_back(*batch);
  return batches;
}

}  // namespace bv::runtime
