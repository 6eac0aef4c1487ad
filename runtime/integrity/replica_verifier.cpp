// A conflict shows that two logs differ, but not which is wrong: the leader may be the one that has diverged. So a
// replica asks every peer for its committed batch and digest at one index, and the peers do the same. The replica has
// diverged only in these two cases:
//
//  - A quorum of the voters has committed the same history, and it differs from this one.
//  - A serving leader and a quorum of the voters lack an entry that is committed here.
//
// A sole voter needs a second node to agree with it. Otherwise its own loss would quarantine all other nodes.
// Without such a quorum, the differing replicas ignore each other and keep comparing. Nothing is stored until then.
#include "runtime/integrity/replica_verifier.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

replica_verifier::replica_verifier(storage::shard_id shard, environment env) : shard_(shard), env_(std::move(env)) {
  if (env_.group.digest().found_corruption()) catch_up_at_ms_ = env_.host.now_ms() + catch_up_retry_ms;
}

void replica_verifier::tick(const std::set<replication::server_id>& peers) {
  if (!env_.group.digest().is_complete()) catch_up();
  if (conflict_rounds_ > 0 && env_.host.now_ms() >= conflict_at_ms_ + conflict_expiry_ms) conflict_rounds_ = 0;
  if ((is_round_wanted_ || !differences_.empty()) && env_.host.now_ms() >= round_at_ms_) start_round(peers);
}

bool replica_verifier::needs_ticks() const {
  return is_round_wanted_ ||
         (!env_.group.digest().is_complete() && catch_up_at_ms_ <= env_.host.now_ms() + catch_up_pause_ms);
}

void replica_verifier::catch_up() {
  if (is_reading_ || env_.host.now_ms() < catch_up_at_ms_) return;
  is_reading_ = true;
  env_.host.in_background([this, alive = std::weak_ptr(alive_), &log = env_.log, &host = env_.host, shard = shard_,
                           from = env_.group.digest().catch_up_from()] {
    host.post([this, alive, page = log.read(shard, from, catch_up_page_bytes)] {
      if (alive.expired()) return;
      auto& digest = env_.group.digest();
      is_reading_ = false;
      catch_up_at_ms_ = env_.host.now_ms() + (page && digest.catch_up(*page) ? catch_up_pause_ms : catch_up_retry_ms);
      // An idle group sends no heartbeats that would compare the digest.
      if (digest.is_complete()) is_round_wanted_ = true;
    });
  });
}

void replica_verifier::on_conflict(storage::log_index index) {
  conflict_index_ = index;
  conflict_at_ms_ = env_.host.now_ms();
  is_round_wanted_ = has_new_conflict_ = true;
}

void replica_verifier::start_round(const std::set<replication::server_id>& peers) {
  const auto last_final = env_.group.last_final();
  const question next{std::min(std::max(last_final, conflict_index_), env_.group.digest().last()), last_final,
                      env_.group.term()};
  if (std::exchange(asked_, next) != next) session_ = env_.host.random_below(std::numeric_limits<std::uint64_t>::max());
  shorter_.clear();
  is_leader_shorter_ = false;
  const auto purpose = has_new_conflict_ || !differences_.empty() ? replication::mend_purpose::dispute
                                                                  : replication::mend_purpose::compare;
  if (has_new_conflict_) ++conflict_rounds_;
  is_round_wanted_ = has_new_conflict_ = false;
  round_at_ms_ = env_.host.now_ms() + round_interval_ms;
  for (const auto peer : peers) env_.send(peer, {asked_.index.value, asked_.index.value, session_, purpose});
}

void replica_verifier::receive(replication::server_id peer, const replication::mend_answer& response) {
  if (asked_.index.value == 0 || response.session != session_) return;
  if (response.quarantined) {
    forget(peer);
    return env_.on_peer_differs(peer);
  }
  shorter_.erase(peer);
  // The term is 0 while a peer repairs its log.
  if (response.term > 0 && response.last < asked_.last_final.value) {
    shorter_.insert(peer);
    if (response.leads && response.term >= asked_.term.value) is_leader_shorter_ = true;
  }
  if (response.entries.empty()) {
    if (response.committed > 0 && response.committed < response.from)
      env_.send(peer, {response.committed, response.committed, session_, replication::mend_purpose::compare});
    return;
  }
  const auto batch = storage::batch_reader::open(response.entries.front());
  if (!batch || batch->index().value != response.from) return;
  const storage::digest_point theirs{batch->index(), batch->term(), storage::fingerprint_of(*batch), response.digest};
  const auto later = env_.group.digest().at_or_after(theirs.index);
  if (!later) return;
  if (later->index == theirs.index) return compare(peer, *later, theirs);
  if (!comparing_.insert(peer).second) return;
  env_.host.in_background(
      [this, alive = std::weak_ptr(alive_), &log = env_.log, &host = env_.host, shard = shard_, peer, theirs, later] {
        host.post([this, alive, peer, theirs, own = storage::read_digest_point(log, shard, theirs.index, *later)] {
          if (!alive.expired() && comparing_.erase(peer) > 0 && own) compare(peer, *own, theirs);
        });
      });
}

void replica_verifier::compare(replication::server_id peer, const storage::digest_point& own,
                               const storage::digest_point& theirs) {
  const bool is_replaceable = own.index > env_.group.last_final() && own.term != theirs.term;
  if (is_replaceable) return;
  if (storage::points_differ(own, theirs)) {
    differences_[peer] = {own.index, own.fingerprint != theirs.fingerprint ? theirs.fingerprint : theirs.digest};
    return env_.on_peer_differs(peer);
  }
  // The entry that differed was uncommitted, and has been replaced.
  const auto known = differences_.find(peer);
  if (known != differences_.end() && known->second.index <= own.index && own.digest != 0 && theirs.digest != 0)
    differences_.erase(known);
}

void replica_verifier::forget(replication::server_id peer) {
  differences_.erase(peer);
  comparing_.erase(peer);
  shorter_.erase(peer);
}

bool replica_verifier::has_diverged() const {
  if (differences_.empty() && !is_leader_shorter_) return false;
  if (mutated("quarantine-without-quorum")) return true;
  const auto members = env_.group.status().members;
  const auto is_quorum = [&](const std::set<replication::server_id>& peers) {
    const auto voters = std::ranges::count_if(peers, [&](auto peer) { return replication::votes(members, peer); });
    return peers.size() >= 2 && std::cmp_greater(2 * voters, replication::voters_of(members));
  };
  std::map<difference, std::set<replication::server_id>> histories;
  for (const auto& [peer, history] : differences_) histories[history].insert(peer);
  return (is_leader_shorter_ && is_quorum(shorter_)) ||
         std::ranges::any_of(histories, [&](const auto& history) { return is_quorum(history.second); });
}

}  // namespace bv::runtime
