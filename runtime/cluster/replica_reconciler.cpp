#include "runtime/cluster/replica_reconciler.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

using replication::configuration;
using replication::server_id;
using replication::server_role;

void replica_reconciler::tick(bool leads, std::uint64_t now_ms) {
  if (!leads) return release();
  if (bringing_) check_permit(*bringing_, now_ms);
  if (!wish_ || wish_->settled || changing_ || now_ms < look_at_ms_) return;
  look_at_ms_ = now_ms + between_looks_ms;
  const auto now = around_.group().status().members;
  if (remove_unwanted_copy(now) || add_missing(now, now_ms) || promote(now) || let_go(now) || now_ms < word_at_ms_)
    return;
  word_at_ms_ = now_ms + between_words_ms;
  around_.settle(wish_->revision);
}

void replica_reconciler::check_permit(std::uint64_t who, std::uint64_t now_ms) {
  if (const auto follower = around_.group().follower(server_id{who}); follower && follower->match > brought_) {
    brought_ = follower->match;
    permit_until_ms_ = now_ms + permit_ms_max;
  }
  if (level(who) || !is_wished(who) || now_ms >= permit_until_ms_) release();
}

bool replica_reconciler::is_wished(std::uint64_t who) const {
  return wish_ && (std::ranges::count(wish_->voters, who) > 0 || std::ranges::count(wish_->followers, who) > 0);
}

/// First, so that the log is not copied to a node that would drop it, as after a restore or a cancelled move.
bool replica_reconciler::remove_unwanted_copy(const configuration& now) {
  if (!wish_->followers.empty()) return false;
  const auto unwanted = std::ranges::find_if(
      now.servers, [&](const auto& server) { return server.role != server_role::voter && !is_wished(server.id); });
  if (unwanted == now.servers.end()) return false;
  changing_ = true;
  around_.group().remove(server_id{unwanted->id}, ended());
  return true;
}

bool replica_reconciler::add_missing(const configuration& now, std::uint64_t now_ms) {
  auto wished = wish_->voters;
  wished.insert(wished.end(), wish_->followers.begin(), wish_->followers.end());
  for (const auto who : wished) {
    const auto* const server = member(now, server_id{who});
    if (server && server->role != server_role::observer) continue;
    if (bringing_ || !around_.permits.take()) return true;
    bringing_ = who;
    brought_ = {};
    permit_until_ms_ = now_ms + permit_ms_max;
    changing_ = true;
    // A leader that was deposed in between leaves an observer behind.
    if (server)
      around_.group().demote(server_id{who}, ended());
    else
      around_.group().add_learner(server_id{who}, ended());
    return true;
  }
  return false;
}

bool replica_reconciler::promote(const configuration& now) {
  bool missing = false;
  for (const auto who : wish_->voters) {
    if (votes(now, server_id{who})) continue;
    missing = true;
    if (!level(who) || !keeps_quorum(now, who)) continue;
    changing_ = true;
    around_.group().promote(server_id{who}, ended());
    return true;
  }
  return missing;
}

bool replica_reconciler::let_go(const configuration& now) {
  bool missing = false;
  for (const auto& one : now.servers) {
    if (std::ranges::find(wish_->voters, one.id) != wish_->voters.end()) continue;
    const bool follows = std::ranges::find(wish_->followers, one.id) != wish_->followers.end();
    if (follows && one.role != server_role::voter) continue;
    missing = true;
    // Another leads as soon as the preferred leader is level; it goes on here.
    if (one.id == around_.self.value) continue;
    if (one.role == server_role::voter && !keeps_quorum(now, one.id)) continue;
    changing_ = true;
    if (one.role == server_role::voter)
      around_.group().demote(server_id{one.id}, ended());
    else
      around_.group().remove(server_id{one.id}, ended());
    return true;
  }
  return missing;
}

bool replica_reconciler::level(std::uint64_t who) const {
  const auto follower = around_.group().follower(server_id{who});
  return follower && follower->match.value + entries_behind_max >= around_.group().status().raft.last.value;
}

bool replica_reconciler::keeps_quorum(const configuration& now, std::uint64_t changed) const {
  BV_ASSERT(member(now, server_id{changed}) != nullptr, "only a member of the group gains or loses a vote");
  std::size_t voters = 0, reachable = 0;
  for (const auto& server : now.servers) {
    const bool will_vote = (server.role == server_role::voter) != (server.id == changed);
    if (!will_vote) continue;
    ++voters;
    if (server.id == around_.self.value || around_.reaches(node_id{server.id})) ++reachable;
  }
  return 2 * reachable > voters || mutated("voters-lose-quorum");
}

replication::change_handler replica_reconciler::ended() {
  return [this, alive = std::weak_ptr(alive_)](const result<void>& outcome) {
    if (alive.expired()) return;
    changing_ = false;
    if (outcome) return;
    release();
    around_.failed(outcome.error());
  };
}

void replica_reconciler::release() {
  if (std::exchange(bringing_, std::nullopt)) around_.permits.give_back();
}

}  // namespace bv::runtime
