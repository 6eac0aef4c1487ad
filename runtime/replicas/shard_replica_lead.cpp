// The half of a replica that runs while this node leads: from when on it serves, what it appends, to whom it hands over.
#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/replicas/shard_replica.hpp"
#include "storage/backup/epoch.hpp"

namespace bv::runtime {

using storage::log_index;

void shard_replica::on_snapshot(const entity_key& of, const storage::snapshot& taken) {
  const frames::snapshot told{of.text(), taken.version, taken.index.value, taken.data};
  for (const auto& one : group_->status().members.servers)
    if (one.id != self_.value) around_.tell(node_id{one.id}, told);
}

/// Whatever came before this leadership must have taken effect, or an entity would be recovered without it.
bool shard_replica::knows_end() const {
  if (role_ == role::serving) return true;
  return leads_ && role_ == role::following && group_ && taken_in_.next() == group_->next_index();
}

void shard_replica::serve_when_level() {
  if (!leads_ || failed_ || role_ != role::following || heir_.value > 0) return;
  if (!knows_end() && !mutated("served-before-level")) return;
  if (!around_.try_hold()) return;
  around_.stamps.lead(shard_, group_->term());  // the read models that it waits for need the shard's closed time
  if (!facts_level_ && !mutated("served-before-facts-level")) return;
  if (!clock_trusted_ || around_.integrity.is_quarantined()) return;
  leader_ = self_;
  role_ = role::serving;
  if (auto started = served_->start(); !started) return fail(started.error());
  if (group_->status().members.servers.size() > 1)
    around_.notes({note_level::info, name() + " is led by this node, in term " +
                                         std::to_string(storage::term_within_epoch(group_->term()))});
  preference_at_ms_ = around_.host.now_ms() + between_preferences_ms;
  last_at_preference_ = taken_in_;
  look_at_followers();
  publish();
  around_.moved();
}

error shard_replica::leadership_lost() {
  return {error_kind::timeout,
          "leadership_lost",
          "this node lost leadership of the shard and the outcome is unknown; retry a read, or a command with the same "
          "command id",
          {},
          100};
}

void shard_replica::stop_serving(const error& why) {
  around_.stamps.step_down(shard_);
  heir_ = {};
  refused_next_.reset();
  leader_ = {};
  if (std::exchange(role_, role::following) != role::following) served_->step_down(why);
}

// The shard asks for it only while it serves.
log_place shard_replica::next() const {
  return {refused_next_.value_or(group_->next_index()), group_->next_offset(), group_->term()};
}

void shard_replica::append(shared_bytes batch, storage::event_offset) {
  if (refused_next_) {
    refused_next_ = refused_next_->next();
    return;
  }
  const auto index = group_->next_index();
  // Another shard may have quarantined the node during a decision, which then saw no read models.
  auto proposed = around_.integrity.is_quarantined() ? around_.integrity.check() : group_->propose(std::move(batch));
  if (proposed || mutated("refused-proposal-ignored")) return;
  if (!mutated("refused-batch-replaced")) refused_next_ = index.next();
  // What the entities have decided since will not be in the log. Not at once: the shard is in the middle of it.
  around_.host.post([this] {
    if (role_ == role::following) return;
    stop_serving(leadership_lost());
    publish();
    around_.moved();
    take_in();
  });
}

void shard_replica::confirm(std::function<void(result<void>)> done) {
  if (mutated("deposed-leader-serves-read")) return done({});
  if (!group_ || around_.integrity.is_quarantined()) return done(failure(leadership_lost()));
  group_->read_barrier(
      [done = std::move(done)](const result<log_index>& sure) { done(sure ? result<void>{} : failure(sure.error())); });
}

staleness shard_replica::how_stale() const {
  return {.leader_known = leader_.value > 0 && !repair_, .batches_behind = committed_.value - taken_in_.value};
}

// --- Handing over ------------------------------------------------------------------------------------------------

void shard_replica::hand_over(node_id to) {
  if (role_ != role::serving || to == self_) return;
  role_ = role::draining;
  heir_ = to;
  leader_ = {};
  drain_until_ms_ =
      around_.host.now_ms() + std::max<std::uint64_t>(drain_ms_max, options_.consensus.election_timeout_ms);
  publish();
  around_.moved();
  go_on_draining();
}

void shard_replica::go_on_draining() {
  if (!served_->idle() && around_.host.now_ms() < drain_until_ms_) return;
  const auto to = heir_;
  stop_serving(leadership_lost());
  heir_ = to;  // until it is known who leads, nobody serves here
  around_.host.post([this, to] {
    if (!group_) return;
    group_->transfer(to, [this, to](const result<void>& outcome) {
      if (heir_ == to) heir_ = {};
      if (!outcome)
        around_.notes({note_level::warning, name() + ": node " + std::to_string(to.value) +
                                                " did not take over leadership: " + describe(outcome.error())});
      take_in();
    });
  });
}

void shard_replica::look_for_preferred() {
  const auto now_ms = around_.host.now_ms();
  if (role_ != role::serving || now_ms < preference_at_ms_) return;
  preference_at_ms_ = now_ms + between_preferences_ms;
  look_at_followers();
  const auto earlier_last = std::exchange(last_at_preference_, taken_in_);
  if (preferred_.value == 0 || preferred_ == self_ || changing_) return;
  const auto now = group_->status();
  if (!replication::votes(now.members, preferred_)) return;
  const auto follower = group_->follower(preferred_);
  // A node whose disk has stalled may be only a few entries behind. Each transfer to it would interrupt the shard.
  if (!follower || follower->match < earlier_last) return;
  if (follower->match.value + entries_behind_max >= now.raft.last.value && may_lead(preferred_)) hand_over(preferred_);
}

void shard_replica::look_at_followers() {
  const auto now = group_->status();
  std::vector<follower_status> seen;
  for (const auto& one : now.members.servers) {
    const auto follower = group_->follower(replication::server_id{one.id});
    const auto match = one.id == self_.value ? now.raft.last : follower ? follower->match : log_index{};
    seen.push_back({.node = node_id{one.id},
                    .votes = one.role == replication::server_role::voter,
                    .entries_behind = now.raft.last.value - std::min(match, now.raft.last).value});
  }
  around_.standing.set_followers(std::move(seen));
}

node_id shard_replica::heir() const {
  node_id best;
  log_index furthest;
  if (role_ != role::serving) return best;
  for (const auto& one : group_->status().members.servers) {
    const node_id who{one.id};
    if (one.role != replication::server_role::voter || !may_lead(who)) continue;
    const auto follower = group_->follower(who);
    if (!follower || (best.value > 0 && follower->match <= furthest)) continue;
    best = who;
    furthest = follower->match;
  }
  return best;
}

}  // namespace bv::runtime
