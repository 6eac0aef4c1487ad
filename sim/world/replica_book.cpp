// Raft's own rules (Ongaro's thesis, figure 3.1 and 3.2), as far as they can
// be seen from outside: from messages, disks and what is told to be committed.
#include "sim/world/replica_book.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "sim/observe/breach.hpp"
#include "sim/world/batch_records.hpp"
#include "storage/batch.hpp"

namespace bv::sim {
namespace {

using storage::log_index;
using storage::shard_id;
using storage::term_number;

std::string name_of(std::uint64_t node) { return "n" + std::to_string(node % node_ids_per_restore); }
std::string text_of(shard_id shard, log_index index) {
  return "batch " + std::to_string(index.value) + " of shard " + std::to_string(shard.value);
}
std::string text_of(const std::pair<shard_id, std::uint64_t>& in) {
  return "term " + std::to_string(in.second) + " of shard " + std::to_string(in.first.value);
}
/// Founders enter it without a vote.
constexpr std::uint64_t bootstrap_term = 1;

}  // namespace

void replica_book::appended(std::uint64_t node, shard_id shard, log_index index, bytes_view data) {
  voters_.truncated(node, shard, index);  // a crash may have lost earlier appends
  voters_.stored(node, shard, index, data);
}

void replica_book::written(std::uint64_t node, shard_id shard, log_index index, bytes_view data) {
  voters_.stored(node, shard, index, data);
  held_[{shard, index}][node] = hash64(data);
}

/// What a server has of a term's leader it keeps as long as the term lasts: the
/// leader's log only grows (3.6, Leader Append-Only), and may have been counted.
/// What is committed, and was on its disk, it may have told others of any term.
void replica_book::truncated(std::uint64_t node, shard_id shard, log_index from, term_number now) {
  voters_.truncated(node, shard, from);
  if (const auto copied = rollbacks_.find({shard, node}); copied != rollbacks_.end() && copied->second.is_duplicate)
    return;
  if (diverged_from_.contains({shard, node}) && from <= known_committed_[{shard, node}])
    broken_(breach::promises_kept, name_of(node) + " drops " + text_of(shard, from) + ", which the others have lost");
  for (auto at = held_.lower_bound({shard, from}); at != held_.end() && at->first.first == shard; ++at) {
    const auto known = committed_.find(at->first);
    const bool is_unavoidable = known != committed_.end() && known_committed_[{shard, node}] < at->first.second &&
                                is_at_risk(at->first, known->second);
    const auto had = at->second.extract(node);
    if (!is_unavoidable && !had.empty() && known != committed_.end() && known->second.hash == had.mapped())
      broken_(breach::promises_kept,
              name_of(node) + " drops " + text_of(shard, at->first.second) + ", which is committed");
  }
  const auto found = told_.find({shard, node});
  if (found == told_.end() || found->second.term != now.value || found->second.last < from.value) return;
  if (is_forgotten({shard, now.value})) return;  // the term may have two leaders
  broken_(breach::promises_kept,
          name_of(node) + " drops " + text_of(shard, from) + " and later batches, but acknowledged to the leader of " +
              text_of({shard, now.value}) + " all batches up to " + std::to_string(found->second.last));
}

void replica_book::dropped(std::uint64_t node, shard_id shard) {
  if (voters_.is_committed_voter(node, shard))
    broken_(breach::promises_kept,
            name_of(node) + " removes its copy of shard " + std::to_string(shard.value) + " while it is a voter");
  voters_.truncated(node, shard, log_index{1});
  for (auto at = held_.lower_bound({shard, {}}); at != held_.end() && at->first.first == shard; ++at)
    at->second.erase(node);
  told_.erase({shard, node});
  known_committed_.erase({shard, node});
}

/// Retention may have changed `told`, here or where it came from.
bool replica_book::is_same(const batch& original, const batch& told) {
  if (original.hash == told.hash) return true;
  const auto opened = storage::batch_reader::open(told.data);
  return opened && opened->knows_retention() && says_less(told.data, original.data);
}

bool replica_book::add(std::uint64_t node, shard_id shard, log_index index, bytes_view data) {
  const auto opened = storage::batch_reader::open(data);
  BV_ASSERT(opened, "a batch is committed that can't be read");
  const batch told{hash64(data), opened->term(), bytes(data)};
  const bool follows = follows_history(node, {shard, index}, told);
  auto& known = known_committed_[{shard, node}];
  known = std::max(known, index);
  if (!follows) return false;
  const auto [at, is_new] = committed_.try_emplace({shard, index}, told);
  const auto what = text_of(shard, index);
  if (!is_new) {
    if (!is_same(at->second, told))
      broken_(breach::replicas_agree, name_of(node) + " committed different contents as " + what);
    return false;
  }
  ends_[shard] = index;
  voters_.committed(shard, index, data);
  // A cluster's first entry is committed without a majority.
  if (index <= restored_through_[shard].next()) return true;
  const auto before = committed_.find({shard, log_index{index.value - 1}});
  if (before == committed_.end())
    broken_(breach::replicas_agree,
            name_of(node) + " has committed " + what + ", but no node has committed the previous batch");
  else if (told.term < before->second.term)
    broken_(breach::replicas_agree,
            what + " has term " + std::to_string(told.term.value) + ", but the previous batch has a later term");
  const auto holders = holders_of({shard, index}, told, true);
  if (const auto copies = voters_.count_copies(node, shard, index, holders); !copies.has_quorum())
    broken_(breach::commits_are_safe, name_of(node) + " considers " + what + " committed, but it is on " +
                                          std::to_string(copies.count) + " disks; a quorum is " +
                                          std::to_string(copies.quorum));
  return true;
}

void replica_book::restored(const std::vector<log_index>& cut) {
  std::erase_if(committed_, [&](const auto& entry) { return entry.first.second > cut.at(entry.first.first.value); });
  for (std::size_t i = 0; i < cut.size(); ++i) ends_[shard_id{static_cast<std::uint16_t>(i)}] = cut[i];
  restored_through_ = ends_;
  voters_.restored(cut);
  held_.clear();
  votes_.clear();
  leaders_.clear();
  told_.clear();
}

void replica_book::started(std::uint64_t node) { ends_at_start_[node] = ends_; }

void replica_book::serves(std::uint64_t node, const std::vector<log_index>& taken_in) {
  if (has_rollbacks()) return;  // the leaders may lack committed batches too
  for (const auto& [shard, end] : ends_at_start_[node])
    if (taken_in.at(shard.value) < end)
      broken_(breach::served_when_level, name_of(node) + " leads a shard, and lacks " + text_of(shard, end) +
                                             ", which was committed when it began");
}

/// Whoever counts must count entries of its own term: those of earlier ones may still be replaced
/// (figure 3.7). Followers hear of it message by message, so what is asked is only who leads.
/// A sole voter commits its whole log when it starts: no other server can be elected and replace an entry.
void replica_book::first_to_commit(std::uint64_t node, shard_id shard, log_index index, term_number now) {
  const auto leader = leaders_.find({shard, now.value});
  if (leader == leaders_.end() || leader->second != node) return;
  const auto found = committed_.find({shard, index});
  if (found == committed_.end() || found->second.term == now) return;
  const bool is_sole_voter = voters_.count_copies(node, shard, index.next(), {node}).has_quorum();
  if (is_sole_voter) return;
  broken_(breach::commits_are_safe, name_of(node) + " leads " + text_of({shard, now.value}) + " and counts " +
                                        text_of(shard, index) + ", which is of term " +
                                        std::to_string(found->second.term.value));
}

void replica_book::vote(std::uint64_t voter, std::uint64_t candidate, const shard_term& in) {
  const auto cast = votes_[in].try_emplace(voter, candidate).first->second;
  if (cast != candidate && !is_forgotten(in, voter))
    broken_(breach::promises_kept,
            name_of(voter) + " votes for " + name_of(cast) + " and for " + name_of(candidate) + " in " + text_of(in));
}

void replica_book::lead(std::uint64_t node, const shard_term& in) {
  const auto [leader, is_new] = leaders_.try_emplace(in, node);
  if (is_forgotten(in)) excused_leaders_.emplace(in, node);
  if (excused_leaders_.contains({in, node})) return;
  if (leader->second != node)
    broken_(breach::one_leader_a_term, name_of(leader->second) + " and " + name_of(node) + " both lead " + text_of(in));
  if (!is_new || in.second <= bootstrap_term) return;
  const term_number term{in.second};
  // A sole voter sends no request, so its vote for itself is never seen.
  if (voters_.count_votes(node, in.first, term, {node}).has_quorum()) return;
  voter_book::node_set supporters;
  for (const auto& [voter, candidate] : votes_[in])
    if (candidate == node) supporters.insert(voter);
  if (const auto votes = voters_.count_votes(node, in.first, term, supporters); !votes.has_quorum())
    broken_(breach::one_leader_a_term, name_of(node) + " leads " + text_of(in) + " with " +
                                           std::to_string(votes.count) + " votes; a majority is " +
                                           std::to_string(votes.quorum));
}

void replica_book::sent(std::uint64_t from, std::uint64_t to, shard_id shard, const replication::body& what,
                        const on_disk& disk) {
  const auto durable = [&](std::uint64_t term, bool kept, const std::string& what) {
    const bool term_kept = term <= bootstrap_term || disk.hard.term.value >= term;
    // What was said in an earlier term and is on its way since then was true: nobody can ask for more of a message.
    const bool moved_on = disk.hard.term.value > term;
    if (!term_kept || (!kept && !moved_on))
      broken_(breach::promises_kept, name_of(from) + " sent " + name_of(to) + " state that is not on its disk, in " +
                                         text_of({shard, term}) + ": " + (term_kept ? what : "the term"));
  };
  if (const auto* const asks = std::get_if<replication::vote_request>(&what); asks && !asks->pre_vote) {
    durable(asks->term, disk.hard.vote == from, "its vote for itself");
    vote(from, from, {shard, asks->term});
  } else if (const auto* const answer = std::get_if<replication::vote_answer>(&what);
             answer && answer->granted && !answer->pre_vote) {
    durable(answer->term, disk.hard.vote == to, "its vote");
    vote(from, to, {shard, answer->term});
  } else if (const auto* const request = std::get_if<replication::append_request>(&what)) {
    durable(request->term, true, {});
    lead(from, {shard, request->term});
  } else if (const auto* const success = std::get_if<replication::append_answer>(&what)) {
    durable(success->term, success->rejected > 0 || success->last_index <= disk.last.value,
            "an entry of " + std::to_string(success->last_index) + ", it has " + std::to_string(disk.last.value));
    if (success->rejected > 0) return;
    auto& last = told_[{shard, from}];
    if (last.term != success->term) last = {success->term, 0};
    last.last = std::max(last.last, success->last_index);
  }
}

}  // namespace bv::sim
