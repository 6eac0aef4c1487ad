// The defects that only libraft 0.22 has. libraft_consensus.cpp has the other numbers.
//
// 14. A new leader appends a barrier only if it has uncommitted entries. Reads and membership changes need an entry of
//     its term (6.4), so the adapter appends the missing one.
// 15. Its commit index can be ahead of its own disk, and a follower's can decrease. So the adapter has its own.
// 16. A follower that may not start an election restarts its timer, and so trusts a silent leader again. So such a
//     follower gets no timeout.
// 17. A server that is no candidate reads the candidate's state from a union when a vote arrives. So it gets no votes.
// 18. At every timeout, a leader stops streaming to each follower that has not responded since the previous timeout. So
//     the adapter sets the start of that period.
// 19. A leader resends all unacknowledged entries to a silent follower with every heartbeat. So they are omitted.
// 20. A late rejection moves a follower's next index to or below its match index. So the rejection is limited.
// 21. A transfer starts at the target's next acknowledgement, even if it still lacks entries. The target ignores that
//     request, and no other follows. So an early request is withdrawn.
// 22. A follower ignores a transfer while it writes entries, which is when a 0.15 leader requests it. So it waits.
#include "runtime/replication/libraft/steps/step_consensus.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <vector>

#include "base/assert.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"

namespace bv::replication {
namespace {

using storage::log_index;
using storage::term_number;

/// libraft needs only the terms. It never sees the configurations of other servers' entries (defect 6).
std::vector<raft_entry> entries_without_payload(std::span<const entry_label> labels, void* batch) {
  std::vector<raft_entry> entries;
  entries.reserve(labels.size());
  for (const auto& label : labels) entries.push_back({.term = label.term.value, .type = RAFT_COMMAND, .batch = batch});
  return entries;
}

}  // namespace

result<void> step_consensus::start(const start_point& from) {
  BV_TRY(initialize(from, nullptr, nullptr));
  raft_->tracer = nullptr;  // the default one formats every message into a static buffer
  raft_seed(raft_.get(), static_cast<unsigned>(world_.random_below(std::numeric_limits<unsigned>::max())));
  raft_set_max_inflight_entries(raft_.get(), std::numeric_limits<unsigned>::max());  // the owner limits the bytes
  last_ = committed_ = snapshot_index_ = from.committed.value;
  first_kept_ = last_ + 1;
  terms_[last_] = from.committed_term;
  for (const auto& label : from.entries) record_term(++last_, label.term);

  raft_snapshot_metadata snapshot{.index = snapshot_index_, .term = from.committed_term.value};
  if (!configurations_.empty()) {
    to_libraft(configurations_.rbegin()->second, snapshot.configuration);
    snapshot.configuration_index = configurations_.rbegin()->first.value;
  }
  auto entries = entries_without_payload(from.entries, nullptr);
  raft_event event{.type = RAFT_START};
  event.start = {.term = hard_.term.value,
                 .voted_for = hard_.vote,
                 .metadata = last_ > 0 ? &snapshot : nullptr,
                 .start_index = first_kept_,
                 .entries = entries.data(),
                 .n_entries = static_cast<unsigned>(entries.size())};
  BV_TRY(outcome_of(step(event), "a start"));
  settle();
  return {};
}

void step_consensus::tick() {
  prepare_election();
  if (raft_->state == RAFT_FOLLOWER && (!has_vote() || raft_->last_stored < last_)) return;
  if (leads()) check_followers();
  step_or_fail({.type = RAFT_TIMEOUT});
  settle();
}

void step_consensus::durable(std::uint64_t ticket) {
  raft_event event{.type = RAFT_PERSISTED_ENTRIES};
  event.persisted_entries = {.index = 0};
  for (; !writes_.empty() && writes_.front().ticket <= ticket; writes_.pop_front())
    event.persisted_entries.index = writes_.front().last;
  if (event.persisted_entries.index > raft_->last_stored) step_or_fail(event);
  if (const auto waiting = std::exchange(take_over_, std::nullopt)) hand_over(waiting->first, waiting->second, {});
  settle();
}

void step_consensus::hand_over(server_id from, const body& what, std::span<const entry_label> entries) {
  if (const auto* const stale = std::get_if<append_request>(&what)) {
    // libraft would leave the last index of its rejection uninitialized (defect 12).
    const auto verified = raft_->state == RAFT_FOLLOWER ? raft_->follower_state.match : 0;
    send_to(from, append_answer{hard_.term.value, stale->previous_index, std::min(verified, raft_->last_stored)}, 0);
  } else if (const auto* const response = std::get_if<append_answer>(&what)) {
    receive_response(from, *response);
  } else if (const auto* const request = std::get_if<take_over>(&what); request && raft_->last_stored < last_) {
    take_over_.emplace(from, *request);
  } else if (!std::holds_alternative<vote_answer>(what) || raft_->state == RAFT_CANDIDATE) {
    step_message(from, what, entries);
  }
}

void step_consensus::accept_entries(server_id from, const append_request& what, std::span<const entry_label> entries) {
  verified_term_ = what.term;
  const auto commit_index = raft_->commit_index;
  step_message(from, what, entries);
  raft_->commit_index = std::max(raft_->commit_index, commit_index);
  settle();
}

void step_consensus::step_message(server_id from, const body& what, std::span<const entry_label> entries) {
  const auto address = address_of(from);
  auto message = to_libraft(from, address, what);
  // libraft frees the batch, unless it returns some of the entries for writing.
  auto converted = entries_without_payload(entries, entries.empty() ? nullptr : raft_malloc(1));
  if (message.type == RAFT_APPEND_ENTRIES) {
    message.append_entries.entries = converted.data();
    message.append_entries.n_entries = static_cast<unsigned>(converted.size());
  }
  raft_event event{.type = RAFT_RECEIVE};
  event.receive = {.message = &message};
  step_or_fail(event, entries);
}

void step_consensus::step_or_fail(const raft_event& event, std::span<const entry_label> entries) {
  if (const auto code = step(event, entries); code != 0) why_failed_ = std::string("libraft: ") + raft_strerror(code);
}

int step_consensus::step(raft_event event, std::span<const entry_label> entries) {
  const bool was_leader = leads();
  event.time = world_.now_ms();
  raft_update update{};
  if (const auto code = raft_step(raft_.get(), &event, &update); code != 0) return code;

  if (const storage::hard_state state{term_number{raft_->current_term}, raft_->voted_for}; state != hard_) save(state);
  if (leads() != was_leader) {
    followers_.clear();
    leads_since_ms_ = ticked_ms_ = event.time;
    stall_ = {};
    if (leads() && begin_term_if_unelected()) update.messages.n = 0;  // they have the previous term
    track_followers();
  }
  if ((update.flags & RAFT_UPDATE_ENTRIES) != 0) {
    const entry_label barrier{hard_.term, entry_kind::barrier, {}};  // the only entry that libraft makes itself
    write(update.entries.index, entries.empty() ? std::span(&barrier, 1) : entries.last(update.entries.n));
    raft_free(update.entries.batch->batch);
  }
  for (const auto& message : std::span(update.messages.batch, update.messages.n)) send(message);
  return 0;
}

void step_consensus::write(std::uint64_t first, std::span<const entry_label> entries) {
  BV_ASSERT(first > committed_ && first <= last_ + 1, "libraft writes a committed entry, or leaves a gap");
  bool is_reconfigured = false;
  if (first <= last_) {
    last_ = first - 1;
    terms_.erase(terms_.lower_bound(first), terms_.end());
    is_reconfigured = std::erase_if(configurations_, [&](const auto& one) { return one.first.value >= first; }) > 0;
    for (auto& pending : writes_) pending.last = std::min(pending.last, last_);
    world_.truncate(log_index{first});
  }
  for (const auto& label : entries) {
    record_term(++last_, label.term);
    if (label.kind == entry_kind::barrier && leads()) {
      barrier_ = log_index{last_};
      barrier_term_ = label.term.value;
    } else if (label.kind == entry_kind::configuration) {
      configurations_[log_index{last_}] = label.members;
      is_reconfigured = true;
    }
  }
  if (is_reconfigured) {
    // libraft treats the newest configuration as committed, so that it never rolls one back itself.
    const bool is_known = !configurations_.empty();
    set_members(is_known ? configurations_.rbegin()->second : configuration{});
    raft_->configuration_committed_index = is_known ? configurations_.rbegin()->first.value : 0;
    raft_->configuration_uncommitted_index = 0;
    track_followers();
  }
  writes_.push_back({next_ticket_, last_});
  world_.append(log_index{first}, {entries.begin(), entries.end()}, next_ticket_++);
}

void step_consensus::record_term(std::uint64_t index, term_number term) {
  if (terms_.rbegin()->second != term) terms_[index] = term;
}

term_number step_consensus::term_at(std::uint64_t index) const {
  return index < snapshot_index_ || index > last_ ? term_number{} : std::prev(terms_.upper_bound(index))->second;
}

void step_consensus::send(const raft_message& what) {
  const server_id to{what.server_id};
  if (to.value == 0) return;  // a response to a leader that this server has given up
  std::size_t entries = 0;
  auto message = to_body(what, entries);
  // A follower must not serve an entry that the leader's reads do not include yet.
  if (auto* const request = message ? std::get_if<append_request>(&*message) : nullptr)
    request->committed = std::min<std::uint64_t>(request->committed, raft_->last_stored);
  if (!message) {
    followers_.at(to).is = pace::left_behind;
    followers_.at(to).snapshot_index = snapshot_index_;
    world_.left_behind(to);
  } else if (what.type == RAFT_TIMEOUT_NOW && match_of(to) < last_) {
    raft_->leader_state.transferring = false;
  } else {
    send_to(to, std::move(*message), entries > 0 && is_silent(followers_.at(to)) ? 0 : entries);
  }
}

void step_consensus::settle() {
  if (leads() && barrier_term_ != hard_.term.value) {
    const auto appended = submit({.kind = entry_kind::barrier}, "a barrier");
    BV_ASSERT(appended, "a leader may append a barrier");
  }
  committed_ = std::max<std::uint64_t>(committed_, std::min(raft_->commit_index, raft_->last_stored));
  const auto uncommitted = configurations_.upper_bound(log_index{committed_});
  if (uncommitted != configurations_.begin()) configurations_.erase(configurations_.begin(), std::prev(uncommitted));
  continue_change();
  if (committed_ - snapshot_index_ >= std::max(retained_ / 2, 1U)) trim();
}

void step_consensus::trim() {
  raft_event event{.type = RAFT_SNAPSHOT};
  event.snapshot = {.metadata = {.index = committed_, .term = term_at(committed_).value}, .trailing = retained_};
  step_or_fail(event);
  snapshot_index_ = committed_;
  if (committed_ > retained_) first_kept_ = std::max(first_kept_, committed_ - retained_ + 1);
  terms_.erase(terms_.begin(), std::prev(terms_.upper_bound(snapshot_index_)));
}

consensus_view step_consensus::view() const {
  consensus_view now{.transferring = raft_transferee(raft_.get()) != 0,
                     .term = hard_.term,
                     .last = log_index{last_},
                     .committed = log_index{committed_},
                     .first_kept = log_index{first_kept_}};
  if (!configurations_.empty()) {
    now.configuration_index = configurations_.rbegin()->first;
    if (configurations_.begin()->first <= now.committed) now.committed_configuration = configurations_.begin()->first;
  }
  now.configuration_committed = now.configuration_index <= now.committed;
  describe_role(now);
  return now;
}

std::unique_ptr<consensus> make_libraft(server_id self, const consensus_options& options, consensus_world& world) {
  return std::make_unique<step_consensus>(self, options, world);
}

}  // namespace bv::replication
