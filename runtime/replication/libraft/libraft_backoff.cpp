// Each new term costs every server of a group one or two fsyncs. If hundreds of groups hold elections at once, votes and
// heartbeats wait behind these for longer than the election timeout, which starts more elections. So the timeout doubles
// with each further term that brings no stable leader. A server that is cut off only asks for pre-votes, which begin no
// term, so a partition does not lengthen its timeout.
#include <algorithm>

#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_consensus.hpp"

namespace bv::replication {
namespace {

/// Enough for a failover with a split vote, and the transfer that follows.
constexpr unsigned terms_before_backoff = 3;
constexpr unsigned backoff_doublings_max = 4, backoff_timeout_ms_max = 5000;
/// A leader is stable after this many election timeouts.
constexpr std::uint64_t stable_leader_timeouts = 8;

}  // namespace

void libraft_consensus::back_off() {
  led_since_ms_ = world_.now_ms();
  leader_rested_ms_ = 0;
  set_unsettled_terms(std::min(unsettled_terms_ + 1, terms_before_backoff + backoff_doublings_max));
}

void libraft_consensus::end_backoff_when_stable() {
  if (unsettled_terms_ == 0) return;
  if (view().leader == server_id{}) led_since_ms_ = world_.now_ms();
  if (world_.now_ms() - led_since_ms_ + leader_rested_ms_ >= stable_leader_timeouts * raft_->election_timeout)
    set_unsettled_terms(0);
}

void libraft_consensus::set_unsettled_terms(unsigned count) {
  unsettled_terms_ = count;
  const auto doublings = count - std::min(count, terms_before_backoff);
  const auto configured_ms = options_.election_timeout_ms;
  const auto timeout_ms = std::max(configured_ms, std::min(configured_ms << doublings, backoff_timeout_ms_max));
  if (timeout_ms == raft_->election_timeout) return;
  raft_set_election_timeout(raft_.get(), timeout_ms);
  // libraft draws a follower's timeout only when it becomes one.
  if (raft_->state == RAFT_FOLLOWER)
    raft_->follower_state.randomized_election_timeout =
        timeout_ms + static_cast<unsigned>(world_.random_below(timeout_ms + 1));
}

}  // namespace bv::replication
