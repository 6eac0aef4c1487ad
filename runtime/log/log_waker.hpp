#pragma once

#include <algorithm>
#include <atomic>
#include <bit>
#include <caf/actor.hpp>
#include <caf/send.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "runtime/log/reader_progress.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime {

/// Sends an actor one run_action when the log has grown by something that it may want, however often it grows before the
/// actor gets to it. Other events leave the follower dormant (reader_progress.hpp), except for one turn in thousands of
/// them, in which it can store its cursors. That bounds what is read again after a restart or a change of leader.
///
/// After each turn the follower may rest, so that under load a turn brings many events.
/// The rest is longer under sustained load, because a turn has a fixed cost.
///
/// A shard is marked before the turn that its growth causes, so a follower may leave unmarked shards for a later turn.
class log_waker {
 public:
  /// `action` runs on `follower`; the first time at once, without growth. `progress` is told of all growth,
  /// except that of a shard for which `ignores` returns true.
  log_waker(event_log& log, caf::actor follower, std::span<const event_interest> wanted, duration rest,
            std::function<void()> action, std::shared_ptr<reader_progress> progress = {},
            std::function<bool(storage::shard_id)> ignores = {})
      : state_(std::make_shared<state>()) {
    state_->follower = std::move(follower);
    state_->action = std::move(action);
    state_->wanted = event_kinds::of(wanted);
    state_->rest = rest;
    state_->progress = progress ? std::move(progress) : std::make_shared<reader_progress>(log.shard_count());
    state_->marks = std::vector<std::atomic<bool>>(log.shard_count());
    for (auto& mark : state_->marks) mark = true;
    state_->checkpoint_interval = checkpoint_interval(log.shard_count());
    state_->checkpoint_shift = state_->checkpoint_interval / log.shard_count();
    state_->ignores = std::move(ignores);
    following_ = log.follow([state = state_, &log](storage::shard_id shard, const event_kinds& grown) {
      if (state->ignores && state->ignores(shard)) return;
      const auto end = log.end(shard);
      if (grown.may_share(state->wanted))
        state->progress->add_wanted(shard, end);
      else if (!passes_checkpoint(*state, shard, state->progress->add_unwanted(shard, end), end))
        return;
      state->marks[shard.value] = true;
      wake(state);
    });
    state_->progress->begin(log);
    wake(state_);
  }

  /// A dormant follower gets a turn once in so many events of a shard. A power of two.
  static std::uint64_t checkpoint_interval(std::uint16_t shard_count) {
    constexpr std::uint64_t all_shards = 65'536, one_shard_min = 256, one_shard_max = 4096;
    return std::bit_floor(std::clamp(all_shards / shard_count, one_shard_min, one_shard_max));
  }

  ~log_waker() { state_->closed = true; }

  /// Mails the action without a rest: for a follower that lets others run before it goes on. One such mail is on its way
  /// at a time.
  void again() {
    if (state_->mailed_again.exchange(true)) return;
    caf::anon_send(state_->follower, run_action{[to = state_] {
                     to->mailed_again = false;
                     act(to);
                   }});
  }

  /// Causes no turn. Threads: any.
  void mark(storage::shard_id shard) { state_->marks[shard.value] = true; }
  [[nodiscard]] bool is_marked(storage::shard_id shard) const { return state_->marks[shard.value]; }
  /// Call it before reading the shard's end. False if the shard was not marked.
  bool take_mark(storage::shard_id shard) { return state_->marks[shard.value].exchange(false); }

  /// A callback for any thread that has the same effect as growth that the follower wants.
  [[nodiscard]] std::function<void()> callback() const {
    return [weak = std::weak_ptr(state_)] {
      if (const auto to = weak.lock()) wake(to);
    };
  }

  log_waker(const log_waker&) = delete;
  log_waker& operator=(const log_waker&) = delete;

 private:
  /// The load is sustained after this many consecutive rests with wanted growth.
  static constexpr int busy_rests_min = 8, busy_rest_factor = 5;
  static constexpr duration busy_rest_max = std::chrono::milliseconds{25};

  struct state {
    caf::actor follower;
    std::function<void()> action;
    std::function<bool(storage::shard_id)> ignores;
    event_kinds wanted;
    duration rest;
    std::shared_ptr<reader_progress> progress;
    std::uint64_t checkpoint_interval = 0, checkpoint_shift = 0;
    int busy_rests = 0;                    ///< only the follower uses it
    std::vector<std::atomic<bool>> marks;  ///< by shard
    std::atomic<bool> grown{false};        ///< since the last turn began
    std::atomic<bool> mailed{false};       ///< a turn is on its way or being rested from
    std::atomic<bool> mailed_again{false};
    std::atomic<bool> closed{false};
  };
  using shared_state = std::shared_ptr<state>;

  /// The checkpoints of each shard are shifted, so that shards which grow equally do not reach theirs together.
  static bool passes_checkpoint(const state& of, storage::shard_id shard, storage::event_offset from,
                                storage::event_offset to) {
    const auto shift = shard.value * of.checkpoint_shift;
    return from.value + shift < ((to.value + shift) & ~(of.checkpoint_interval - 1));
  }

  static void act(const shared_state& of) {
    if (!of->closed) of->action();
  }

  static void wake(const shared_state& to) {
    to->grown = true;
    if (to->mailed.exchange(true)) return;
    caf::anon_send(to->follower, run_action{[to] {
                     to->grown = false;
                     act(to);
                     if (to->rest <= duration::zero()) return rested(to);
                     caf::delayed_anon_send(to->follower, next_rest(*to), run_action{[to] { rested(to); }});
                   }});
  }

  static duration next_rest(const state& of) {
    if (of.busy_rests < busy_rests_min) return of.rest;
    return std::max(of.rest, std::min(of.rest * busy_rest_factor, busy_rest_max));
  }

  static void rested(const shared_state& from) {
    from->busy_rests = from->grown ? std::min(from->busy_rests + 1, busy_rests_min) : 0;
    from->mailed = false;
    if (from->grown && !from->closed) wake(from);
  }

  shared_state state_;
  std::shared_ptr<void> following_;
};

}  // namespace bv::runtime
