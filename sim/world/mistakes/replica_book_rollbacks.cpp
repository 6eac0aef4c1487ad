// Raft assumes that a voter never forgets. One that runs on an old copy of its directory has, and can elect a leader
// that lacks committed batches. No system can prevent that loss, so the book accepts it, but only for a batch that has
// no quorum without that voter. The book then follows the new history. A node that knows a lost batch to be committed
// has diverged: it must keep the batch and report the conflict.
#include <algorithm>
#include <limits>

#include "sim/world/replica_book.hpp"

namespace bv::sim {

void replica_book::rolled_back(std::uint64_t node, storage::shard_id shard, storage::log_index kept,
                               bool is_duplicate) {
  auto& noted = rollbacks_[{shard, node}];
  noted = {kept, is_duplicate ? std::numeric_limits<std::uint64_t>::max() : 0, is_duplicate};
  if (is_duplicate) return;
  const auto note_terms = [&](const auto& by_term) {
    for (const auto& entry : by_term)
      if (entry.first.first == shard) noted.term = std::max(noted.term, entry.first.second);
  };
  note_terms(votes_);
  note_terms(leaders_);
  for (auto& [where, holders] : held_)
    if (where.first == shard && where.second > kept) holders.erase(node);
  voters_.truncated(node, shard, kept.next());
  told_.erase({shard, node});
  remembers(node, shard, kept);
}

void replica_book::remembers(std::uint64_t node, storage::shard_id shard, storage::log_index through) {
  known_committed_[{shard, node}] = through;
  const auto diverged = diverged_from_.find({shard, node});
  if (diverged != diverged_from_.end() && through < diverged->second) diverged_from_.erase(diverged);
}

bool replica_book::is_diverged(std::uint64_t node) const {
  return std::ranges::any_of(diverged_from_, [node](const auto& entry) { return entry.first.second == node; });
}

bool replica_book::is_forgotten(const shard_term& term, std::uint64_t node) const {
  return std::ranges::any_of(rollbacks_, [&](const auto& entry) {
    return entry.first.first == term.first && (node == 0 || entry.first.second == node) &&
           term.second <= entry.second.term;
  });
}

voter_book::node_set replica_book::holders_of(const place& where, const batch& content, bool with_rolled_back) const {
  voter_book::node_set holders;
  if (const auto stored = held_.find(where); stored != held_.end())
    for (const auto& [holder, hash] : stored->second)
      if (hash == content.hash) holders.insert(holder);
  for (const auto& [voter, forgotten] : rollbacks_) {
    if (voter.first != where.first || where.second <= forgotten.kept || content.term.value > forgotten.term) continue;
    holders.erase(voter.second);
    if (with_rolled_back) holders.insert(voter.second);
  }
  return holders;
}

bool replica_book::is_at_risk(const place& where, const batch& content) const {
  const auto reliable = holders_of(where, content, false);
  return reliable != holders_of(where, content, true) &&
         !voters_.count_copies(0, where.first, where.second, reliable).has_quorum();
}

bool replica_book::follows_history(std::uint64_t node, const place& where, const batch& told) {
  const replica committer{where.first, node};
  if (const auto from = diverged_from_.find(committer); from != diverged_from_.end())
    return where.second < from->second;
  if (!has_rollbacks()) return true;
  const auto current = committed_.find(where);
  if (current == committed_.end() || is_same(current->second, told)) return true;
  has_fork_ = has_fork_ || std::ranges::any_of(rollbacks_, [](const auto& entry) { return entry.second.is_duplicate; });
  const auto [first, last] = lost_.equal_range(where);
  if (std::none_of(first, last, [&](const auto& entry) { return is_same(entry.second, told); })) {
    if (is_at_risk(where, current->second)) {
      lose_from(where);
      return true;
    }
    if (!is_at_risk(where, told)) return true;  // add() reports the conflict
    lost_.emplace(where, told);                 // a former leader has counted a forgotten acknowledgement
    on_loss_(where.first, ends_[where.first].next());
  }
  diverged_from_.emplace(committer, where.second);
  return false;
}

void replica_book::lose_from(const place& first) {
  const auto [shard, index] = first;
  for (auto entry = committed_.find(first); entry != committed_.end() && entry->first.first == shard;)
    lost_.insert(committed_.extract(entry++));
  for (const auto& [witness, known] : known_committed_)
    if (witness.first == shard && known >= index) diverged_from_.emplace(witness, index);
  for (auto& [node, ends] : ends_at_start_) ends.erase(shard);
  voters_.lost(shard, index);
  on_loss_(shard, index);
}

}  // namespace bv::sim
