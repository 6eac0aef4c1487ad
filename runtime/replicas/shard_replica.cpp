#include "runtime/replicas/shard_replica.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/holdings/held_shards.hpp"

namespace bv::runtime {

using storage::log_index;

shard_replica::shard_replica(storage::shard_id shard, node_id self, environment around,
                             const replication::group_options& options)
    : shard_(shard),
      self_(self),
      around_(std::move(around)),
      options_(options),
      taken_in_(around_.store.derived->through(shard)) {
  make_group();
}

void shard_replica::make_group() {
  group_ = std::make_unique<replication::raft_group>(
      shard_, self_, replication::raft_group::environment{*around_.store.log, around_.peers, around_.host, *this},
      options_);
}

result<void> shard_replica::begin_group() {
  const auto last = around_.store.log->bounds(shard_).last;
  const bool gets_it = !beginning_ || (beginning_->history.value > 0 && beginning_->history != self_);
  BV_ASSIGN(const auto common, replication::read_common_history(*around_.store.log, shard_));
  if (gets_it) {
    joining_ = last.value == 0 || (begun_ && joining_);
    BV_TRY(group_->start());
  } else if (beginning_->history.value == 0 && common) {
    joining_ = last < common->last || (begun_ && joining_);
    BV_ASSIGN(const bool begins, group_->start_on_common_history(beginning_->founders, *common));
    if (begins) committed_ = last;
  } else if (beginning_->history.value == 0) {
    BV_TRY(group_->start(last.value == 0 ? std::optional(beginning_->founders) : std::nullopt));
  } else {
    BV_ASSIGN(const bool begins, group_->start_with_history(beginning_->founders));
    if (begins) committed_ = last;
  }
  if (!begun_) BV_TRY(served_->begin_after(taken_in_));
  begun_ = has_begun_ = true;
  around_.on_applied(taken_in_);
  committed_ = std::max({committed_, group_->status().raft.committed, taken_in_});
  start_verifier();
  return {};
}

void shard_replica::start(const std::optional<group_beginning>& beginning, std::function<void(result<void>)> started) {
  started_ = std::move(started);
  // A node that has followed the feed may have removed its log since, and must not found the group a second time.
  const auto was_fed = around_.store.log->read_cursor(storage::feed_end_cursor, shard_);
  if (!was_fed) return fail(was_fed.error());
  if (was_fed->value == 0) beginning_ = beginning;
  look_at_ms_ = around_.host.now_ms() + around_.host.random_below(options_.between_looks_ms);
  begin();
}

void shard_replica::tick(bool may_rest) {
  // Whatever it missed: without a leader that can be reached nobody rests.
  if (group_ && leader_ != self_ && !reached_.contains(leader_)) group_->doubt_leader();
  if (group_) group_->tick();
  if (group_ && may_rest) group_->rest_when_calm();
  if (repair_) repair_->tick();
  if (waits_to_drop_ && !failed_) continue_drop();
  verify();
  if (role_ == role::draining) go_on_draining();
  look_for_preferred();
  look_at_log();
  publish();
}

void shard_replica::on_level() {
  joining_ = false;
  level_at_ = taken_in_;
  take_in();
}

void shard_replica::receive(replication::message what) {
  const node_id from{what.sender};
  if (const auto* const asked = std::get_if<replication::mend_request>(&what.body)) return answer(from, *asked);
  if (const auto* const given = std::get_if<replication::mend_answer>(&what.body)) {
    if (repair_) repair_->receive(*given);
    if (verifier_) verifier_->receive(from, *given);
    verify();
    return;
  }
  if (verifier_ && verifier_->differs_from(from)) return;
  if (group_) return group_->receive(std::move(what));
  // What is asked at this node goes to whoever leads the others.
  if (!std::holds_alternative<replication::append_request>(what.body) || leader_ == from) return;
  leader_ = from;
  publish();
  around_.moved();
}

// --- What the group says -----------------------------------------------------------------------------------------

void shard_replica::on_committed(log_index index) {
  committed_ = std::max(committed_, index);
  if (role_ == role::following) return take_in();
  if (!mutated("taken-in-twice")) taken_in_ = index;
  served_->on_durable(index);
  around_.on_applied(index);
  if (role_ == role::draining) go_on_draining();
}

void shard_replica::on_leader(storage::term_number, log_index) {
  leads_ = true;
  serve_when_level();
}

void shard_replica::on_follower(replication::server_id leader) {
  leads_ = false;
  if (!mutated("entity-hosted-twice")) stop_serving(leadership_lost());
  around_.standing.set_followers({});
  leader_ = leader;
  publish();
  around_.moved();
}

void shard_replica::on_configuration(const replication::configuration& members, log_index, bool) {
  std::vector<std::uint64_t> voters;
  for (const auto& server : members.servers)
    if (server.role == replication::server_role::voter) voters.push_back(server.id);
  around_.stamps.set_voters(shard_, std::move(voters));
}

/// New voters have promised nothing in earlier closing rounds. The entry has come with a clock past those (ADR 0028).
void shard_replica::on_configuration_append() {
  note_stamp_floor(*around_.store.log, around_.stamps.clock().latest(), shard_);
}

void shard_replica::on_control_entry() {
  if (role_ != role::following) served_->seal();
}

void shard_replica::on_disk_stalled() {
  around_.notes({note_level::error, name() + " leaves its group until a stalled write completes; check the disk"});
}

void shard_replica::on_feed_failed(replication::server_id follower, const error& why) {
  around_.notes(
      {note_level::error, name() + ": node " + std::to_string(follower.value) + " cannot catch up: " + describe(why)});
}

void shard_replica::on_failed(const error& why) {
  if (!repair_ && !quarantined_) fail(why);
}

// --- What the node says ------------------------------------------------------------------------------------------

void shard_replica::on_silence(node_id of, std::uint64_t silent_ms) {
  if (group_ && leader_ == of) return group_->doubt_leader(silent_ms);
  // It may have lost its majority without a word, and has to hear that it still has one.
  if (group_ && leader_ == self_) group_->doubt_leader();
}

void shard_replica::on_lead_notice(node_id peer, bool able) {
  if (able && reached_.contains(peer))
    able_.insert(peer);
  else
    able_.erase(peer);
}

void shard_replica::on_facts_level() {
  facts_level_ = true;
  serve_when_level();
}

void shard_replica::on_link(node_id peer, bool up, bool able) {
  if (up) {
    reached_.insert(peer);
    on_return(peer);
  } else if (reached_.erase(peer) > 0) {
    lost_at_ms_[peer] = around_.host.now_ms();
  }
  on_lead_notice(peer, able);
  if (verifier_) verifier_->forget(peer);
  if (group_) return group_->on_link(peer, up);
  if (up || leader_ != peer) return;
  leader_ = {};
  publish();
  around_.moved();
}

/// Snapshots that it missed would be far from the end of what it has to read back if it leads next.
void shard_replica::on_return(node_id peer) {
  const auto lost = lost_at_ms_.extract(peer);
  if (!lost || role_ != role::serving) return;
  served_->renew_snapshots(std::chrono::milliseconds(around_.host.now_ms() - lost.mapped() + under_way_ms_max));
}

void shard_replica::fail(const error& why) {
  if (std::exchange(failed_, true)) return;
  leads_ = false;
  repair_.reset();
  if (group_) group_->on_journal_failed(why);  // whoever can't apply the log must not lead it
  around_.notes({note_level::error, name() + " has left its Raft group: " + describe(why)});
  stop_serving(leadership_lost());  // not why, which would say that nothing was done: the others may have it
  publish();
  around_.moved();
  if (started_) std::exchange(started_, nullptr)(failure(why));
}

void shard_replica::note_leadership() const {
  const auto& before = around_.standing;
  const auto term = group_ ? group_->term().value : before.term.load();
  const auto known = leader();
  if (before.leader == known.value && before.term == term) return;
  if (known.value > 0 && term > before.led_term && around_.standing.led_term.exchange(term) > 0)
    ++around_.standing.leader_changes;
  const auto who = known == self_ ? "this node" : known.value > 0 ? "node " + std::to_string(known.value) : "nobody";
  around_.flight.note(flight_kind::election, {},
                      {shard_, "term " + std::to_string(storage::term_within_epoch(storage::term_number{term})) + ": " +
                                   who + " leads"});
}

void shard_replica::publish() {
  note_leadership();
  around_.standing.leader.store(leader().value, std::memory_order_relaxed);
  around_.standing.serving.store(role_ == role::serving, std::memory_order_relaxed);
  if (group_) around_.standing.term.store(group_->term().value, std::memory_order_relaxed);
  around_.standing.committed.store((feed_ ? feed_->applied : committed_).value, std::memory_order_relaxed);
  around_.standing.taken_in.store((feed_ ? feed_->applied : taken_in_).value, std::memory_order_relaxed);
  around_.standing.repairing.store(repair_ != nullptr, std::memory_order_relaxed);
}

}  // namespace bv::runtime
