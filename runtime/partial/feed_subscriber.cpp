#include "runtime/partial/feed_subscriber.hpp"

#include <algorithm>
#include <utility>

namespace bv::runtime {

void feed_subscriber::subscribe(node_id replica, std::uint64_t now_ms) {
  if (replica != source_) {
    unsubscribe();
    source_ = tried_last_ = replica;
  }
  const auto filter = around_.filter();
  sent_filter_ = filter->number;
  sent_ms_ = now_ms;
  has_responded_ = false;
  around_.send(source_, {.ends = false,
                         .after = around_.end().value,
                         .filter_number = filter->number,
                         .filter = filter->number == confirmed_filter_ ? bytes() : filter->encode(),
                         .after_stamp_ns = around_.end_stamp().ns});
}

void feed_subscriber::unsubscribe() {
  if (source_.value != 0) around_.send(source_, {.ends = true, .after = 0, .filter_number = 0, .filter = {}});
  source_ = {};
  confirmed_filter_ = 0;
  has_responded_ = false;
}

void feed_subscriber::try_next_replica(std::uint64_t now_ms) {
  const auto replicas = around_.replicas();
  if (replicas.empty()) {
    leader_ = {};
    return unsubscribe();
  }
  const auto previous = std::ranges::find(replicas, tried_last_);
  subscribe(previous == replicas.end() || previous + 1 == replicas.end() ? replicas.front() : *(previous + 1), now_ms);
}

void feed_subscriber::on_part(node_id from, frames::feed_part part, std::uint64_t now_ms) {
  if (from != source_) {
    // The request that ended this subscription may have been lost.
    if (part.held) around_.send(from, {.ends = true, .after = 0, .filter_number = 0, .filter = {}});
    return;
  }
  const node_id leader{part.leader};
  if (!part.held) {
    source_ = leader_ = {};
    unsubscribe();
    return;  // the next tick tries another replica
  }
  leader_ = leader;
  has_responded_ = true;
  heard_ms_ = now_ms;
  confirmed_filter_ = part.filter_number;
  const bool has_gap = part.after > around_.end().value;
  if (!has_gap) around_.apply(std::move(part));
  if (leader.value != 0 && leader != source_ && around_.is_reachable(leader)) return subscribe(leader, now_ms);
  if (has_gap || confirmed_filter_ == 0 || around_.filter()->number != sent_filter_) subscribe(source_, now_ms);
}

void feed_subscriber::on_lost(node_id peer, std::uint64_t now_ms) {
  if (peer != source_) return;
  leader_ = {};
  try_next_replica(now_ms);
}

void feed_subscriber::tick(std::uint64_t now_ms, bool is_awaited) {
  if (source_.value == 0 || !around_.is_reachable(source_) ||
      (!has_responded_ && now_ms >= sent_ms_ + response_ms_max)) {
    leader_ = {};
    return try_next_replica(now_ms);
  }
  if (!has_responded_) return;
  if (leader_.value == 0 && now_ms >= sent_ms_ + leaderless_ms_max) return try_next_replica(now_ms);
  if (leader_.value != 0 && leader_ != source_ && around_.is_reachable(leader_)) return subscribe(leader_, now_ms);
  if (now_ms >= heard_ms_ + (is_awaited ? awaited_repeat_after_ms : repeat_after_ms) ||
      around_.filter()->number != sent_filter_)
    subscribe(source_, now_ms);
}

}  // namespace bv::runtime
