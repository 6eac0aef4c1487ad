// An idle shard's group rests, so that a node with many shards
// pays for those that are used and not for those that it has.
//
//     leads, all is committed, everybody has it, for rest_after_ticks ──"that was all"──→ rests ──whatever happens──→ awake
//     follows, and has all that the leader has ──hears "that was all" ──→ rests ──whatever happens──→ awake
//
// A resting group has no clock: no heartbeat is due, no election either, and when it goes on, no silence has
// passed. That is safe, for Raft is safe at any speed of its clocks. What must not happen is that all rest
// and nobody leads. So it takes nothing to wake a server: a proposal, a read, any message but a heartbeat's
// answer, a link that is lost or made. Whoever lacks something does not rest, becomes impatient, and wakes
// the others by asking for their votes, or, if it has none itself, whether they are there. And that the
// leader's node is alive, its nodes tell each other for all shards together: see heartbeat_timer.
#include <algorithm>

#include "base/mutation.hpp"
#include "runtime/replication/raft_group.hpp"

namespace bv::replication {

using storage::log_index;

bool raft_group::calm(const consensus_view& now) const {
  if (!now.serving || now.transferring || now.committed != now.last || !now.configuration_committed) return false;
  if (reads_.size() > 0 || change_ || transfer_ || !feeds_.empty()) return false;
  return std::ranges::all_of(consensus_->members().servers, [&](const server& one) {
    if (one.id == self_.value) return true;
    const auto other = consensus_->follower(server_id{one.id});
    return other && other->match == now.last;
  });
}

void raft_group::rest_when_calm() {
  if (!working() || rests()) return;
  const auto now = consensus_->view();
  const bool still = calm(now) && now.last == calm_at_;
  calm_at_ = now.last;
  calm_ticks_ = still ? calm_ticks_ + 1 : 0;
  const auto* const last = cache_.find(now.last);
  if (calm_ticks_ < rest_after_ticks || last == nullptr) return;
  calm_ticks_ = 0;
  for (const auto& one : consensus_->members().servers)
    if (one.id != self_.value)
      send_message(server_id{one.id}, append_request{.term = now.term.value,
                                                     .previous_index = now.last.value,
                                                     .previous_term = last->term.value,
                                                     .committed = now.committed.value,
                                                     .entries = {},
                                                     .rests = true});
  rests_since_ms_ = around_.host.now_ms();
}

void raft_group::rest_with(server_id leader, const append_request& last_word) {
  const auto now = consensus_->view();
  if (now.is != standing::follower || now.leader != leader || now.term.value != last_word.term) return;
  if (now.last.value != last_word.previous_index || now.committed != now.last) return;
  if (!rests()) rests_since_ms_ = around_.host.now_ms();
}

void raft_group::doubt_leader(std::uint64_t silent_ms) {
  if (!mutated("leaders-end-slept-through")) wake(silent_ms);
}

void raft_group::wake(std::uint64_t silent_ms) {
  calm_ticks_ = 0;
  if (!rests()) return;
  const auto rested_ms = around_.host.now_ms() - *std::exchange(rests_since_ms_, std::nullopt);
  rested_ms_ += rested_ms - std::min(silent_ms, rested_ms);
  consensus_->on_woken(rested_ms);
  around_.listener.on_woken();
}

/// Who has no vote can't call an election, which would wake a leader that rests while this server has been
/// woken. So it asks the voters something: whoever is asked wakes, and a leader that is awake sends heartbeats.
/// A voter asks its leader, which may still rest after a pause of its process that has woken the followers. The default
/// timeout leaves no time for that, because the election is almost due when a follower wakes.
void raft_group::look_for_leader() {
  const auto now = consensus_->view();
  const auto patience_ms = options_.consensus.election_timeout_ms / 2;
  if (now.is != standing::follower || now.silent_ms < patience_ms || now_ms() < look_for_leader_at_ms_) return;
  const auto members = consensus_->members();
  const bool is_voter = votes(members, self_);
  if (is_voter && options_.consensus.election_timeout_ms <= consensus_options{}.election_timeout_ms) return;
  look_for_leader_at_ms_ = now_ms() + patience_ms;
  for (const auto& one : members.servers)
    if (is_voter ? one.id == now.leader.value : one.role == server_role::voter)
      send_message(server_id{one.id}, read_round{now.term.value, 0});
}

/// The algorithm's clock.
std::uint64_t raft_group::now_ms() { return rests_since_ms_.value_or(around_.host.now_ms()) - rested_ms_; }

}  // namespace bv::replication
