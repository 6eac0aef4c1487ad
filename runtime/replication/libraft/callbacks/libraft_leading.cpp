// What a leader does: the barrier that opens its term, how far the followers have come, and handing the lead over.
// It handles defects 1, 2 and 4.
#include <algorithm>
#include <functional>
#include <limits>
#include <vector>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/replication/libraft/callbacks/callback_consensus.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"

namespace bv::replication {
namespace {

using storage::log_index;

}  // namespace

bool callback_consensus::barrier_stored() const {
  return raft_->last_stored >= barrier_.value || mutated("prior-term-committed-by-counting");
}

void callback_consensus::lead() {
  early_answers_.clear();
  begin_term_if_unelected();
  barrier_term_ = raft_->current_term;
  barrier_ = log_index{last_index() + 1};
  const auto outcome = raft_barrier(raft_.get(), barrier_request_.get(), nullptr);
  BV_ASSERT(outcome == 0, "a leader may append a barrier");
}

log_index callback_consensus::quorum_match() const {
  std::vector<std::uint64_t> matches;
  std::size_t voters = 0, ours = 0;
  for (unsigned i = 0; i < raft_->configuration.n; ++i) {
    if (raft_->configuration.servers[i].role != RAFT_VOTER) continue;
    ++voters;
    if (raft_->configuration.servers[i].id == self_.value)
      ++ours;
    else
      matches.push_back(raft_->leader_state.progress[i].match_index);
  }
  const auto needed = voters / 2 + 1 - ours;
  if (needed == 0) return log_index{std::numeric_limits<std::uint64_t>::max()};
  std::ranges::sort(matches, std::greater{});
  return log_index{matches.at(needed - 1)};
}

result<void> callback_consensus::transfer(server_id to) {
  *transfer_ = {};
  const auto outcome = raft_->state == RAFT_LEADER && raft_->transfer
                           ? RAFT_CANTCHANGE
                           : raft_transfer(raft_.get(), transfer_.get(), to.value, nullptr);
  settle();
  return outcome_of(outcome, "a transfer");
}

std::optional<follower_view> callback_consensus::follower(server_id who) const {
  if (raft_->state != RAFT_LEADER) return std::nullopt;
  for (unsigned i = 0; i < raft_->configuration.n; ++i) {
    if (raft_->configuration.servers[i].id != who.value) continue;
    const auto& progress = raft_->leader_state.progress[i];
    return follower_view{static_cast<pace>(progress.state), log_index{progress.match_index},
                         log_index{progress.next_index}};
  }
  return std::nullopt;
}

}  // namespace bv::replication
