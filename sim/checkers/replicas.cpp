// What must hold between the nodes of a cluster. The world sees it as it
// happens (sim/world/replica_book.hpp); here it gets its names and its bounds.
#include "sim/checkers/invariant.hpp"
#include "sim/observe/breach.hpp"

namespace bv::sim {
namespace {

template <const std::string_view& Name>
std::unique_ptr<checker> make(const plan&) {
  struct named final : public judge {
    named() : judge(Name) {}
  };
  return std::make_unique<named>();
}

}  // namespace

invariant replicas_agree() {
  return {{breach::replicas_agree,
           "The committed log is identical on all nodes, has no gaps, and its terms never decrease."},
          make<breach::replicas_agree>};
}
invariant commits_are_safe() {
  return {{breach::commits_are_safe,
           "Committed batches are durable on a quorum, and a leader counts replicas only for batches of its own term."},
          make<breach::commits_are_safe>};
}
invariant promises_kept() {
  return {{breach::promises_kept,
           "A node persists a term, vote or batch before announcing it, keeps acknowledged batches during the term, "
           "and votes once per term."},
          make<breach::promises_kept>};
}
invariant one_leader_a_term() {
  return {{breach::one_leader_a_term, "Each term has at most one leader, elected by a quorum."},
          make<breach::one_leader_a_term>};
}

invariant served_when_level() {
  return {{breach::served_when_level, "A returning node leads a shard only after it has caught up on all shards."},
          make<breach::served_when_level>};
}

invariant bounded_disk() {
  return {
      {breach::bounded_disk, "With a [growth] table, no key space of a node's store grows under a steady workload."},
      make<breach::bounded_disk>};
}

std::vector<invariant> region_invariants() {
  return {
      {{breach::follower_consistent,
        "A follower region applies only committed batches, and only all of them up to one time. So does a promotion."},
       make<breach::follower_consistent>},
      {{breach::fence_holds, "A former primary that knows of a later epoch accepts no command and writes no record."},
       make<breach::fence_holds>},
      {{breach::losses_reported,
        "A switch loses nothing. A forced promotion keeps what most followers had, and a rejoin exports exactly the "
        "lost records."},
       make<breach::losses_reported>},
      {{breach::epochs_grow, "Each primary commits under its own, greater epoch, so no event ID is used twice."},
       make<breach::epochs_grow>},
      {{breach::regions_converge,
        "After healing, both regions have the same log, and it contains every accepted mergeable command."},
       make<breach::regions_converge>}};
}

}  // namespace bv::sim
