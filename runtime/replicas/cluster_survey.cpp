#include "runtime/replicas/cluster_survey.hpp"

#include <algorithm>
#include <utility>

#include "runtime/replicas/shard_replica.hpp"

#include "storage/backup/epoch.hpp"

namespace bv::runtime {

std::uint64_t cluster_survey::begin(std::vector<node_id> whom) {
  const std::lock_guard lock(mutex_);
  open_.emplace(++last_, question{std::move(whom), {}});
  return last_;
}

void cluster_survey::hear(node_id from, const frames::welcome& said) {
  {
    const std::lock_guard lock(mutex_);
    for (auto& [number, one] : open_)
      if (said.status.question == number || said.status.question == 0) one.answers.emplace(from, said);
  }
  heard_.notify_all();
}

survey_answers cluster_survey::end(std::uint64_t question, duration at_most) {
  std::unique_lock lock(mutex_);
  const auto found = open_.find(question);
  if (found == open_.end()) return {};
  heard_.wait_for(lock, at_most, [&one = found->second] {
    return std::ranges::all_of(one.whom, [&](node_id who) { return one.answers.contains(who); });
  });
  auto said = std::move(found->second.answers);
  open_.erase(found);
  return said;
}

shard_status status_of(const shard_standing& one) {
  constexpr auto relaxed = std::memory_order_relaxed;
  return {.leader = node_id{one.leader.load(relaxed)},
          .serving = one.serving.load(relaxed),
          .term = storage::term_number{storage::term_within_epoch(storage::term_number{one.term.load(relaxed)})},
          .leader_changes = one.leader_changes.load(relaxed),
          .committed = storage::log_index{one.committed.load(relaxed)},
          .taken_in = storage::log_index{one.taken_in.load(relaxed)},
          .repairing = one.repairing.load(relaxed),
          .followers = one.followers()};
}

frames::node_status status_of(node_id self, const result<void>& ready,
                              const std::vector<std::unique_ptr<shard_standing>>& standings) {
  frames::node_status said;
  if (!ready) {
    said.code = ready.error().code;
    said.message = ready.error().message;
  }
  for (std::uint16_t i = 0; i < standings.size(); ++i) {
    const auto one = status_of(*standings[i]);
    if (one.leader != self) continue;
    said.leads.push_back({.shard = i, .term = one.term.value, .committed = one.committed.value, .followers = {}});
    for (const auto& each : one.followers)
      said.leads.back().followers.push_back({each.node.value, each.votes, each.entries_behind});
  }
  return said;
}

namespace {

/// It answers, but is of an earlier version.
bool says_nothing(const frames::welcome& of) { return of.status.question == 0; }

void add_own_word(const survey_answers& said, peer_status& to) {
  const auto found = said.find(to.node);
  if (found == said.end()) return;
  const auto& status = found->second.status;
  to.answers = true;
  to.tells = !says_nothing(found->second);
  to.unready_code = status.code;
  to.unready = status.message;
  to.facts = status.facts;
}

bool lives(node_id who, const survey_answers& said) {
  return std::ranges::any_of(said, [who](const auto& one) {
    return std::ranges::find(one.second.reached, who.value) != one.second.reached.end();
  });
}

/// The leader of the latest term that says so.
void add_leader(storage::shard_id shard, const survey_answers& said, shard_status& to) {
  const auto before = said.find(to.leader);
  if (before == said.end() || !says_nothing(before->second)) to.leader = {};
  std::uint64_t latest = 0;
  for (const auto& [who, answer] : said)
    for (const auto& one : answer.status.leads) {
      if (one.shard != shard.value || one.term < latest) continue;
      latest = one.term;
      to.leader = who;
      to.term = storage::term_number{one.term};
      to.committed = std::max(to.committed, storage::log_index{one.committed});
      to.followers.clear();
      for (const auto& each : one.followers)
        to.followers.push_back({node_id{each.node}, each.votes, each.entries_behind});
    }
}

}  // namespace

cluster_status surveyed(cluster_status seen, const survey_answers& said) {
  for (auto& one : seen.nodes) {
    add_own_word(said, one);
    one.lives = one.self || one.reached || one.answers || lives(one.node, said);
  }
  for (std::size_t i = 0; i < seen.shards.size(); ++i)
    add_leader(storage::shard_id{static_cast<std::uint16_t>(i)}, said, seen.shards[i]);
  return seen;
}

}  // namespace bv::runtime
