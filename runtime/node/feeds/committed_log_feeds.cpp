// The event log of the shards that a node does not hold: their feeds, and reads from their replicas (ADR 0064).
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/threads/nonblocking.hpp"
#include "runtime/node/committed_log.hpp"
#include "runtime/order/growth_followers.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/partial/feed_tail.hpp"
#include "runtime/partial/remote_reads.hpp"
#include "runtime/shard_of.hpp"
#include "storage/backup/cursors.hpp"
#include "storage/holdings/held_shards.hpp"

namespace bv::runtime {
namespace {

/// Of all shards together.
constexpr std::size_t tails_size_bytes_max = std::size_t{32} << 20;
constexpr std::uint64_t between_stores_ms = 1'000;
/// The restore epoch is read from the log of shard 0, which this node may never have held.
constexpr std::string_view feed_epoch_cursor = "replication/feed/epoch";

}  // namespace

struct committed_log::fed_shard {
  fed_shard(storage::shard_id shard, std::size_t shard_count, std::uint64_t seed)
      : tail(shard, tails_size_bytes_max / shard_count, seed, shard_count) {}

  feed_tail tail;
  std::shared_ptr<remote_reads> remote;
  // Only the shard's actor uses these.
  bool has_position = false;
  timestamp end_stamp;
  std::uint64_t stored_index = 0, store_at_ms = 0;
};

void committed_log::connect(shard_calls& calls, std::uint64_t seed, const shard_runner& run_on_shard) {
  calls_ = &calls;
  serve_log_reads(calls, *this);
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
    auto& state = *shards_[shard.value];
    state.fed = std::make_shared<fed_shard>(shard, shards_.size(), seed);
    // Only the shard's actor announces its growth.
    const auto wake = [this, shard, run_on_shard](const event_kinds& kinds) {
      run_on_shard(shard, [this, shard, kinds] { followers_->notify(shard, kinds); });
    };
    state.fed->remote = std::make_shared<remote_reads>(shard, shards_.size(), calls, wake);
    const auto stored = [&](std::string_view cursor) {
      return store_.log->read_cursor(cursor, shard).value_or(storage::event_offset{}).value;
    };
    const auto index = stored(storage::feed_cursor);
    if (index == 0) {
      holdings_[shard].stamp_ns = (state.stored_stamp = newest_stamp(*store_.log, shard)).ns;
      continue;
    }
    holdings_[shard].held = false;
    holdings_[shard].applied = state.fed->stored_index = index - 1;
    state.committed = std::max<std::uint64_t>(stored(storage::feed_end_cursor), 1) - 1;
    state.fed->has_position = index > 1;
    state.fed->end_stamp = timestamp{static_cast<std::int64_t>(stored(storage::feed_stamp_cursor))};
    shard_holdings::raise(observed_epoch_, stored(feed_epoch_cursor));
    stamps_.commit(shard, storage::log_index{index - 1}, {});
  }
}

void committed_log::release(storage::shard_id shard) {
  BV_ASSERT(holds(shard) && !led_here(shard), "a shard is released twice, or while it is led here");
  auto& state = *shards_[shard.value];
  state.fed->end_stamp = stamp_at(*this, shard, end(shard));
  holdings_.set_serves_reads(shard, false);
  holdings_[shard].held = false;
  state.recent.forget(storage::log_index{~std::uint64_t{0}});
  state.fed->has_position = false;
  store_position(shard);
  followers_->notify(shard, event_kinds::all());
}

bool committed_log::try_hold(storage::shard_id shard, storage::log_index applied) {
  if (holds(shard)) return true;
  auto& state = *shards_[shard.value];
  auto& holding = holdings_[shard];
  if (applied.value < std::max(holding.applied.load(), holding.seen.load()) || state.stored_end < state.committed)
    return false;
  holding.held = true;
  state.stored_stamp = std::max(state.stored_stamp, timestamp{holding.stamp_ns});
  state.committed = state.stored_end.load();
  holding.stamp_ns = state.stored_stamp.ns;
  holdings_.advance(shard, applied);
  stamps_.commit(shard, applied, state.stored_stamp);
  state.fed->tail.clear();
  storage::note_shard_held(*store_.log, shard, stamps_.clock().latest());
  store_.log->write_cursor(storage::feed_cursor, shard, {});
  followers_->notify(shard, event_kinds::all());
  return true;
}

/// As on_committed(), for several batches.
void committed_log::add_part(std::uint64_t epoch, frames::feed_part part) {
  const storage::shard_id shard{part.shard};
  auto& state = *shards_[shard.value];
  BV_ASSERT(!holds(shard) && part.after <= state.committed, "a feed has a gap, or is of a shard that is held");
  const timestamp stamp{part.stamp_ns};
  const auto index = std::max(part.index, holdings_[shard].applied.load());
  const auto kinds = event_kinds::from_bytes(part.kinds);
  const bool moves = part.through > state.committed;
  stamps_.clock().observe(stamp);
  shard_holdings::raise(observed_epoch_, epoch);
  if (moves) {
    const storage::event_offset first{part.after + 1}, last{part.through};
    if (!part.skips)
      state.kinds.learn({.index = {}, .first_offset = first, .last_offset = last, .data = {}, .kinds = kinds});
    state.fed->end_stamp = timestamp{part.through_stamp_ns};
    state.fed->tail.add(std::move(part));
    state.committed = last.value;
  }
  state.fed->has_position = true;
  holdings_[shard].stamp_ns = std::max(holdings_[shard].stamp_ns.load(), stamp.ns);
  holdings_.advance(shard, storage::log_index{index});
  stamps_.commit(shard, storage::log_index{index}, stamp);
  if (moves) followers_->notify(shard, kinds);
}

std::shared_ptr<const feed_filter> committed_log::filter_of(storage::shard_id shard) const {
  return shards_[shard.value]->fed->tail.filter();
}

void committed_log::forget_feed(storage::shard_id shard) { shards_[shard.value]->fed->tail.clear(); }

timestamp committed_log::end_stamp(storage::shard_id shard) const { return shards_[shard.value]->fed->end_stamp; }

bool committed_log::has_position(storage::shard_id shard) const { return shards_[shard.value]->fed->has_position; }

void committed_log::maintain(storage::shard_id shard, std::uint64_t now_ms) {
  auto& fed = *shards_[shard.value]->fed;
  fed.remote->expire(now_ms);
  if (now_ms < fed.store_at_ms) return;
  fed.store_at_ms = now_ms + between_stores_ms;
  fed.tail.expire(now_ms);
  if (!holds(shard) && fed.stored_index != holdings_[shard].applied) store_position(shard);
}

/// A crash can keep the first of these writes and lose the rest. In this order, it never leaves an index whose events
/// lie beyond the stored end, or the stamp of another event.
void committed_log::store_position(storage::shard_id shard) {
  auto& state = *shards_[shard.value];
  state.fed->stored_index = holdings_[shard].applied;
  if (epoch() != 0) store_.log->write_cursor(feed_epoch_cursor, shard, storage::event_offset{epoch()});
  store_.log->write_cursor(storage::feed_stamp_cursor, shard, {});
  store_.log->write_cursor(storage::feed_end_cursor, shard, end(shard).next());
  store_.log->write_cursor(storage::feed_stamp_cursor, shard,
                           storage::event_offset{static_cast<std::uint64_t>(end_stamp(shard).ns)});
  store_.log->write_cursor(storage::feed_cursor, shard, storage::event_offset{state.fed->stored_index + 1});
}

result<borrowed_page> committed_log::borrow_fed(storage::shard_id shard, storage::event_offset after,
                                                std::size_t size_bytes_max, const selection& of) {
  auto& state = *shards_[shard.value];
  const auto last = end(shard);
  after = std::max(after, std::min(last, state.kinds.skip(after, event_kinds::of(of.wanted)).after));
  borrowed_page page{.events = {}, .through = after};
  if (after < last) {
    // Readers that serve many clients on one thread read in a nonblocking_scope.
    const bool is_prompt = calls_->may_wait() || !may_block();
    auto recent = state.fed->tail.read(after, last, size_bytes_max, of.wanted, is_prompt);
    BV_ASSIGN(page, recent ? *std::move(recent)
                           : state.fed->remote->page({after, last, size_bytes_max, of.wanted, of.passes_dropped}));
  }
  page.at_end = page.through >= end(shard);
  return page;
}

result<borrowed_page> committed_log::borrow(storage::shard_id shard, storage::event_offset after,
                                            std::size_t size_bytes_max, const selection& of) {
  BV_ASSERT(shard.value < shards_.size(), "a reader asks for a shard that does not exist");
  if (is_quarantined()) return failure(integrity_->check().error());
  if (holds(shard)) {
    auto page = borrow_held(shard, after, size_bytes_max, of);
    if (holds(shard)) return page;  // otherwise its files may have been removed meanwhile
  }
  return borrow_fed(shard, after, size_bytes_max, of);
}

result<std::vector<logged_event>> committed_log::history(const entity_key& entity, std::uint64_t after_version,
                                                         std::size_t count_max) {
  if (is_quarantined()) return failure(integrity_->check().error());
  const auto shard = shard_of(entity, shards_.size());
  if (holds(shard)) {
    auto events = held_history(entity, after_version, count_max);
    if (holds(shard)) return events;
  }
  return shards_[shard.value]->fed->remote->history(entity, after_version, count_max, end(shard));
}

result<storage::event_offset> committed_log::end_of_epoch(storage::shard_id shard, std::uint64_t epoch) {
  if (holds(shard)) {
    auto last = epochs_.end_of(shard, epoch);
    if (holds(shard)) return last;
  }
  return shards_[shard.value]->fed->remote->end_of_epoch(epoch);
}

}  // namespace bv::runtime
