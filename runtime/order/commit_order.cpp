#include "runtime/order/commit_order.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "base/threads/nonblocking.hpp"

namespace bv::runtime {

commit_order::commit_order(std::uint16_t shard_count, listener events)
    : events_(std::move(events)), published_through_(shard_count), appended_ends_(shard_count) {}

void commit_order::append(entry sealed, const std::function<void()>& to_journal) {
  const auto shard = sealed.shard;
  const auto kinds = sealed.batch.kinds;
  const auto end = sealed.batch.last_offset;
  {
    const std::lock_guard in_order(append_mutex_);
    {
      const std::lock_guard lock(mutex_);
      entries_.push_back(std::move(sealed));
      ++appended_;
    }
    appended_ends_[shard.value] = end.value;
    // A reaction may read the batch already, but its command waits for append_mutex_ and is appended later.
    to_journal();
  }
  events_.appended(shard, kinds);
}

bool commit_order::next_is_durable() const {
  if (!events_.durable_through) return false;
  std::unique_lock lock(mutex_);
  if (entries_.empty()) return false;
  const auto shard = entries_.front().shard;
  const auto index = entries_.front().batch.index;
  lock.unlock();
  return index <= events_.durable_through(shard);
}

commit_order::entry commit_order::take_next(storage::shard_id committing) {
  const std::lock_guard lock(mutex_);
  const auto next =
      mutated("published-out-of-order") ? std::ranges::find(entries_, committing, &entry::shard) : entries_.begin();
  BV_ASSERT(next != entries_.end(), "a batch is committed that was not appended");
  auto taken = std::move(*next);
  entries_.erase(next);
  return taken;
}

std::vector<commit_order::barrier> commit_order::take_passed() {
  std::vector<barrier> passed;
  const std::lock_guard lock(mutex_);
  for (; !barriers_.empty() && barriers_.front().position <= published_; barriers_.pop_front())
    passed.push_back(std::move(barriers_.front()));
  return passed;
}

void commit_order::commit_through(storage::shard_id shard, storage::log_index index) {
  {
    const std::lock_guard publishing(publish_mutex_);
    if (published_through_[shard.value] >= index) return;
    const nonblocking_scope scope;  // I/O threads and the journal's writer may be waiting for the lock
    while (published_through_[shard.value] < index || next_is_durable()) {
      auto oldest = take_next(shard);
      published_through_[oldest.shard.value] = oldest.batch.index;
      events_.publish(std::move(oldest));
      ++published_;
    }
  }
  for (const auto& waiting : take_passed()) waiting.done({});
}

void commit_order::fail(const error& why) {
  std::unique_lock lock(mutex_);
  if (!failed_) failed_ = why;
  const auto failing = std::exchange(barriers_, {});
  lock.unlock();
  for (const auto& waiting : failing) waiting.done(failure(why));
}

void commit_order::when_committed(barrier_handler done) {
  std::unique_lock lock(mutex_);
  if (!failed_ && uncommitted() > 0) return barriers_.push_back({appended_.load(), std::move(done)});
  result<void> outcome;
  if (failed_) outcome = failure(*failed_);
  lock.unlock();
  done(outcome);
}

std::size_t commit_order::uncommitted() const {
  const auto published = published_.load();  // first, so that it is never the greater one
  return appended_.load() - published;
}

storage::event_offset commit_order::appended_end(storage::shard_id shard) const {
  return storage::event_offset{appended_ends_[shard.value].load()};
}

std::vector<committed_batch> commit_order::read(storage::shard_id shard, storage::event_offset after,
                                                std::size_t size_bytes_max) const {
  std::vector<committed_batch> batches;
  std::size_t size_bytes = 0;
  const std::lock_guard lock(mutex_);
  for (const auto& queued : entries_) {
    if (queued.shard != shard || queued.batch.last_offset <= after) continue;
    if (queued.batch.first_offset > after.next() || size_bytes >= size_bytes_max) break;
    batches.push_back(queued.batch);
    size_bytes += queued.batch.data->size();
    after = queued.batch.last_offset;
  }
  return batches;
}

}  // namespace bv::runtime
