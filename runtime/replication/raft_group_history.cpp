// Raft relies on two properties (Ongaro's thesis, figure 3.2): logs with the same index and term are equal up to there,
// and a leader has every committed entry. Both fail if a server loses acknowledged writes, or writes outside its group.
// A follower therefore verifies them before the algorithm sees a request. Its owner finds out which log is wrong.
#include "base/mutation.hpp"
#include "runtime/replication/raft_group.hpp"

namespace bv::replication {

void raft_group::add_digest(append_request& request) const {
  request.last_index = digest_.last().value;
  const auto previous = digest_.at(storage::log_index{request.previous_index});
  if (!previous) return;
  request.previous_fingerprint = previous->fingerprint;
  request.previous_digest = previous->digest;
}

std::optional<storage::log_index> raft_group::find_conflict(const append_request& request,
                                                            const std::vector<entry>& entries) {
  const auto now = consensus_->view();
  if (request.term < leader_term_ || request.term < now.term.value || mutated("conflicting-append-accepted"))
    return std::nullopt;
  // A voter has forgotten its vote. The leader that lacks a quorum steps down by itself.
  if (request.term == now.term.value && now.is == standing::leader) return last_final();
  // Not the current commit index, because a leader's requests can overtake each other.
  if (request.term > leader_term_) final_before_leader_ = last_final();
  leader_term_ = request.term;
  if (request.last_index != 0 && request.last_index < final_before_leader_.value) return final_before_leader_;

  const auto conflicts = [this](const storage::digest_point& offered) {
    const auto own = digest_.at(offered.index);
    // An uncommitted entry of another term is replaced as usual.
    return own && storage::points_differ(*own, offered) && (own->index <= last_final() || own->term == offered.term);
  };
  const storage::digest_point previous{storage::log_index{request.previous_index},
                                       storage::term_number{request.previous_term}, request.previous_fingerprint,
                                       request.previous_digest};
  if (conflicts(previous)) return previous.index;
  for (const auto& offered : entries) {
    if (offered.index > digest_.last()) break;
    const auto batch = storage::batch_reader::open(*offered.data);
    if (batch && conflicts({offered.index, offered.term, storage::fingerprint_of(*batch)})) return offered.index;
  }
  return std::nullopt;
}

void raft_group::disown(storage::log_index index, configuration& members) const {
  constexpr auto nobody = ~std::uint64_t{0};
  if (index > excluded_at_) return;
  for (auto& server : members.servers)
    if (server.id == self_.value) server.id = nobody;
}

void raft_group::disown(start_point& point) const {
  for (auto& [index, members] : point.configurations) disown(index, members);
  for (auto index = point.committed; auto& label : point.entries) disown(index = index.next(), label.members);
}

bool raft_group::abstains_from(const body& what) const {
  if (!std::holds_alternative<vote_request>(what) && !std::holds_alternative<take_over>(what)) return false;
  return around_.log.bounds(shard_).last < excluded_at_;
}

}  // namespace bv::replication
