// libraft behind our interface. It never sees the disk, the network or a batch's bytes. Where it departs from Raft
// (Ongaro's thesis), the adapters correct it. libraft_consensus_test.cpp has a test for each number.
//
// These defects are in 0.15 and 0.22. callback_consensus.cpp and step_consensus.cpp list those of one version.
//
//  4. A lone voter becomes leader without a new term, after a restart even in the one that it led before. So the
//     adapter begins one.
//  6. It rolls an uncommitted configuration back to the wrong one if two are uncommitted, or after a restart. So the
//     adapters keep the configurations themselves.
//  7. It rejects an append request that begins before what it has in memory, or, at index 0, appends it at the wrong
//     place. So the entries that are known to be committed are removed from the request.
//  8. A candidate that has won a pre-vote never asks for another, and increases its term alone. So it is reset.
//  9. A server does not vote unless its own configuration makes it a voter, although the candidate's may be newer
//     (4.1). A group that grows from one voter to two then stops if the first fails before the second knows. So it is
//     a voter while it handles a vote request.
// 12. Its rejection of an earlier term's request at index 0 looks like a success, with an index that is not on disk.
//     The sender may be the leader again by then. So that index is limited to what is stored.
// 13. Its response to a pre-vote repeats the request's term. A server with the longest log then never learns that its
//     term is too low, and no other server can win. So the response has the responder's term, if that is higher.
//
// Snapshots only trim the library's memory, because the journal is the log. Instead of a snapshot, a lagging follower
// gets ordinary append requests from the journal, and libraft continues when the responses reach its memory.
#include "runtime/replication/libraft/libraft_consensus.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"

namespace bv::replication {
namespace {

using storage::log_index;
using storage::term_number;

/// libraft gives a follower that it thinks is reading a snapshot this long before it asks again.
constexpr unsigned feed_timeout_ms = 10'000;
/// How long a learner may take to catch up once its promotion has begun.
constexpr unsigned catch_up_round_ms = 10'000;

}  // namespace

libraft_consensus::libraft_consensus(server_id self, const consensus_options& options, consensus_world& world)
    : self_(self), options_(options), world_(world), raft_(std::make_unique<raft>()) {}

libraft_consensus::~libraft_consensus() { close(); }

void libraft_consensus::close() {
  if (std::exchange(initialized_, false)) raft_close(raft_.get(), [](raft*) {});
}

result<void> libraft_consensus::initialize(const start_point& from, raft_io* io, raft_fsm* fsm) {
  hard_ = from.hard;
  configurations_ = from.configurations;
  BV_TRY(outcome_of(raft_init(raft_.get(), io, fsm, self_.value, address_of(self_).c_str()), "a start"));
  initialized_ = true;
  raft_set_election_timeout(raft_.get(), options_.election_timeout_ms);
  raft_set_heartbeat_timeout(raft_.get(), options_.heartbeat_ms);
  raft_set_install_snapshot_timeout(raft_.get(), feed_timeout_ms);
  raft_set_max_catch_up_round_duration(raft_.get(), catch_up_round_ms);
  raft_set_pre_vote(raft_.get(), true);
  retain(options_.retained_entries);
  return {};
}

void libraft_consensus::prepare_election() {
  end_backoff_when_stable();
  give_up_lost_leader();
  if (raft_->state == RAFT_CANDIDATE && !raft_->candidate_state.in_pre_vote &&
      world_.now_ms() - raft_->election_timer_start >= raft_->candidate_state.randomized_election_timeout) {
    raft_->candidate_state.in_pre_vote = true;
    raft_->candidate_state.disrupt_leader = false;
  }
}

void libraft_consensus::receive(server_id from, const body& what, std::span<const entry_label> entries) {
  if (raft_->state == RAFT_UNAVAILABLE) return;
  if (const auto* const request = std::get_if<append_request>(&what)) return receive_entries(from, *request, entries);
  if (std::holds_alternative<vote_request>(what)) return receive_vote_request(from, what);
  if (const auto* const vote = std::get_if<vote_answer>(&what); vote && mutated("stale-vote-counted"))
    return deliver(from, vote_answer{raft_->current_term, vote->granted, vote->pre_vote}, {});
  deliver(from, what, entries);
}

void libraft_consensus::receive_vote_request(server_id from, const body& what) {
  // libraft trusts a leader until its own election, and a non-voter trusts it for ever (4.2.3: for a timeout).
  if (raft_->state == RAFT_FOLLOWER &&
      (doubts_leader() || world_.now_ms() - raft_->election_timer_start >= raft_->election_timeout)) {
    if (raft_->follower_state.current_leader.id != 0) last_leader_ = raft_->follower_state.current_leader.id;
    raft_->follower_state.current_leader.id = 0;
  }
  if (has_vote() || mutated("learner-refuses-vote")) return deliver(from, what, {});
  const auto real = members();
  auto as_voter = real;
  std::erase_if(as_voter.servers, [this](const server& one) { return one.id == self_.value; });
  as_voter.servers.push_back({self_.value, server_role::voter});
  set_members(as_voter);
  hand_over(from, what, {});
  set_members(real);
  settle();
}

void libraft_consensus::receive_entries(server_id from, append_request what, std::span<const entry_label> entries) {
  if (what.term < raft_->current_term) return deliver(from, what, entries);
  if (what.term == raft_->current_term && raft_->state == RAFT_LEADER) {
    why_failed_ = "server " + std::to_string(from.value) + " leads term " + std::to_string(what.term) + " as well";
    return;
  }
  auto known = snapshot_index();
  if (mutated("conflicting-tail-kept"))
    known = std::max<number>(known, std::min<number>(last_index(), what.previous_index + entries.size()));
  if (what.previous_index < known) {
    entries = entries.subspan(std::min<std::uint64_t>(known - what.previous_index, entries.size()));
    what.previous_index = known;
    what.previous_term = term_at(known).value;
  }
  accept_entries(from, what, entries);
}

void libraft_consensus::deliver(server_id from, const body& what, std::span<const entry_label> entries) {
  hand_over(from, what, entries);
  settle();
}

void libraft_consensus::send_to(server_id to, body what, std::size_t entries) {
  if (auto* const vote = std::get_if<vote_answer>(&what)) vote->term = std::max(vote->term, hard_.term.value);
  world_.send(to, std::move(what), entries);
}

void libraft_consensus::save(const storage::hard_state& state) {
  if (std::exchange(hard_, state).term != state.term) back_off();
  if (state.vote == self_.value) campaign_term_ = state.term.value;
  if (!(state.vote == 0 ? mutated("term-not-durable") : mutated("vote-not-durable"))) world_.save(hard_);
}

bool libraft_consensus::begin_term_if_unelected() {
  if (campaign_term_ == raft_->current_term) return false;
  hard_ = {term_number{raft_->current_term + 1}, self_.value};
  campaign_term_ = hard_.term.value;
  world_.save(hard_);
  raft_->current_term = hard_.term.value;
  raft_->voted_for = hard_.vote;
  return true;
}

void libraft_consensus::set_members(const configuration& members) {
  raft_configuration_close(&raft_->configuration);
  to_libraft(members, raft_->configuration);
}

bool libraft_consensus::has_vote() const {
  const std::span servers(raft_->configuration.servers, raft_->configuration.n);
  return std::ranges::any_of(servers,
                             [this](const auto& one) { return one.id == self_.value && one.role == RAFT_VOTER; });
}

configuration libraft_consensus::members() const { return to_configuration(raft_->configuration); }

void libraft_consensus::describe_role(consensus_view& now) const {
  if (raft_->state == RAFT_UNAVAILABLE || !why_failed_.empty()) {
    now.is = standing::failed;
  } else if (raft_->state == RAFT_LEADER) {
    now.is = standing::leader;
    now.leader = self_;
    now.serving = barrier_term_ == raft_->current_term && now.committed >= barrier_;
  } else if (raft_->state == RAFT_CANDIDATE) {
    now.is = standing::candidate;
  } else {
    now.silent_ms = world_.now_ms() - raft_->election_timer_start;
    // libraft remembers a leader, also one of an earlier term, until its own election. A non-voter has no election, so
    // it forgets the leader when every voter would have.
    const bool heard = now.silent_ms < 2 * std::uint64_t{options_.election_timeout_ms} || has_vote();
    if (verified_term_ == raft_->current_term && heard) now.leader = server_id{raft_->follower_state.current_leader.id};
  }
}

error libraft_consensus::why_failed() const {
  return {error_kind::internal, "consensus_failed", why_failed_.empty() ? std::string(raft_->errmsg) : why_failed_};
}

}  // namespace bv::replication
