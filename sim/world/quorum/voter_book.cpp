#include "sim/world/quorum/voter_book.hpp"

#include <algorithm>
#include <iterator>
#include <memory>

#include "runtime/replication/types.hpp"
#include "storage/batch.hpp"

namespace bv::sim {

void voter_book::stored(std::uint64_t node, storage::shard_id shard, storage::log_index index, bytes_view data) {
  auto& known = stored_[{shard, node}];
  known.erase(index);
  if (auto found = decode(shard, index, data)) known.emplace(index, *std::move(found));
}

void voter_book::truncated(std::uint64_t node, storage::shard_id shard, storage::log_index from) {
  auto& known = stored_[{shard, node}];
  known.erase(known.lower_bound(from), known.end());
}

void voter_book::committed(storage::shard_id shard, storage::log_index index, bytes_view data) {
  if (auto found = decode(shard, index, data)) committed_[shard].emplace(index, *std::move(found));
}

void voter_book::lost(storage::shard_id shard, storage::log_index from) {
  auto& agreed = committed_[shard];
  agreed.erase(agreed.lower_bound(from), agreed.end());
}

void voter_book::restored(const std::vector<storage::log_index>& cut) {
  cut_ = cut;
  stored_.clear();
  committed_.clear();
}

bool voter_book::is_committed_voter(std::uint64_t node, storage::shard_id shard) const {
  const auto& agreed = committed_in(shard);
  return !agreed.empty() && agreed.rbegin()->second.voters.contains(node);
}

/// Batches are committed in order, so the old configuration is known however the node got its log.
voter_book::tally voter_book::count_copies(std::uint64_t node, storage::shard_id shard, storage::log_index index,
                                           const node_set& holders) const {
  std::vector<const configuration*> candidates;
  const auto& own = stored_by(node, shard);
  for (auto at = own.lower_bound(index); at != own.end(); ++at) candidates.push_back(&at->second);
  const auto& agreed = committed_in(shard);
  if (const auto next = agreed.lower_bound(index); next != agreed.begin())
    candidates.push_back(&std::prev(next)->second);
  return count_in(candidates, holders);
}

/// A leader is seen only when it sends, which can be after its own changes. Those had no part in its election.
voter_book::tally voter_book::count_votes(std::uint64_t node, storage::shard_id shard, storage::term_number term,
                                          const node_set& supporters) const {
  std::vector<const configuration*> candidates;
  const auto& own = stored_by(node, shard);
  const auto& agreed = committed_in(shard);
  for (auto at = own.rbegin(); at != own.rend(); ++at) {
    if (at->second.term >= term) continue;
    candidates.push_back(&at->second);
    const auto same = agreed.find(at->first);
    if (same != agreed.end() && same->second.term == at->second.term) return count_in(candidates, supporters);
  }
  // The node was not seen to store a committed configuration, but a leader must have the newest one.
  const auto newest =
      std::find_if(agreed.rbegin(), agreed.rend(), [term](const auto& entry) { return entry.second.term < term; });
  if (newest != agreed.rend()) candidates.push_back(&newest->second);
  return count_in(candidates, supporters);
}

std::optional<voter_book::configuration> voter_book::decode(storage::shard_id shard, storage::log_index index,
                                                            bytes_view data) const {
  if (shard.value < cut_.size() && index <= cut_[shard.value]) return std::nullopt;
  if (const auto header = storage::batch_reader::open(data); !header || !header->is_control()) return std::nullopt;
  const auto opened = replication::open_entry(std::make_shared<const bytes>(data));
  if (!opened || opened->kind != replication::entry_kind::configuration) return std::nullopt;
  const auto members = replication::configuration_in(*opened);
  if (!members) return std::nullopt;
  configuration found{opened->term, {}};
  for (const auto& server : members->servers)
    if (server.role == replication::server_role::voter) found.voters.insert(server.id);
  return found;
}

const voter_book::history& voter_book::stored_by(std::uint64_t node, storage::shard_id shard) const {
  const auto found = stored_.find({shard, node});
  return found == stored_.end() ? empty_ : found->second;
}

const voter_book::history& voter_book::committed_in(storage::shard_id shard) const {
  const auto found = committed_.find(shard);
  return found == committed_.end() ? empty_ : found->second;
}

voter_book::tally voter_book::count_in(const std::vector<const configuration*>& candidates,
                                       const node_set& nodes) const {
  tally counted{nodes.size(), founders_ / 2 + 1};
  for (const auto* const candidate : candidates) {
    counted = {0, candidate->voters.size() / 2 + 1};
    for (const auto node : nodes) counted.count += candidate->voters.count(node);
    if (counted.has_quorum()) break;
  }
  return counted;
}

}  // namespace bv::sim
