#include "runtime/order/stamp_tracker.hpp"

#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

timestamp stamp_tracker::seal(storage::shard_id shard, timestamp wall) {
  const std::lock_guard lock(mutex_);
  return shards_[shard.value].in_flight.emplace_back(clock_.next(wall));
}

void stamp_tracker::commit(storage::shard_id shard, storage::log_index index, timestamp stamp) {
  std::unique_lock lock(mutex_);
  auto& state = shards_[shard.value];
  while (!state.in_flight.empty() && state.in_flight.front() <= stamp) state.in_flight.pop_front();
  state.committed = index;
  newest_ = std::max(newest_, stamp);
  notify(std::move(lock));
}

void stamp_tracker::lead(storage::shard_id shard, storage::term_number term) {
  const std::lock_guard lock(mutex_);
  shards_[shard.value].led_term = term;
}

void stamp_tracker::step_down(storage::shard_id shard) {
  std::unique_lock lock(mutex_);
  shards_[shard.value].led_term = {};
  shards_[shard.value].in_flight.clear();
  notify(std::move(lock));
}

void stamp_tracker::set_voters(storage::shard_id shard, std::vector<std::uint64_t> voters) {
  const std::lock_guard lock(mutex_);
  shards_[shard.value].voters = std::move(voters);
}

frames::closed stamp_tracker::promise(timestamp time) {
  // Before the terms are read: a vote in a term that is not reported here then carries a clock past `time`.
  clock_.observe(time);
  frames::closed report{.time_ns = time.ns};
  report.terms.reserve(shards_.size());
  report.leads.reserve(shards_.size());
  const std::lock_guard lock(mutex_);
  for (const auto& state : shards_) {
    const auto shard = static_cast<std::uint16_t>(report.terms.size());
    report.terms.push_back(state.term);
    // A leader does not commit() its control batches, so it would wait for such an index until its next batch.
    const auto committed = std::max(state.committed.value, state.in_flight.empty() ? 0 : state.commit_index.load());
    if (state.led_term.value > 0 && (state.in_flight.empty() || state.in_flight.front() > time))
      report.leads.push_back({shard, state.led_term.value, committed, state.voters});
  }
  return report;
}

void stamp_tracker::close(timestamp time) {
  std::unique_lock lock(mutex_);
  closed_ = std::max(closed_, time);
  notify(std::move(lock));
}

void stamp_tracker::set_causal(bool causal) {
  std::unique_lock lock(mutex_);
  causal_ = causal;
  notify(std::move(lock));
}

bool stamp_tracker::causal() const {
  const std::lock_guard lock(mutex_);
  return causal_;
}

timestamp stamp_tracker::oldest_in_flight() const {
  auto oldest = end_of_time;
  for (const auto& state : shards_)
    if (!state.in_flight.empty()) oldest = std::min(oldest, state.in_flight.front());
  return oldest;
}

timestamp stamp_tracker::closed_locked() const {
  if (!clustered_) return std::min(clock_.latest(), timestamp{oldest_in_flight().ns - 1});
  return causal_ ? closed_ : end_of_time;
}

timestamp stamp_tracker::closed() const {
  const std::lock_guard lock(mutex_);
  return closed_locked();
}

std::size_t stamp_tracker::voter_count_min() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::min_element(shards_, {}, [](const auto& state) { return state.voters.size(); })->voters.size();
}

log_cut stamp_tracker::committed() const {
  const std::lock_guard lock(mutex_);
  log_cut cut{.time = newest_, .causal = false};
  for (const auto& state : shards_) cut.last.push_back(state.committed);
  return cut;
}

stamp_tracker::wait_handle stamp_tracker::when_closed(timestamp time, callback done) {
  return wait([this, time] { return closed_locked() >= time; }, std::move(done));
}

stamp_tracker::wait_handle stamp_tracker::when_settled(timestamp time, callback done) {
  return wait([this, time] { return oldest_in_flight() > time; }, std::move(done));
}

stamp_tracker::wait_handle stamp_tracker::when_committed(std::vector<storage::log_index> indexes, callback done) {
  return wait(
      [this, indexes = std::move(indexes)] {
        return mutated("time-closed-before-commit") ||
               std::ranges::equal(shards_, indexes, std::greater_equal{}, &shard_state::committed);
      },
      std::move(done));
}

stamp_tracker::wait_handle stamp_tracker::when_causal(callback done) {
  return wait([this] { return causal_; }, std::move(done));
}

stamp_tracker::wait_handle stamp_tracker::when_open(callback done) {
  return wait([this] { return newest_ > closed_locked(); }, std::move(done));
}

stamp_tracker::wait_handle stamp_tracker::wait(std::function<bool()> ready, callback done) {
  auto handle = std::make_shared<waiter>(waiter{std::move(ready), std::move(done)});
  std::unique_lock lock(mutex_);
  waiters_.push_back(handle);
  notify(std::move(lock));
  return handle;
}

void stamp_tracker::notify(std::unique_lock<std::mutex> lock) {
  std::vector<callback> due;
  std::erase_if(waiters_, [&](const std::weak_ptr<waiter>& handle) {
    const auto waiting = handle.lock();
    if (waiting && !waiting->ready()) return false;
    if (waiting) due.push_back(std::move(waiting->done));
    return true;
  });
  lock.unlock();
  for (const auto& done : due) done();
}

}  // namespace bv::runtime
