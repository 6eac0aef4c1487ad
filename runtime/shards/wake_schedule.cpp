#include "runtime/shards/wake_schedule.hpp"

#include <algorithm>
#include <limits>

#include "base/backoff.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

wake_schedule::wake_schedule(storage::derived_store& derived, storage::shard_id shard)
    : derived_(derived), shard_(shard) {}

void wake_schedule::clear() {
  near_ = {};
  retries_.clear();
  backoffs_.clear();
  read_until_ = refill_at_ = {};
}

result<void> wake_schedule::refill(timestamp now) {
  const auto until = now + horizon;
  if (until <= read_until_) return {};
  // An entity key sorts after the empty one: starting behind {read_until_, ""} would read its last moment
  // again, so start behind the moment itself.
  storage::due_entity after{.due = read_until_ + duration{1}, .entity = {}};
  // Earlier releases registered times before 1970 as they were.
  if (read_until_ == timestamp{}) after.due.ns = std::numeric_limits<std::int64_t>::min();
  refill_at_ = now + backoff_min;  // if the read fails
  if (mutated("timer-lost-at-restart")) after.due = std::max(after.due, now);
  while (true) {
    BV_ASSIGN(auto page, derived_.due(shard_, after, until, page_size));
    for (const auto& found : page) near_.push({std::max(found.due, timestamp{1}), found.entity});
    if (page.size() < page_size) break;
    after = std::move(page.back());
  }
  read_until_ = until;
  refill_at_ = until - horizon / 2;
  return {};
}

void wake_schedule::arm(timestamp due, const entity_key& who) {
  if (due <= read_until_) near_.push({due, who});
}

void wake_schedule::retry(timestamp due, const entity_key& who) {
  const auto [known, added] = retries_.try_emplace(who, due);
  if (!added && known->second <= due) return;
  known->second = due;
  near_.push({due, who});
}

duration wake_schedule::next_backoff(duration previous) { return backoff{backoff_min, backoff_max}.next(previous); }

duration wake_schedule::back_off(const entity_key& who) {
  auto& pause = backoffs_[who];
  return pause = next_backoff(pause);
}

std::optional<entity_key> wake_schedule::pop_due(timestamp now) {
  if (near_.empty() || near_.top().due > now) return std::nullopt;
  auto who = near_.top().entity;
  near_.pop();
  if (const auto tried = retries_.find(who); tried != retries_.end() && tried->second <= now) retries_.erase(tried);
  return who;
}

timestamp wake_schedule::next() const { return near_.empty() ? refill_at_ : std::min(near_.top().due, refill_at_); }

}  // namespace bv::runtime
