// A leader tells a follower the commit index before the next heartbeat if something there waits for it.
#include <algorithm>
#include <utility>

#include "runtime/replicas/prompt_commit.hpp"
#include "runtime/replicas/shard_member.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {

void shard_member::announce_when_committed(admitted_command& command) {
  if (!command.request.from.principal.empty() ||
      command.request.from.effective_correlation() != prompt_commit_correlation)
    return;
  command.answer = [this, answer = std::move(command.answer)](result<receipt> said) {
    if (said && replica_.serving())
      for (const auto& server : replica_.status().members.servers) {
        if (server.id == place_.self.value) continue;
        owed_commits_[node_id{server.id}] = replica_.committed();
        announce_commit(node_id{server.id});
      }
    answer(std::move(said));
  };
}

void shard_member::announce_commit(node_id to) {
  const auto owed = owed_commits_.find(to);
  if (owed == owed_commits_.end()) return;
  const auto follower = replica_.serving() ? replica_.group().follower(to) : std::nullopt;
  if (follower && follower->match < owed->second) return;  // its next response may confirm the batch
  owed_commits_.erase(owed);
  if (follower) tell_committed(to);
}

/// A read barrier of `from` waits for the commit index. The followers of a resting group have it.
void shard_member::on_content(node_id from, const frames::ask_closed& /*request*/) {
  if (replica_.rests()) return;
  owed_commits_[from] = replica_.committed();
  announce_commit(from);
}

/// An empty append request, which Raft allows at any time. It
/// names the last entry that is known to be the same in both logs.
void shard_member::tell_committed(node_id to) {
  const auto follower = replica_.group().follower(to);
  const auto last = follower ? replica_.group().find(follower->match) : nullptr;
  if (!last) return;
  const auto opened = storage::batch_reader::open(*last);
  if (!opened) return;
  place_.links.send(
      to, shard_,
      replication::body(replication::append_request{.term = replica_.group().term().value,
                                                    .previous_index = follower->match.value,
                                                    .previous_term = opened->term().value,
                                                    .committed = std::min(replica_.committed(), follower->match).value,
                                                    .entries = {},
                                                    .rests = false,
                                                    .previous_fingerprint = storage::fingerprint_of(*opened)}));
}

}  // namespace bv::runtime
