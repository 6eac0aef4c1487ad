// What a replica does when logs differ. runtime/integrity/replica_verifier.cpp decides which one has diverged.
//
// The node's other replicas stop leading, because decisions use read models of all shards. They keep voting: otherwise
// two nodes that have diverged in different shards would leave every shard without a quorum.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "runtime/replicas/shard_replica.hpp"

namespace bv::runtime {

void shard_replica::start_verifier() {
  group_->protect(committed_);
  const auto send = [this](node_id peer, const replication::mend_request& request) {
    around_.peers.send({shard_.value, self_.value, peer.value, request});
  };
  verifier_ = std::make_unique<replica_verifier>(
      shard_, replica_verifier::environment{*around_.store.log, *group_, around_.host, send, around_.on_peer_differs});
  around_.integrity.set_verification(shard_, false, !group_->digest().is_complete());
}

bool shard_replica::needs_verification_ticks() const {
  return (verifier_ && verifier_->needs_ticks()) || (leads_ && around_.integrity.is_quarantined());
}

void shard_replica::verify() {
  if (!verifier_ || failed_) return;
  if (verifier_->has_diverged()) return quarantine();
  verifier_->tick(reached_);
  const bool was_disputed = std::exchange(disputed_, verifier_->is_disputed());
  if (disputed_ && !was_disputed)
    around_.notes({note_level::error, name() + ": the replicas have different histories; run `bv admin check`"});
  around_.integrity.set_verification(shard_, disputed_, !group_->digest().is_complete());
  if (leads_ && around_.integrity.is_quarantined()) give_up_leadership();
}

void shard_replica::quarantine() {
  BV_ASSERT(group_ && !quarantined_ && !repair_, "a replica is quarantined outside its group");
  quarantined_ = true;
  leads_ = joining_ = false;
  if (const auto stored = around_.integrity.quarantine(shard_, committed_); !stored)
    around_.notes({note_level::error, name() + ": cannot store its quarantine: " + describe(stored.error())});
  const auto why = around_.integrity.check().error();
  around_.notes({note_level::error, name() + " has left its Raft group: " + describe(why)});
  group_->on_journal_failed(why);  // ends waiting reads and membership changes
  stop_serving(leadership_lost());
  verifier_.reset();
  group_.reset();
  publish();
  around_.moved();
  take_in();
}

/// It still applies what it had committed, because a backup ends at the last applied batch.
void shard_replica::start_quarantined(storage::log_index committed) {
  quarantined_ = true;
  group_.reset();
  if (const auto begun = served_->begin_after(taken_in_); !begun) return fail(begun.error());
  committed_ = std::max(committed, taken_in_);
  publish();
  take_in();
}

void shard_replica::give_up_leadership() {
  if (role_ != role::following) {
    stop_serving(leadership_lost());
    around_.moved();
  }
  const auto now_ms = around_.host.now_ms();
  if (now_ms < give_up_at_ms_) return;
  give_up_at_ms_ = now_ms + options_.consensus.election_timeout_ms;
  std::vector<node_id> voters;
  for (const auto& server : group_->status().members.servers)
    if (server.role == replication::server_role::voter && reaches(node_id{server.id})) voters.emplace_back(server.id);
  // In turn, because another voter may be quarantined too.
  if (!voters.empty()) group_->transfer(voters[give_up_attempts_++ % voters.size()], [](const result<void>&) {});
}

}  // namespace bv::runtime
