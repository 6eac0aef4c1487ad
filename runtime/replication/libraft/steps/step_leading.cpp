// What a leader does with libraft 0.22: proposals, the followers' progress, membership changes and transfers.
#include <algorithm>
#include <utility>

#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"
#include "runtime/replication/libraft/steps/step_consensus.hpp"

namespace bv::replication {

bool step_consensus::leads() const { return raft_->state == RAFT_LEADER; }

result<void> step_consensus::submit(entry_label label, std::string_view what) {
  label.term = hard_.term;
  // A leader's libraft must see a configuration, because it keeps the progress of each member.
  const bool is_change = label.kind == entry_kind::configuration;
  const auto payload = is_change ? encoding_of(label.members) : raft_buffer{raft_malloc(1), 1};
  raft_entry entry{label.term.value, is_change ? RAFT_CHANGE : RAFT_COMMAND, payload, payload.base};
  raft_event event{.type = RAFT_SUBMIT};
  event.submit = {.entries = &entry, .n = 1};
  const auto code = step(event, {&label, 1});
  if (code != 0) raft_free(payload.base);
  return outcome_of(code, what);
}

// --- Followers ---------------------------------------------------------------------------------------------------

void step_consensus::track_followers() {
  if (!leads()) return;
  const auto current = members();
  std::erase_if(followers_, [&](const auto& one) { return member(current, one.first) == nullptr; });
  for (const auto& one : current.servers)
    followers_.try_emplace(server_id{one.id}, follower_progress{.next = last_ + 1, .heard_ms = world_.now_ms()});
}

std::uint64_t step_consensus::match_of(server_id who) const {
  raft_index match = 0;
  raft_match_index(raft_.get(), who.value, &match);
  return match;
}

/// After a stall, the responses of that time are still unread. For one timeout, silence counts only up to its start.
std::uint64_t step_consensus::listened_until_ms() const {
  return world_.now_ms() < stall_.excused_until_ms ? stall_.began_ms : world_.now_ms();
}

bool step_consensus::is_silent(const follower_progress& follower) const {
  return follower.heard_ms + raft_->election_timeout < listened_until_ms();
}

std::optional<follower_view> step_consensus::follower(server_id who) const {
  const auto found = followers_.find(who);
  if (found == followers_.end()) return std::nullopt;
  return follower_view{found->second.is, storage::log_index{match_of(who)}, storage::log_index{found->second.next}};
}

void step_consensus::check_followers() {
  const auto now_ms = world_.now_ms();
  if (const auto previous_ms = std::exchange(ticked_ms_, now_ms); now_ms - previous_ms > raft_->election_timeout / 2)
    stall_ = {.began_ms = previous_ms, .excused_until_ms = now_ms + raft_->election_timeout};
  const auto until_ms = listened_until_ms();
  raft_->election_timer_start = until_ms - std::min<std::uint64_t>(until_ms - leads_since_ms_, raft_->election_timeout);
  for (auto& [who, progress] : followers_)
    if (is_silent(progress)) progress.is = pace::probing;
}

void step_consensus::receive_response(server_id from, append_answer what) {
  if (const auto found = followers_.find(from); found != followers_.end() && what.term == hard_.term.value) {
    auto& progress = found->second;
    const auto match = match_of(from);
    progress.heard_ms = world_.now_ms();
    if (what.rejected > match) {
      what.last_index = std::clamp(what.last_index, match, what.rejected - 1);
      progress.next = what.last_index + 1;
      if (progress.is == pace::streaming) progress.is = pace::probing;
    } else if (what.rejected > 0) {
      what = {what.term, 0, match};
    } else if (what.last_index > match) {
      progress.next = what.last_index + 1;
      if (progress.is != pace::left_behind || what.last_index >= progress.snapshot_index) progress.is = pace::streaming;
    }
  }
  step_message(from, what, {});
}

result<void> step_consensus::transfer(server_id to) {
  if (raft_transferee(raft_.get()) != 0) return outcome_of(RAFT_CANTCHANGE, "a transfer");
  raft_event event{.type = RAFT_TRANSFER};
  event.transfer = {.server_id = to.value};
  return outcome_of(step(event), "a transfer");
}

// --- Membership --------------------------------------------------------------------------------------------------

result<void> step_consensus::check_change(std::string_view what) const {
  if (!leads() || raft_transferee(raft_.get()) != 0) return outcome_of(RAFT_NOTLEADER, what);
  if (promoted_ || !view().configuration_committed) return outcome_of(RAFT_CANTCHANGE, what);
  return {};
}

result<void> step_consensus::submit_change(configuration changed, std::string_view what) {
  BV_TRY(submit({.kind = entry_kind::configuration, .members = std::move(changed)}, what));
  change_index_ = last_;
  return {};
}

result<void> step_consensus::submit_role(server_id who, server_role role) {
  auto changed = members();
  std::ranges::find(changed.servers, who.value, &server::id)->role = role;
  return submit_change(std::move(changed), "a change of role");
}

result<void> step_consensus::add(server_id who) {
  constexpr std::string_view what = "a new server";
  BV_TRY(check_change(what));
  auto changed = members();
  if (member(changed, who) != nullptr) return outcome_of(RAFT_DUPLICATEID, what);
  changed.servers.push_back({who.value, server_role::observer});
  return submit_change(std::move(changed), what);
}

result<void> step_consensus::remove(server_id who) {
  constexpr std::string_view what = "a removal";
  BV_TRY(check_change(what));
  auto changed = members();
  if (std::erase_if(changed.servers, [&](const server& one) { return one.id == who.value; }) == 0)
    return outcome_of(RAFT_BADID, what);
  return submit_change(std::move(changed), what);
}

result<void> step_consensus::assign(server_id who, server_role role) {
  constexpr std::string_view what = "a change of role";
  BV_TRY(check_change(what));
  const auto current = members();
  const auto* const found = member(current, who);
  if (found == nullptr) return outcome_of(RAFT_NOTFOUND, what);
  if (found->role == role) return outcome_of(RAFT_BADROLE, what);
  if (role != server_role::voter || match_of(who) == last_) return submit_role(who, role);
  raft_event event{.type = RAFT_CATCH_UP};
  event.catch_up = {.server_id = who.value};
  BV_TRY(outcome_of(step(event), what));
  promoted_ = who;
  return {};
}

void step_consensus::continue_change() {
  constexpr std::string_view what = "a membership change";
  if (!promoted_ && !change_index_) return;
  if (!leads()) {
    promoted_.reset();
    change_index_.reset();
    change_outcome_ = outcome_of(RAFT_LEADERSHIPLOST, what);
  } else if (promoted_) {
    int status = RAFT_CATCH_UP_NONE;
    raft_catch_up(raft_.get(), promoted_->value, &status);
    if (status == RAFT_CATCH_UP_RUNNING) return;
    const auto who = *std::exchange(promoted_, std::nullopt);
    auto submitted =
        status == RAFT_CATCH_UP_FINISHED ? submit_role(who, server_role::voter) : outcome_of(RAFT_NOCONNECTION, what);
    if (!submitted) change_outcome_ = std::move(submitted);
  } else if (committed_ >= *change_index_) {
    change_index_.reset();
    change_outcome_ = result<void>{};
  }
}

}  // namespace bv::replication
