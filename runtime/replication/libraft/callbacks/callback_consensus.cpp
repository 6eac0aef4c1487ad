// The defects that only libraft 0.15 has. libraft_consensus.cpp has the other numbers.
//
//  1. It commits what a majority has, of any term (3.6.2, figure 3.7: only of the leader's own term). So a leader
//     appends a barrier first, and gets no follower's success until the barrier is on its own disk. From then on, the
//     entry that it counts, its last stored one, is of its term.
//  2. It counts only its last stored entry, so nothing is committed while the leader's disk is ahead of the responses.
//     So it learns of its own writes only as far as the followers have come: `quorum_match`.
//  3. A follower reports all that it has stored as the leader's, also uncompared entries of an earlier term. So a
//     report is limited to what this leader's requests have matched: `verified_`.
//  5. A new configuration takes effect when its entry is written, and only if the server is still a follower then. So
//     no election starts in between.
// 10. The target of a transfer gets a second vote in a term. So a transfer is forgotten with the leadership.
// 11. A callback from inside the call that it belongs to uses freed memory, and a disk error makes it free memory that
//     it does not own. So callbacks wait until it has returned, and it gets no errors: the group stops instead.
#include "runtime/replication/libraft/callbacks/callback_consensus.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/replication/libraft/callbacks/callback_entries.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"

namespace bv::replication {
namespace {

using storage::log_index;
using storage::term_number;

using apply_request = struct ::raft_apply;  // there is a function of that name too

}  // namespace

callback_consensus::callback_consensus(server_id self, const consensus_options& options, consensus_world& world)
    : libraft_consensus(self, options, world),
      io_(std::make_unique<raft_io>()),
      fsm_(std::make_unique<raft_fsm>()),
      barrier_request_(std::make_unique<struct raft_barrier>()),
      change_(std::make_unique<raft_change>()),
      transfer_(std::make_unique<struct raft_transfer>()) {
  bind_io();
  bind_fsm();
}

callback_consensus::~callback_consensus() { close(); }  // libraft calls back while it closes

result<void> callback_consensus::start(const start_point& from) {
  appended_ = log_index{from.committed.value + from.entries.size()};
  BV_TRY(initialize(from, io_.get(), fsm_.get()));
  start_ = &from;
  const auto outcome = raft_start(raft_.get());
  start_ = nullptr;
  BV_TRY(outcome_of(outcome, "a start"));
  if (!configurations_.empty() && configurations_.rbegin()->first.value > raft_->commit_index) {
    raft_->configuration_uncommitted_index = configurations_.rbegin()->first.value;
    raft_->configuration_index = configurations_.begin()->first.value;
  }
  settle();
  return {};
}

void callback_consensus::tick() {
  if (configuration_unwritten()) return;
  prepare_election();
  tick_(io_.get());
  settle();
}

void callback_consensus::receive(server_id from, const body& what, std::span<const entry_label> entries) {
  if (std::holds_alternative<take_over>(what) && configuration_unwritten()) return;
  const auto* const answer = std::get_if<append_answer>(&what);
  if (answer && answer->rejected == 0 && answer->term == raft_->current_term && raft_->state == RAFT_LEADER &&
      !barrier_stored()) {
    auto& kept = early_answers_[from];
    if (kept.last_index <= answer->last_index) kept = *answer;
    return;
  }
  libraft_consensus::receive(from, what, entries);
}

void callback_consensus::accept_entries(server_id from, const append_request& what,
                                        std::span<const entry_label> entries) {
  if (verified_term_ != what.term) verified_ = raft_->commit_index;
  verified_term_ = what.term;
  roll_back_configuration(what, entries);
  offered_ = what.previous_index + entries.size();
  deliver(from, what, entries);
  offered_ = 0;
}

void callback_consensus::hand_over(server_id from, const body& what, std::span<const entry_label> entries) {
  auto& address = addresses_[from];
  if (address.empty()) address = address_of(from);
  auto message = to_libraft(from, address, what);
  if (message.type == RAFT_APPEND_ENTRIES) fill_entries(entries, message.append_entries);
  receive_(io_.get(), &message);
}

void callback_consensus::durable(std::uint64_t ticket) {
  for (auto& one : appends_) one.durable = one.durable || one.ticket <= ticket;
  settle();
}

void callback_consensus::settle() {
  for (;;) {
    if (!deferred_.empty()) {
      const auto next = std::move(deferred_.front());
      deferred_.pop_front();
      next();
    } else if (raft_->transfer && raft_->state != RAFT_LEADER) {
      raft_->transfer = nullptr;
    } else if (raft_->state == RAFT_LEADER && barrier_term_ != raft_->current_term) {
      lead();
    } else if (raft_->state == RAFT_LEADER && barrier_stored() && !early_answers_.empty()) {
      const auto next = early_answers_.extract(early_answers_.begin());
      deliver(next.key(), next.mapped(), {});
    } else if (!complete_appends()) {
      break;
    }
  }
  if (raft_->state != RAFT_LEADER) early_answers_.clear();
  const auto committed = configurations_.upper_bound(log_index{raft_->configuration_index});
  if (committed != configurations_.begin()) configurations_.erase(configurations_.begin(), std::prev(committed));
}

bool callback_consensus::complete_appends() {
  if (appends_.empty()) return false;
  const auto next = appends_.front();
  const bool early = next.by_leader ? mutated("leader-counts-itself-early") : mutated("follower-acknowledges-early");
  if (!next.durable && !early) return false;
  if (raft_->state == RAFT_LEADER && next.by_leader && next.last > barrier_ && next.last > quorum_match()) return false;
  appends_.pop_front();
  next.done(next.request, 0);
  return true;
}

term_number callback_consensus::term_at(std::uint64_t index) const {
  const auto& log = raft_->log;
  if (index == log.snapshot.last_index) return term_number{log.snapshot.last_term};
  if (index <= log.offset || index > last_index()) return {};
  return term_number{log.entries[(log.front + (index - log.offset - 1)) % log.size].term};
}

std::uint64_t callback_consensus::last_index() const {
  const auto& log = raft_->log;
  return log.offset + (log.front <= log.back ? log.back - log.front : log.size - log.front + log.back);
}

std::uint64_t callback_consensus::snapshot_index() const { return raft_->log.snapshot.last_index; }

result<void> callback_consensus::append() {
  auto* const request = new apply_request{};
  auto payload = payload_of({});
  const auto outcome =
      raft_apply(raft_.get(), request, &payload, 1, [](apply_request* done, int, void*) { delete done; });
  if (outcome != 0) {
    raft_free(payload.base);
    delete request;
  }
  settle();
  return outcome_of(outcome, "a batch");
}

void callback_consensus::retain(std::uint32_t entries) {
  raft_set_snapshot_threshold(raft_.get(), std::max(entries / 2, 1U));
  raft_set_snapshot_trailing(raft_.get(), entries);
}

consensus_view callback_consensus::view() const {
  consensus_view now{
      .transferring = raft_->state == RAFT_LEADER && raft_->transfer != nullptr,
      .term = term_number{raft_->current_term},
      .last = log_index{last_index()},
      .committed = log_index{raft_->last_applied},
      .first_kept = log_index{raft_->log.offset + 1},
      .configuration_index = log_index{std::max(raft_->configuration_index, raft_->configuration_uncommitted_index)},
      .configuration_committed = raft_->configuration_uncommitted_index == 0,
      .committed_configuration = log_index{raft_->configuration_index}};
  describe_role(now);
  return now;
}

std::unique_ptr<consensus> make_libraft(server_id self, const consensus_options& options, consensus_world& world) {
  return std::make_unique<callback_consensus>(self, options, world);
}

}  // namespace bv::replication
